#include "languages/toolchain.h"
#include <unistd.h>
#include <algorithm>
#include <cstdlib>
#include <fstream>
#include "base/ascii.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxHeadBytes = 32 * 1024;
constexpr std::size_t kMaxFolderEntries = 2'000;

}  // namespace

std::string own_variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets these
  return value == nullptr ? "" : value;
}

std::filesystem::path real_path_of(const std::filesystem::path& path) {
  std::error_code failed;
  return std::filesystem::canonical(path, failed);
}

bool is_program_file(const std::filesystem::path& path) {
  std::error_code failed;
  return ::access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path, failed);
}

std::string head_of_file(const std::filesystem::path& path) {
  std::error_code failed;
  if (!std::filesystem::is_regular_file(path, failed)) return "";
  std::string text(kMaxHeadBytes, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return text;
}

Paths entries_of_folder(const std::filesystem::path& folder) {
  Paths entries;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end;
       !failed && at != end && entries.size() < kMaxFolderEntries; at.increment(failed))
    entries.push_back(at->path());
  std::ranges::sort(entries);
  return entries;
}

bool is_present(const std::filesystem::path& path) { return ::access(path.c_str(), F_OK) == 0; }

std::filesystem::path folder_named_by(const char* variable, const std::filesystem::path& usual) {
  const std::string named = own_variable(variable);
  return named.starts_with('/') ? std::filesystem::path(named) : own_variable("HOME") / usual;
}

std::filesystem::path user_data_folder() { return folder_named_by("XDG_DATA_HOME", ".local/share"); }

Paths roots_of_shims() {
  const std::string path = own_variable("PATH");
  Paths roots;
  for (const std::filesystem::path folder : words_of(path, ":")) {
    if (folder.is_absolute() && folder.filename() == "shims") roots.push_back(folder.parent_path());
  }
  return roots;
}

std::vector<std::string> lines_without_comments(std::string_view text) {
  std::vector<std::string> lines;
  for (const std::string_view line : words_of(text, "\r\n")) {
    const std::string_view kept = strip(line.substr(0, line.find('#')));
    if (!kept.empty()) lines.emplace_back(kept);
  }
  return lines;
}

}  // namespace ez::languages
