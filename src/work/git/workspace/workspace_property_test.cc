// Random repositories as people have them, and random changes by tasks: what a task changed is committed and
// merged, or kept and named; nothing else is touched; the person's own checkout never moves.
//
// EZ_SEED=N runs one seed alone, EZ_SEEDS=N that many.
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <random>
#include <set>

#include "git/workspace/git_diff.h"
#include "git/workspace/workspace.h"
#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

constexpr int kSeeds = 8;
constexpr int kChanges = 9;  // of one task

std::string quoted(const std::string& text) {
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

void write(const std::string& path, const std::string& bytes, mode_t mode) {
  EXPECT_TRUE(make_folders(path.substr(0, path.rfind('/'))).ok()) << path;
  EXPECT_TRUE(write_file(path, bytes, mode).ok()) << path;
  EXPECT_EQ(::chmod(path.c_str(), mode), 0) << path;
}

std::string without_returns(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\r' || i + 1 == text.size() || text[i + 1] != '\n') out += text[i];
  }
  return out;
}

class Trial {
 public:
  explicit Trial(unsigned seed) : random_(seed) {}

  void run() {
    make();
    const std::string before = picture();
    WorkspaceManager::Options options;
    options.root = dir_ / "workspaces";
    options.reserve_bytes = 1 << 20;
    options.max_idle = chance(50) ? 1 : 0;
    {
      WorkspaceManager manager(options);
      for (int task = 0; task < 3; ++task) attempt(manager, "t" + std::to_string(task));
    }
    EXPECT_EQ(picture(), before);
    EXPECT_EQ(user_shell(dir_.path(), "ls workspaces; ls " + quoted(common_ + "/worktrees") +
                                          " 2>/dev/null | grep ^ez- || true"),
              "");
  }

 private:
  struct Entry {
    std::string mode;
    std::string bytes;  // of a link: its target
    friend bool operator==(const Entry&, const Entry&) = default;
  };

  bool chance(int percent) { return static_cast<int>(random_() % 100) < percent; }
  template <typename Item>
  Item one_of(const std::vector<Item>& items) {
    return items[random_() % items.size()];
  }

  std::string name() {
    const std::string odd =
        one_of<std::string>({"a", "B", "b", "two words", "-dash", "quo\"te'", "line\nbreak", "ümlaut", "#x",
                             "[x]*?", "back\\slash", ":colon", std::string(180, 'n'), "tab\tt"});
    const std::string folder = one_of<std::string>({"", "", "src/", "src/deep er/", "ö/", "Src/"});
    const std::string ending = one_of<std::string>({".txt", ".txt", ".bat", ".bin", "", ".sh"});
    return folder + odd + std::to_string(random_() % 1000) + ending;
  }

  std::string content(const std::string& path) {
    if (path.ends_with(".bin")) return std::string("\0\r\n\xff", 4) + std::to_string(random_());
    const std::string end = crlf_ && path.ends_with(".txt") ? "\r\n" : "\n";
    std::string text;
    for (unsigned i = random_() % 6; i > 0; --i) text += "line " + std::to_string(random_() % 100) + end;
    return text;
  }

  void make() {
    user_shell(dir_.path(), "mkdir repo && cd repo && git init -q -b main" +
                                std::string(chance(15) ? " --object-format=sha256" : "") + " .");
    crlf_ = chance(40);
    for (int i = 0; i < 14; ++i) {
      const std::string path = name();
      write(dir_ / ("repo/" + path), content(path), path.ends_with(".sh") ? 0755 : 0644);
    }
    write(dir_ / "repo/plain", "plain\n", 0644);
    user_shell(dir_ / "repo",
               "ln -s plain a-link && printf '*.ignored\\nout/\\n' > .gitignore && git add -A && git "
               "commit -qm files");
    if (chance(60)) {
      attribute_ = one_of<std::string>({"text", "text=auto", "-text", "text eol=lf", "ident"});
      write(dir_ / "repo/.gitattributes", "*.txt " + attribute_ + "\n*.bat text eol=crlf\n*.bin binary\n",
            0644);
      user_shell(dir_ / "repo", "git add .gitattributes && git commit -qm attributes");
    }
    const bool module = chance(30);
    if (module) {
      user_shell(dir_.path(),
                 "git init -q -b main lib && cd lib && echo l > in-lib && git add -A && git commit -qm lib");
      if (user_shell(dir_ / "repo", "git rev-parse --show-object-format") == "sha1")
        user_shell(
            dir_ / "repo",
            "git -c protocol.file.allow=always submodule --quiet add ../lib third/lib && git commit -qm lib");
    }
    given_ = dir_ / "repo";
    for (const char* setting : {"core.autocrlf true",
                                "core.autocrlf input",
                                "core.eol crlf",
                                "core.safecrlf true",
                                "core.fileMode false",
                                "core.ignoreCase true",
                                "core.symlinks false",
                                "core.precomposeUnicode true",
                                "commit.gpgSign true",
                                "merge.conflictStyle diff3",
                                "merge.renames false",
                                "diff.renames false",
                                "color.ui always",
                                "i18n.commitEncoding ISO-8859-1",
                                "log.showSignature true",
                                "core.quotePath true",
                                "core.bigFileThreshold 1",
                                "core.untrackedCache true",
                                "core.splitIndex true",
                                "diff.noprefix true",
                                "diff.mnemonicPrefix true",
                                "status.showUntrackedFiles no",
                                "core.checkStat minimal",
                                "core.abbrev 4",
                                "push.default nothing",
                                "core.logAllRefUpdates false",
                                "filter.lfs.required true",
                                "core.commentChar %",
                                "gc.auto 1"}) {
      if (chance(12)) user_shell(given_, "git config " + std::string(setting));
    }
    const int state = static_cast<int>(random_() % 9);
    if (state == 1) user_shell(given_, "git checkout -q --detach");
    if (state == 2) user_shell(given_, "git sparse-checkout set src");
    if (state == 3) user_shell(given_, "git gc -q && git pack-refs --all");
    if (state == 4 && !module) {
      user_shell(dir_.path(), "git clone -q --bare repo bare.git");
      given_ = dir_ / "bare.git";
    }
    if (state == 5 && !module) {
      user_shell(dir_.path(), "git clone -q --depth 1 \"file://$PWD/repo\" shallow");
      given_ = dir_ / "shallow";
    }
    if (state == 6) {
      user_shell(
          given_,
          "git worktree add -q ../linked -b other && cd ../linked && echo o > of-other && git add of-other "
          "&& git commit -q --no-gpg-sign -m other");
      given_ = dir_ / "linked";
    }
    if (state == 7)
      user_shell(given_, "echo dirty >> plain; echo new > not-added; echo staged > s; git add s");
    if (state == 8) user_shell(given_, "git branch ez");
    common_ = user_shell(given_, "git rev-parse --path-format=absolute --git-common-dir");
    start_ = user_shell(given_, "git rev-parse HEAD");
  }

  // All that belongs to the person.
  std::string picture() const {
    return user_shell(
        dir_.path(),
        "export GIT_OPTIONAL_LOCKS=0; for r in repo bare.git shallow linked; do [ -d $r ] || continue; "
        "git -C $r rev-parse HEAD; git -C $r symbolic-ref -q HEAD || true; git -C $r for-each-ref | grep -v "
        "heads/ez[/-] || true; "
        "git -C $r config --local --list; cat $r/.git/index 2>/dev/null | sha256sum; "
        "[ $r = bare.git ] || (cd $r && find . -name .git -prune -o -name bare.git -prune -o -type f -printf "
        "'%p %m %s %T@ %l\\0' "
        "| sort -z | "
        "sha256sum); done; true");
  }

  std::map<std::string, Entry> tree(const Git& git, const std::string& commit) {
    GitCall call;
    call.arguments = {"ls-tree", "-r", "-z", "--full-tree", commit};
    std::map<std::string, Entry> out;
    for (const std::string& line : split_zero(git.run(call)->out)) {
      const std::size_t tab = line.find('\t');
      const std::string blob = line.substr(line.rfind(' ', tab) + 1, tab - line.rfind(' ', tab) - 1);
      GitCall show;
      show.arguments = {"cat-file", "blob", blob};
      out[line.substr(tab + 1)] = {line.substr(0, 6), line.starts_with("160000") ? blob : git.run(show)->out};
    }
    return out;
  }

  // What git makes of bytes on their way in.
  std::string stored(const std::string& path, const std::string& bytes, const std::string& was) const {
    const bool text = !attribute_.empty() &&
                      ((path.ends_with(".txt") && attribute_.starts_with("text")) || path.ends_with(".bat"));
    return text && was.find("\r\n") == std::string::npos ? without_returns(bytes) : bytes;
  }

  // One random change; what the commit has to have of it goes to `want`, what has to be named to `named`.
  void change(const std::string& root, std::map<std::string, Entry>& want, std::set<std::string>& named) {
    std::vector<std::string> files;
    for (const auto& [path, entry] : want) {
      if (entry.mode.starts_with("100") && !path.starts_with(".git") && !touched_.contains(path))
        files.push_back(path);
    }
    const std::string old = files.empty() ? "plain" : one_of(files);
    const std::string place = root + "/" + old;
    const std::string fresh = name();
    const bool is_new = !want.contains(fresh) && ::access((root + "/" + fresh).c_str(), F_OK) != 0;
    switch (random_() % 12) {
      case 0:
      case 1: {  // one more line
        if (files.empty()) return;
        touched_.insert(old);
        const std::string bytes = slurp(place) + "one more\n";
        write(place, bytes, want[old].mode == "100755" ? 0755 : 0644);
        want[old].bytes = stored(old, bytes, want[old].bytes);
        return;
      }
      case 2:
      case 3: {  // a new file, perhaps one that nobody may read
        if (!is_new) return;
        const std::string bytes = without_returns(content(fresh));
        const mode_t mode = one_of<mode_t>({0644, 0755, 0600, 0000});
        write(root + "/" + fresh, bytes, mode);
        want[fresh] = {mode == 0755 ? "100755" : "100644", bytes};
        touched_.insert(fresh);
        return;
      }
      case 4:  // gone
        if (files.empty()) return;
        touched_.insert(old);
        ::unlink(place.c_str());
        want.erase(old);
        return;
      case 5:  // another mode
        if (files.empty()) return;
        touched_.insert(old);
        ::chmod(place.c_str(), want[old].mode == "100755" ? 0644 : 0755);
        want[old].mode = want[old].mode == "100755" ? "100644" : "100755";
        return;
      case 6: {  // the same bytes, written again
        if (files.empty()) return;
        write(place, slurp(place), want[old].mode == "100755" ? 0755 : 0644);
        return;
      }
      case 7:  // kept out by .gitignore
        write(root + "/x.ignored", "x", 0644);
        write(root + "/out/of/here", "x", 0644);
        return;
      case 8:  // a pipe in place of a file
        if (files.empty()) return;
        touched_.insert(old);
        ::unlink(place.c_str());
        EXPECT_EQ(::mkfifo(place.c_str(), 0644), 0);
        named.insert(old);
        return;
      case 9:  // a link
        if (!is_new) return;
        EXPECT_TRUE(make_folders((root + "/" + fresh).substr(0, (root + "/" + fresh).rfind('/'))).ok());
        EXPECT_EQ(::symlink("plain", (root + "/" + fresh).c_str()), 0);
        want[fresh] = {"120000", "plain"};
        touched_.insert(fresh);
        return;
      case 10: {  // a repository of its own, in a folder that nobody may read
        const std::string inner = "inner" + std::to_string(random_() % 1000);
        user_shell(root,
                   "mkdir " + inner + " && cd " + inner + " && git init -q . && echo i > f && chmod 000 .");
        want[inner + "/f"] = {"100644", "i\n"};
        touched_.insert(inner + "/f");
        return;
      }
      default:  // a name that git refuses
        write(root + "/git~1", "x", 0644);
        named.insert("git~1");
    }
  }

  void attempt(WorkspaceManager& manager, const std::string& task) {
    WorkspaceRequest request{WorkspaceMode::kWrite,  "r1", task, 1, given_, "", "ez/r1",
                             "ez/r1/" + task + ".1", ""};
    request.run_created_ms = 1'766'000'000'000;
    auto workspace = manager.create(request);
    ASSERT_TRUE(workspace.ok()) << workspace.error().to_string();
    const std::string root = workspace->tree();
    const std::string begin = workspace->start();
    const Git& git = *workspace->git();
    if (task == "t0") {
      EXPECT_EQ(begin, start_);
    }
    EXPECT_EQ(user_shell(root, "find . -name '*.ignored' -o -name out"), "");
    std::map<std::string, Entry> want = tree(git, begin);
    const std::map<std::string, Entry> before = want;
    std::set<std::string> named;
    touched_.clear();
    for (int i = 0; i < kChanges; ++i) change(root, want, named);
    auto commit = manager.commit(*workspace, "work of " + task);
    ASSERT_TRUE(commit.ok()) << commit.error().to_string();
    for (const std::string& path : named) {
      EXPECT_TRUE(std::any_of(commit->left_out.begin(), commit->left_out.end(), [&](const std::string& line) {
        return line.starts_with(path + ": ");
      })) << path;
    }
    EXPECT_EQ(commit->left_out.size(), named.size());
    const std::string branch = workspace->branch();
    if (want == before) {
      EXPECT_EQ(commit->id, "");
      EXPECT_TRUE(manager.remove(std::move(*workspace)).ok());
      return;
    }
    same(tree(git, commit->id), want);
    ASSERT_TRUE(manager.remove(std::move(*workspace)).ok());
    MergeRequest merge{"r1", task, 1, given_, "ez/r1", commit->id, branch, ""};
    merge.run_created_ms = request.run_created_ms;
    const auto merged = manager.merge(merge, nullptr);
    ASSERT_TRUE(merged.ok()) << merged.error().to_string();
    ASSERT_TRUE(merged->merged) << merged->conflict;
    auto again = Git::open(given_);
    ASSERT_TRUE(again.ok());
    same(tree(*again, merged->into.empty() ? "refs/heads/ez/r1" : "refs/heads/" + merged->into), want);
  }

  static void same(const std::map<std::string, Entry>& is, const std::map<std::string, Entry>& want) {
    for (const auto& [path, entry] : want) {
      const auto found = is.find(path);
      ASSERT_TRUE(found != is.end()) << path << " is missing";
      EXPECT_EQ(found->second.mode, entry.mode) << path;
      EXPECT_EQ(found->second.bytes, entry.bytes) << path;
    }
    for (const auto& [path, entry] : is) EXPECT_TRUE(want.contains(path)) << path << " is too much";
  }

  std::mt19937 random_;
  TempDir dir_;
  bool crlf_ = false;      // *.txt in the repository
  std::string attribute_;  // of *.txt; empty: there are no .gitattributes
  std::string given_;      // the repository, as a person names it
  std::string common_;
  std::string start_;
  std::set<std::string> touched_;
};

TEST(WorkspaceProperty, WhatATaskChangesIsMergedOrNamedAndNothingElseMoves) {
  const char* only = std::getenv("EZ_SEED");
  const char* many = std::getenv("EZ_SEEDS");
  const unsigned first = only != nullptr ? static_cast<unsigned>(std::atoi(only)) : 1;
  const unsigned count = only != nullptr   ? 1
                         : many != nullptr ? static_cast<unsigned>(std::atoi(many))
                                           : kSeeds;
  for (unsigned seed = first; seed < first + count; ++seed) {
    SCOPED_TRACE("EZ_SEED=" + std::to_string(seed));
    Trial(seed).run();
    if (::testing::Test::HasFailure()) return;
  }
}

}  // namespace
}  // namespace ez::agents
