#include "environments/product_guess.h"

#include <sstream>

#include "base/json.h"

namespace ez::environments {

std::optional<ProductGuess> guess_product(const ProductSources& sources) {
  std::istringstream procfile(sources.text("Procfile"));
  for (std::string line; std::getline(procfile, line);) {
    if (line.starts_with("web:")) return ProductGuess{line.substr(4), "Procfile"};
  }
  const auto package = parse_json(sources.text("package.json"));
  const Value* scripts = package.ok() && package->is_map() ? package->find("scripts") : nullptr;
  if (scripts != nullptr && scripts->is_map() && scripts->find("start") != nullptr)
    return ProductGuess{"npm start", "package.json"};
  return std::nullopt;
}

}  // namespace ez::environments
