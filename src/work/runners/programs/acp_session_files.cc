#include "runners/programs/acp_session_files.h"

#include <filesystem>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxAcpHomeFiles = 10'000;  // that are looked at in one dot folder
constexpr std::size_t kMaxAcpSessionFiles = 1'000;
constexpr std::size_t kMaxAcpSessionBytes = 32 * 1024 * 1024;
constexpr std::size_t kAcpIdMark = 8;  // a shorter text is in many paths by chance

Status copy_acp_files(const std::vector<std::string>& paths, const std::string& from, const std::string& to) {
  std::size_t room = kMaxAcpSessionBytes;
  for (const std::string& path : paths) {
    if (passes_link(to, path)) return Error(Code::InvalidArgument, "there is a link on the way to ~/" + path);
    EZ_ASSIGN(const UniqueFd file, open_beneath(from, path));
    EZ_ASSIGN(const std::string bytes, read_all(file.get(), room));
    room -= bytes.size();
    const std::string whole = to + "/" + path;
    EZ_TRY(make_folders(whole.substr(0, whole.rfind('/'))));
    EZ_TRY(write_file(whole, bytes, 0600));
  }
  return {};
}

}  // namespace

Status keep_acp_session(const std::string& home, const std::string& id, const std::string& kept) {
  if (id.size() < kAcpIdMark) return {};
  const bool is_uuid = id.size() == 36 && id[kAcpIdMark] == '-';
  const std::string mark = is_uuid ? id.substr(0, kAcpIdMark) : id;  // file names may abbreviate it
  std::vector<std::string> paths;
  std::error_code failed;
  for (const auto& entry : std::filesystem::directory_iterator(home, failed)) {
    const std::string top = entry.path().filename().string();
    if (!top.starts_with('.') || top == ".cache" || entry.is_symlink(failed)) continue;
    for (const std::string& name : list_files(home + "/" + top, kMaxAcpHomeFiles).files) {
      if (name.find(mark) != std::string::npos) paths.push_back(top + "/" + name);
    }
    if (paths.size() > kMaxAcpSessionFiles) return Error(Code::PayloadTooLarge, "it has too many files");
  }
  EZ_TRY(make_folders(kept));
  Status copied = copy_acp_files(paths, home, kept);
  if (!copied.ok()) (void)remove_tree(kept);
  return copied;
}

Result<bool> restore_acp_session(const std::string& kept, const std::string& home) {
  const FileList found = list_files(kept, kMaxAcpSessionFiles);
  EZ_TRY(copy_acp_files(found.files, kept, home));
  return !found.files.empty();
}

}  // namespace ez::agents
