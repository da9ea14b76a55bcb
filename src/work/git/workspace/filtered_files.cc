#include "git/workspace/filtered_files.h"

#include <ranges>

#include "git/workspace/git_diff.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxFilteredListBytes = 256 << 20;

}  // namespace

Result<std::map<std::string, std::string>> filters_of(const Git& git, const std::vector<std::string>& paths,
                                                      const std::vector<std::string>& trees) {
  std::map<std::string, std::string> filters;
  if (paths.empty()) return filters;
  const TemporaryFolder folder("filters");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  GitCall read;
  read.index_file = folder.path() + "/index";
  read.work_tree = folder.path();
  GitCall ask = read;
  ask.arguments = {"check-attr", "--cached", "-z", "--stdin", "filter"};
  ask.max_output_bytes = kMaxFilteredListBytes;
  for (const std::string& path : paths) ask.input += path + '\0';
  for (const std::string& tree : trees) {
    read.arguments = {"read-tree", tree};
    EZ_TRY(git.text(read));
    EZ_ASSIGN(const std::string said, git.text(ask));
    const std::vector<std::string> parts = split_zero(said);  // path, "filter", value
    for (std::size_t i = 0; i + 2 < parts.size(); i += 3) {
      const std::string& name = parts[i + 2];
      if (name != "unspecified" && name != "unset" && name != "set" && name != "lfs")
        filters.try_emplace(parts[i], name);
    }
  }
  return filters;
}

Result<std::vector<std::string>> plainly_committed(const Git& git, const std::string& base,
                                                   const std::string& head) {
  GitCall list;
  list.arguments = {"log",
                    "--format=",
                    "--name-only",
                    "-z",
                    "--no-renames",
                    "--diff-filter=d",
                    "--diff-merges=combined",
                    "--fixed-strings",
                    "--committer=<" + std::string(kGitEmail) + ">",
                    head,
                    "^" + base,
                    "--"};
  list.max_output_bytes = kMaxFilteredListBytes;
  EZ_ASSIGN(const std::string listed, git.text(list));
  std::vector<std::string> paths = split_zero(listed);
  std::erase(paths, "");
  EZ_ASSIGN(const auto filters, filters_of(git, paths, {base, head}));
  return filters | std::views::keys | std::ranges::to<std::vector>();
}

}  // namespace ez::agents
