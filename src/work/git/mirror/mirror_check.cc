#include "git/mirror/mirror_check.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "base/sha256.h"
#include "git/mirror/bare.h"
#include "git/mirror/borrowing.h"

namespace ez::agents {
namespace {

constexpr std::size_t kHashedPieceBytes = 1 << 20;
constexpr std::size_t kCommitsAtOnce = 10'000;

bool is_there(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// Git also objects to how a project's old commits are written, and to lenders that have moved.
bool tells_of_damage(const std::string& line) {
  constexpr std::string_view kHarmless[] = {"error in ", "warning", "notice", "error: object directory",
                                            "error: unable to normalize alternate"};
  return std::ranges::none_of(kHarmless, [&line](std::string_view start) { return line.starts_with(start); });
}

Status check_git_objects(const std::string& folder) {
  if (!is_there(folder + "/HEAD") || !is_there(folder + "/objects") || !is_there(folder + "/refs"))
    return Error(Code::RepositoryInvalid, "it is no repository");
  std::string lenders;
  for (const std::string& line : borrowing_lines(folder)) {
    const std::string store = borrowed_store(folder, line);
    if (!is_there(store))
      return Error(line.starts_with('/') ? Code::IoFailed : Code::RepositoryInvalid,
                   "it borrows objects from " + line + ", which is not there");
    lenders += store + ":";
  }
  const auto git = Git::open_dir(folder);
  if (!git.ok()) {
    const bool is_damage = git.error().message().find("bad config") != std::string::npos;
    return Error(is_damage ? Code::RepositoryInvalid : Code::GitFailed, git.error().message());
  }
  GitCall call;
  call.arguments = {"fsck", "--no-dangling", "--no-progress", "--no-reflogs"};
  call.environment = {"GIT_ALTERNATE_OBJECT_DIRECTORIES=" + lenders};
  call.timeout = kLongestTransfer;
  EZ_ASSIGN(const ProcessOutcome outcome, git->run(call));
  if (outcome.succeeded()) return {};
  for (const std::string& line : split_lines(outcome.err + "\n" + outcome.out)) {
    if (tells_of_damage(line)) return Error(Code::RepositoryInvalid, line);
  }
  return {};
}

bool has_hash_of_its_name(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  Sha256 hash;
  std::string piece(kHashedPieceBytes, '\0');
  while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())).gcount() > 0)
    hash.update(std::string_view(piece).substr(0, static_cast<std::size_t>(in.gcount())));
  return hash.finish_hex() == file.filename().string();
}

}  // namespace

Status check_mirror(const std::string& folder) {
  EZ_TRY(check_git_objects(folder));
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator at(folder + "/lfs/objects", failed), end;
       !failed && at != end; at.increment(failed)) {
    const std::string name = at->path().filename().string();
    if (is_sha256_hex(name) && !has_hash_of_its_name(at->path()))
      return Error(Code::RepositoryInvalid, "the large file " + name + " is damaged");
  }
  return {};
}

Result<std::vector<std::string>> absent_commits(const std::string& folder,
                                                const std::vector<std::string>& commits) {
  if (!is_there(folder)) return commits;
  EZ_ASSIGN(const Git git, Git::open_dir(folder));
  std::vector<std::string> absent;
  for (std::size_t first = 0; first < commits.size(); first += kCommitsAtOnce) {
    GitCall call;
    call.arguments = {"cat-file", "--batch-check=%(objecttype)"};
    for (std::size_t i = first; i < std::min(commits.size(), first + kCommitsAtOnce); ++i)
      call.input += commits[i] + "\n";
    EZ_ASSIGN(const std::string said, git.text(call));
    for (const std::string& line : split_lines(said)) {
      if (line.ends_with(" missing")) absent.push_back(line.substr(0, line.find(' ')));
    }
  }
  return absent;
}

}  // namespace ez::agents
