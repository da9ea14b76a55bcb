#include "runners/instructions/repository_files.h"

#include <algorithm>
#include <filesystem>

#include "base/as_text.h"
#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/reading/protected_paths.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxInstructionFileBytes = 1024 * 1024;
constexpr int kMaxInstructionLinks = 8;

void split_off_front_matter(InstructionFile& file) {
  if (!file.body.starts_with("---") || file.path.ends_with(".yaml") || file.path.ends_with(".yml")) return;
  std::string front;
  std::size_t length = 0;
  for (const std::string_view line : split_ended<std::string_view>(file.body, '\n')) {
    const bool first = length == 0, rule = strip(line) == "---";
    length += line.size() + 1;
    if (first && !rule) return;
    if (!rule) front.append(" ").append(line);
    if (first || !rule) continue;
    file.front = front;
    file.body.erase(0, length);
    return;
  }
}

}  // namespace

Result<std::string> resolve_in_tree(const std::string& tree, const std::string& path) {
  std::filesystem::path wanted(path);
  for (int links = 0; links <= kMaxInstructionLinks; ++links) {
    wanted = (wanted / "").lexically_normal().parent_path();
    if (!protocol::is_safe_path(wanted.string()) || *wanted.begin() == ".git")
      return Error(Code::InputInvalid, "it leads out of the repository");
    std::filesystem::path next;
    bool linked = false;
    for (const std::filesystem::path& part : wanted) {
      std::error_code no_link;
      const auto link =
          linked ? std::filesystem::path() : std::filesystem::read_symlink(tree / next / part, no_link);
      next /= link.empty() ? part : link;
      linked = linked || !link.empty();
    }
    if (!linked) return wanted.string();
    wanted = next;
  }
  return Error(Code::InputInvalid, "it leads through too many links");
}

bool is_file_in_tree(const std::string& tree, const std::string& target) {
  std::error_code absent;
  const auto status = std::filesystem::symlink_status(tree + "/" + target, absent);
  return std::filesystem::exists(status) && !std::filesystem::is_directory(status);
}

Result<InstructionFile> read_instruction_file(const std::string& tree, const std::string& path) {
  InstructionFile file{path, "", "", ""};
  EZ_ASSIGN(file.target, resolve_in_tree(tree, path));
  const auto opened = open_beneath(tree, file.target);
  if (!opened.ok()) return Error(Code::InputInvalid, "there is no such file");
  EZ_ASSIGN(std::string bytes, read_all(opened->get(), kMaxInstructionFileBytes));
  file.body = as_text(std::move(bytes));
  if (file.body.find('\0') != std::string::npos) return Error(Code::InputInvalid, "it is not UTF-8 text");
  std::replace(file.body.begin(), file.body.end(), '\r', '\n');
  split_off_front_matter(file);
  return file;
}

std::vector<std::string> instruction_paths_in(const Value& rules, std::string_view key) {
  return texts_at(rules, key);
}

bool is_among_paths(const std::vector<std::string>& patterns, const std::string& path) {
  return std::ranges::any_of(patterns,
                             [&](const std::string& pattern) { return checks::matches_path(pattern, path); });
}

}  // namespace ez::agents
