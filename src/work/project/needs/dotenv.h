// The settings of a .env file, in the syntax that the dotenv libraries of Node.js, Python and Ruby accept:
// NAME=VALUE or NAME: VALUE, with `export`, comments, and quoted values of several lines. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::project {

struct DotenvEntry {
  std::string name;
  std::string start;  // all that stands before the value: "export NAME="
  std::string quote;  // around the value; may be empty
  std::string value;  // as it is written between the quotes

  [[nodiscard]] std::string quoted(std::string_view text) const { return quote + std::string(text) + quote; }
};

struct DotenvFile {
  std::vector<DotenvEntry> entries;      // in order; a name may occur twice
  std::vector<std::size_t> other_lines;  // the numbers of those that are no setting, comment or blank
};

[[nodiscard]] DotenvFile parse_dotenv(std::string_view text);

}  // namespace ez::project
