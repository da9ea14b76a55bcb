// The reports of a language's mutation tool. Pure.
#pragma once

#include <optional>
#include <string>

#include "base/value.h"

namespace ez::languages {

struct Mutant {
  std::string path;
  std::int64_t line = 0;  // from 1
  bool killed = false;
  std::string change;
  bool lacks_folder = false;  // `path` is only the end of the file's path
};

struct MutationTool {
  std::string_view reports;  // a list of paths
  std::string_view entries;  // the member of a JSON report that lists them, or the root element of XML
  // An entry of XML has its attributes and the texts of its children. Nullopt: it was not tested.
  std::optional<Mutant> (*read)(const Value& entry) = nullptr;
};

}  // namespace ez::languages
