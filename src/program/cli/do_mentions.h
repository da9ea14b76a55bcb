// The files that a sentence of `ez do` points to: `@path`, or the path of an image as a terminal inserts it
// for a dropped file. Only a file that exists counts, which tells it from a decorator or an npm scope.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ez::cli {

struct Mentions {
  std::vector<std::string> files;    // in order, without quotes and escapes
  std::vector<std::string> missing;  // words behind an @ that look like the names of files
};

[[nodiscard]] Mentions find_mentions(std::string_view sentence,
                                     const std::function<bool(const std::string& path)>& is_file);

[[nodiscard]] bool has_image_extension(std::string_view path);

}  // namespace ez::cli
