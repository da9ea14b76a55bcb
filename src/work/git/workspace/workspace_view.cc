// What a sandbox sees of a workspace; see workspace.h.
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <sstream>

#include "git/workspace/workspace.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

bool exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// The repository's configuration may hold passwords in addresses; only what git needs to read objects is
// shown.
std::string shown_config(const std::string& commit) {
  // checkStat: files have another owner inside than the index says, and git would read each of them again.
  std::string text =
      "[core]\n\trepositoryformatversion = 1\n\tbare = false\n\thooksPath = /dev/null\n\tcheckStat = "
      "minimal\n"
      "[gc]\n\tauto = 0\n";
  constexpr std::size_t kSha256Digits = 64;
  if (commit.size() == kSha256Digits) text += "[extensions]\n\tobjectFormat = sha256\n";
  return text;
}

}  // namespace

std::vector<std::string> Workspace::written() const {
  const std::string own = place_ ? root_ + "/changes" : root_;
  std::vector<std::string> folders = {place_ ? own + "/tree" : tree_, own + "/home", tmp()};
  if (!image_.folder.empty()) folders.push_back(own + "/image");
  if (place_ && exists(own + "/borrowed")) folders.push_back(own + "/borrowed");
  return folders;
}

void Workspace::show_in(SandboxSpec& spec) const {
  if (place_) spec.place = place_->door();
  spec.image = image_;
  spec.mounts.push_back({tree_, "/workspace", true});
  spec.mounts.push_back({root_ + "/home", "/home/ez", true});
  spec.mounts.push_back({tmp(), "/tmp", true});
  const std::vector<std::string> folders = written();
  spec.measured.insert(spec.measured.end(), folders.begin(), folders.end());
  if (!git_) return;
  const std::string& common = git_->common_dir();
  for (const char* name : {"objects", "refs", "packed-refs", "HEAD", "shallow", "info"}) {
    if (exists(common + "/" + name))
      spec.mounts.push_back({common + "/" + name, "/git/" + std::string(name), false});
  }
  const std::string own = "/git/worktrees/" + id_;
  spec.mounts.push_back({git_dir_, own, false});
  // Objects borrowed from another repository are looked for where its path says.
  if (auto alternates = read_file(common + "/objects/info/alternates", 64 * 1024); alternates.ok()) {
    std::istringstream lines(*alternates);
    for (std::string line; std::getline(lines, line);) {
      if (!line.empty() && line[0] == '/' && exists(line)) spec.mounts.push_back({line, line, false});
      // A mirror beside a joint repository, as it is reached from /git/objects.
      const std::filesystem::path lender = std::filesystem::path(line).parent_path().filename();
      if (line == "../../" + lender.string() + "/objects" && lender.extension() == ".git" &&
          exists(common + "/objects/" + line))
        spec.mounts.push_back({common.substr(0, common.rfind('/')) + line.substr(5), line.substr(5), false});
    }
  }
  std::string config = shown_config(start_);
  if (!excludes_.empty()) {
    config += "[core]\n\texcludesFile = /git/exclude\n";
    spec.mounts.push_back({excludes_, "/git/exclude", false});
  }
  spec.files.emplace_back("/git/config", std::move(config));
  // Over the tree's own pointer: it names a place that exists only inside, and cannot be replaced by the
  // agent.
  spec.files.emplace_back("/workspace/.git", "gitdir: " + own + "\n");
  // The repository may belong to somebody else than the user inside; it is read-only there.
  spec.environment.emplace_back("GIT_CONFIG_COUNT", "1");
  spec.environment.emplace_back("GIT_CONFIG_KEY_0", "safe.directory");
  spec.environment.emplace_back("GIT_CONFIG_VALUE_0", "*");
  spec.environment.emplace_back("GIT_OPTIONAL_LOCKS", "0");
}

}  // namespace ez::agents
