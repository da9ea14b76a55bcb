// The `product` that `ez init` writes into .ez/environment.yaml.
#pragma once

#include <string>

namespace ez::cli {

// Appends what is recognised in the repository at `top`, unless the file declares a product. Returns lines
// for people, also when the file could not be changed; none where there is no product.
[[nodiscard]] std::string declare_product(const std::string& top);

}  // namespace ez::cli
