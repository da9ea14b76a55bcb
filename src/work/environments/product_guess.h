// How a usual project starts its server, when nobody has written `product` (docs/agents/product.md).
//
// Pure: names and texts in, scripts out. Threads: any.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace ez::environments {

inline constexpr int kProductDepth = 2;  // of the folders whose files are listed

struct ProductSources {
  std::vector<std::string> files;                       // paths, down to kProductDepth
  std::function<std::string(const std::string&)> text;  // of a file; empty when it cannot be read
};

struct ProductGuess {
  std::string run;        // a shell script that listens on $PORT, or on a port of its own
  std::string by;         // the file that says so
  std::string seed = "";  // runs before the first start
};

// Nullopt: nothing says that it is a server.
[[nodiscard]] std::optional<ProductGuess> guess_product(const ProductSources& sources);

}  // namespace ez::environments
