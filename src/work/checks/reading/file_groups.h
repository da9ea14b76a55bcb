// What a changed file is to a person who reviews it. Pure.
#pragma once

#include <string_view>

namespace ez::agents::checks {

enum class FileGroup {
  kSource,
  kTests,
  kSettings,
  kDocs,
  kLock,
  kGenerated,
  kReformatted
};  // in reading order

// `attributes`: the top .gitattributes from before the change, so that a change cannot hide its own files.
[[nodiscard]] FileGroup group_of(std::string_view path, std::string_view attributes = "");
[[nodiscard]] std::string_view group_name(FileGroup group);
[[nodiscard]] inline bool is_folded(FileGroup group) { return group >= FileGroup::kDocs; }

}  // namespace ez::agents::checks
