// A starter: the files with which a product begins (docs/formats/starters.md). Pure.
#pragma once

#include <map>
#include <span>

#include "base/embedded_file.h"
#include "base/result.h"

namespace ez::project {

inline constexpr std::string_view kStarterFile = ".ez/starter.yaml";
inline constexpr std::string_view kStarterMark = "starter:begin ";

struct StarterFile {
  std::string mode;  // git's
  std::string text;
  bool operator==(const StarterFile&) const = default;
};
using StarterFiles = std::map<std::string, StarterFile>;  // by path

struct Starter {
  struct Part {
    std::string name, about;
    std::vector<std::string> paths, needs;
  };
  std::string name, stack, generate, format, test_file, access_test;
  std::vector<Part> optional;
  StarterFiles files;

  // Its files without these parts, without the marks of parts, and without kStarterFile. PLAN_INVALID.
  [[nodiscard]] Result<StarterFiles> without(const std::vector<std::string>& left_out) const;
};

// INVALID_ARGUMENT names what is wrong with kStarterFile or with a mark.
[[nodiscard]] Result<Starter> read_starter(std::string name, StarterFiles files);
// Of files whose paths begin with "starters/NAME/".
[[nodiscard]] Result<std::vector<Starter>> read_starters(std::span<const EmbeddedFile> files);

}  // namespace ez::project
