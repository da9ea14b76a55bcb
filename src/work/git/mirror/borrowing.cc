#include "git/mirror/borrowing.h"

#include <filesystem>

#include "git/mirror/bare.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr char kAlternatesFile[] = "/objects/info/alternates";
constexpr std::size_t kMaxBorrowingBytes = 4 << 20;
constexpr std::size_t kMirrorHashDigits = 24;  // of config::repository_folder()

std::vector<std::string> written_borrowing_lines(const std::string& folder) {
  const auto text = read_file(folder + kAlternatesFile, kMaxBorrowingBytes);
  return text.ok() ? split_lines(*text) : std::vector<std::string>();
}

}  // namespace

bool is_mirror_name(std::string_view name) {
  if (!name.ends_with(".git")) return false;
  name.remove_suffix(4);
  return name.size() > kMirrorHashDigits && name[name.size() - kMirrorHashDigits - 1] == '-' &&
         name.find_first_not_of("0123456789abcdef", name.size() - kMirrorHashDigits) ==
             std::string_view::npos;
}

std::string borrowing_line(const std::string& store) {
  const std::string name = std::filesystem::path(store).parent_path().filename().string();
  return store.starts_with('/') && is_mirror_name(name) ? "../../" + name + "/objects" : store;
}

std::vector<std::string> borrowing_lines(const std::string& folder) {
  std::vector<std::string> lines = written_borrowing_lines(folder);
  for (std::string& line : lines) line = borrowing_line(line);
  return lines;
}

std::string borrowed_store(const std::string& folder, const std::string& line) {
  return line.starts_with('/') ? line : folder + "/objects/" + line;
}

void repair_borrowing(const std::string& folder) {
  const std::vector<std::string> lines = borrowing_lines(folder);
  if (lines == written_borrowing_lines(folder)) return;
  [[maybe_unused]] const Status else_git_tells = write_file(folder + kAlternatesFile, join_lines(lines));
}

void repair_all_borrowing(const std::string& root) {
  std::error_code failed;
  for (std::filesystem::directory_iterator at(root, failed), end; !failed && at != end;
       at.increment(failed)) {
    if (at->path().filename().string().starts_with("joint-")) repair_borrowing(at->path().string());
  }
}

}  // namespace ez::agents
