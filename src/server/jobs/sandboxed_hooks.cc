#include "jobs/sandboxed_hooks.h"

#include <unistd.h>

#include <filesystem>
#include <set>

#include "base/ascii.h"
#include "base/environment_text.h"
#include "base/input_file.h"
#include "base/name_list.h"
#include "base/split.h"
#include "git/workspace/installed_folders.h"
#include "git/workspace/three_way.h"
#include "jobs/held_signals.h"
#include "jobs/own_git.h"
#include "jobs/work.h"
#include "languages/text.h"
#include "sandbox/files.h"
#include "sandbox/sandbox.h"
#include "sandbox/tool_files.h"
#include "sandbox/tool_installation.h"

namespace ez::jobs {
namespace {

constexpr const char* kHooksBeforeCommit[] = {"pre-commit", "prepare-commit-msg", "commit-msg"};
// By which people turn their hooks off, or say who they are.
constexpr const char* kHookVariables[] = {"SKIP",
                                          "HUSKY",
                                          "LEFTHOOK",
                                          "LEFTHOOK_EXCLUDE",
                                          "LANG",
                                          "LC_ALL",
                                          "TZ",
                                          "GIT_AUTHOR_NAME",
                                          "GIT_AUTHOR_EMAIL",
                                          "GIT_COMMITTER_NAME",
                                          "GIT_COMMITTER_EMAIL"};
constexpr std::size_t kMaxHookErrorBytes = 2'000;
constexpr std::size_t kMaxCopiedListBytes = 64 << 20;
constexpr std::size_t kMaxLentFolders = 500;
constexpr std::string_view kTrustAdvice =
    "Hooks run in a sandbox, without your network, variables and untracked files. If they need those, "
    "`git config ez.trustHooks true` runs them as you, with whatever code of the agent they start.";

// It leaves the id of the commit, and the objects that are new.
constexpr const char* kCommitScript = R"sh(git commit --quiet --allow-empty --file=/ez/out/message "$1"
git rev-parse HEAD > /ez/out/commit
printf 'HEAD\n^%s\n' "$2" | git pack-objects --quiet --revs --stdout > /ez/out/pack)sh";

std::string pre_commit_cache() {
  if (std::string named = environment_text("PRE_COMMIT_HOME"); !named.empty()) return named;
  const std::string caches = environment_text("XDG_CACHE_HOME");
  return (caches.empty() ? environment_text("HOME") + "/.cache" : caches) + "/pre-commit";
}

// The copy has the path of the checkout, which hooks and installed packages may have written down.
class HookedCopy {
 public:
  HookedCopy(const agents::Git& git, const CheckoutUpdate& update, std::filesystem::path hooks)
      : git_(git), update_(update), hooks_(std::move(hooks)) {}

  // Gives the commit, whose objects are then in the person's repository.
  Result<std::string> commit(const std::string& parent, const std::string& tree, const std::string& message) {
    if (folder_.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
    EZ_TRY(check_out(parent, tree));
    EZ_TRY(agents::write_file(out_ + "/message", message + "\n"));
    spec_.argv = {"/bin/sh", "-ec", kCommitScript, "sh", update_.signoff ? "--signoff" : "--no-signoff",
                  parent};
    EZ_TRY(lend_packages());
    EZ_TRY(run());
    // Nothing in the copy is trusted any more.
    EZ_ASSIGN(const UniqueFd pack, agents::open_beneath(out_, "pack"));
    agents::GitCall take;
    take.arguments = {"unpack-objects", "-q", "--strict"};
    take.input_fd = pack.get();
    EZ_TRY(git_.text(take));
    EZ_ASSIGN(const UniqueFd named, agents::open_beneath(out_, "commit"));
    EZ_ASSIGN(const std::string line, agents::read_all(named.get(), 100));
    if (!agents::is_object_id(strip(line))) return Error(Code::GitFailed, "your hooks have left no commit");
    return std::string(strip(line));
  }

 private:
  Status check_out(const std::string& parent, const std::string& tree) {
    const std::string own = work_ + "/.git";
    for (const std::string& folder :
         {own + "/objects/info", own + "/refs", own + "/info", out_, home_, temporary_})
      EZ_TRY(agents::make_folders(folder));
    agents::GitCall call;
    call.work_tree = work_;
    call.index_file = own + "/index";
    call.arguments = {"read-tree", "-u", "--reset", tree};
    EZ_TRY(git_.text(call));
    call.arguments = {"for-each-ref", "--format=%(objectname) %(refname)", "refs/heads", "refs/remotes",
                      "refs/tags"};
    call.max_output_bytes = kMaxCopiedListBytes;
    EZ_ASSIGN(const std::string refs, git_.text(call));
    EZ_TRY(agents::write_file(own + "/packed-refs", refs.empty() ? "" : refs + "\n"));
    const std::string& ref = update_.at.ref;
    EZ_TRY(agents::make_folders(std::filesystem::path(own + "/" + ref).parent_path()));
    EZ_TRY(agents::write_file(own + "/HEAD", "ref: " + ref + "\n"));
    EZ_TRY(agents::write_file(own + "/" + ref, parent + "\n"));  // HEAD itself, if that is detached
    EZ_TRY(agents::write_file(own + "/objects/info/alternates", "/ez/objects\n"));
    if (const auto shallow = agents::read_file(git_.common_dir() + "/shallow", kMaxCopiedListBytes);
        shallow.ok())
      EZ_TRY(agents::write_file(own + "/shallow", *shallow));
    spec_.mounts = {{temporary_, "/tmp", true},
                    {home_, "/home/ez", true},
                    {out_, "/ez/out", true},
                    {git_.common_dir() + "/objects", "/ez/objects"},
                    {work_, git_.top(), true}};
    constexpr std::size_t kSha1Digits = 40;
    return agents::write_file(
        own + "/config", parent.size() == kSha1Digits
                             ? ""
                             : "[core]\nrepositoryformatversion = 1\n[extensions]\nobjectformat = sha256\n");
  }

  // Read-only, at their own paths.
  Status lend_packages() {
    EZ_ASSIGN(const std::string ignored, own_git(git_.top(), {{"ls-files", "-z", "--others", "--ignored",
                                                               "--exclude-standard", "--directory"}}));
    std::vector<std::string> paths = split_ended(ignored, '\0');
    std::erase_if(paths, [&](const std::string& path) {
      return !path.ends_with('/') ||
             !agents::is_installed_folder(git_.top() + "/" + path.substr(0, path.size() - 1)) ||
             path.ends_with("__pycache__/");
    });
    if (paths.size() > kMaxLentFolders)
      return Error(Code::GitFailed, "too many folders of packages for a sandbox", std::string(kTrustAdvice));
    if (agents::lies_below(hooks_.string(), git_.top())) {
      paths.push_back(hooks_.lexically_relative(git_.top()));
    } else {
      lent_.push_back(hooks_);
    }
    std::string excluded;
    for (const std::string& path : paths) {
      const std::string name(strip(path, "/"));
      if (agents::passes_link(work_, name)) continue;
      lent_.push_back(git_.top() + "/" + name);
      excluded += agents::exclude_line(name);
    }
    lent_.push_back(pre_commit_cache());
    const auto borrowed =
        agents::read_file(git_.common_dir() + "/objects/info/alternates", kMaxSettingsFileBytes);
    if (borrowed.ok()) lent_.append_range(split_ended(*borrowed, '\n'));
    return agents::write_file(work_ + "/.git/info/exclude", excluded);
  }

  void read_scripts() {
    for (const char* name : kHooksBeforeCommit) {
      // Husky keeps the person's script above the folder of its hooks.
      for (const auto& script : {hooks_ / name, hooks_.parent_path() / name}) {
        const auto text = read_input_file(script, kMaxSettingsFileBytes);
        if (!text.ok()) continue;
        scripts_.push_back(script);
        for (const std::string_view word : languages::words_of(*text, " \t\n\"'`;&|()[],"))
          words_.emplace(word);
      }
    }
  }

  // With the programs of PATH that the hooks name.
  [[nodiscard]] agents::ToolView tools_of_hooks(const agents::Sandbox& sandbox) const {
    agents::ToolRequest request;
    const std::string path = environment_text("PATH");
    for (const std::string& word : words_) {
      if (!word.contains('/') && !agents::find_program(word, path).empty()) request.programs.push_back(word);
    }
    agents::ToolView tools = *sandbox.tools().view(agents::folder_reader(work_), request);
    for (const auto& script : scripts_) agents::show_tool_files(script, tools);
    for (const std::string& folder : lent_) {
      if (::access((folder + "/pyvenv.cfg").c_str(), F_OK) == 0)
        agents::show_tool_files(folder + "/bin/python", tools);
    }
    return tools;
  }

  void set_environment(const agents::ToolView& tools) {
    auto& variables = spec_.environment;
    variables = tools.variables;
    // Programs of the project, as in an active virtual environment.
    std::string path;
    for (const std::string& entry : split_between(environment_text("PATH"), ':')) {
      const auto holds = [&](const std::string& folder) { return agents::lies_below(entry, folder); };
      if (std::ranges::any_of(lent_, holds)) path += entry + ":";
    }
    variables.emplace_back("PATH", path + tools.path);
    variables.emplace_back("HOME", "/home/ez");
    variables.emplace_back("PRE_COMMIT_HOME", pre_commit_cache());
    for (const char* name : kHookVariables) {
      if (const std::string value = environment_text(name); !value.empty())
        variables.emplace_back(name, value);
    }
  }

  // Of the person's settings, which may hold tokens, their name and those that a hook names.
  Status add_settings() {
    std::map<std::string, std::string> settings{{"user.name", std::string(agents::kGitName)},
                                                {"user.email", std::string(agents::kGitEmail)}};
    std::set<std::string> named{"user.name", "user.email"};
    for (const std::string& word : words_) named.insert(lower(word));
    EZ_ASSIGN(const std::string listed, own_git_line(git_.top(), {"config", "--null", "--list"}));
    for (std::string_view entry : split_ended<std::string_view>(listed, '\0')) {
      const std::string key(take_until(entry, '\n'));
      if (named.contains(lower(key))) settings[key] = entry;
    }
    settings["core.hookspath"] = hooks_;
    settings["core.checkstat"] = "minimal";  // the files have another owner inside
    settings["gc.auto"] = "0";
    settings.erase("commit.gpgsign");
    for (const auto& [key, value] : settings)
      EZ_TRY(git_.text({"config", "--file", work_ + "/.git/config", "--", key, value}));
    return {};
  }

  Status run() {
    read_scripts();
    EZ_TRY(add_settings());
    const agents::Sandbox sandbox({.bwrap = "", .read_only = lent_, .path_tools = true});
    spec_.tools = std::make_shared<const agents::ToolView>(tools_of_hooks(sandbox));
    set_environment(*spec_.tools);
    spec_.directory = git_.top();
    spec_.limits = {.memory_mb = 16 << 10, .processes = 4'096, .output_mb = 256, .disk_mb = 64 << 10};
    spec_.measured = {folder_.path()};
    spec_.timeout = kHookPatience;
    std::string said;
    const auto keep_end = [&](std::string_view bytes) {
      said += bytes;
      said.erase(0, said.size() - std::min(said.size(), kMaxHookErrorBytes));
    };
    const auto ended = sandbox.run(spec_, keep_end, &HeldSignals::interruption());
    if (!ended.ok()) return Error(ended.error().code(), ended.error().message(), std::string(kTrustAdvice));
    const agents::ProcessOutcome& process = ended->process;
    if (process.succeeded()) return {};
    HeldSignals::say_if_interrupted("Nothing was changed.");
    if (process.stopped) said = process.stopped->message();
    if (strip(said).empty()) said = "exit status " + std::to_string(process.exit_code);
    return Error(Code::GitFailed, "git commit: " + std::string(strip(said)), std::string(kTrustAdvice));
  }

  const agents::Git& git_;
  const CheckoutUpdate& update_;
  const std::filesystem::path hooks_;
  const agents::TemporaryFolder folder_{"hooks"};
  const std::string work_ = folder_.path() + "/work", out_ = folder_.path() + "/out",
                    home_ = folder_.path() + "/home", temporary_ = folder_.path() + "/tmp";
  std::vector<std::string> lent_;
  std::vector<std::filesystem::path> scripts_;
  std::set<std::string> words_;  // of those
  agents::SandboxSpec spec_;
};

Result<std::string> with_changes_of_hooks(const agents::Git& git, const agents::ThreeWay& sides) {
  EZ_ASSIGN(const MergedWork merged, merge_work(git, sides));
  if (merged.conflicts.empty()) return merged.tree;
  return Error(Code::GitFailed, "a hook has changed " + name_list(merged.conflicting_paths()));
}

}  // namespace

bool are_hooks_trusted(const std::string& top) {
  const auto answer = own_git_line(top, {"config", "--type=bool", "--get", "ez.trustHooks"});
  return answer.ok() && *answer == "true";
}

Status pass_sandboxed_hooks(const agents::Git& git, CheckoutUpdate& update) {
  if (update.commits.empty() || !update.commits[0].existing.empty()) return {};
  EZ_ASSIGN(const std::string named, own_git_line(git.top(), {"rev-parse", "--git-path", "hooks"}));
  const std::filesystem::path hooks = (std::filesystem::path(git.top()) / named).lexically_normal();
  const auto is_there = [&](const char* name) { return ::access((hooks / name).c_str(), X_OK) == 0; };
  if (std::ranges::none_of(kHooksBeforeCommit, is_there)) return {};
  const HeldSignals held;
  std::string planned = update.from, made = update.from;
  for (PlannedCommit& commit : update.commits) {
    EZ_ASSIGN(const std::string tree, with_changes_of_hooks(git, {planned, made, commit.tree}));
    EZ_ASSIGN(made, HookedCopy(git, update, hooks).commit(made, tree, commit.message));
    planned = commit.tree;
    EZ_ASSIGN(commit.tree, agents::tree_of(git, made));
    EZ_ASSIGN(commit.message, git.text({"log", "-1", "--format=%B", made, "--"}));
  }
  update.to = update.commits.back().tree;
  if (update.files) {
    EZ_ASSIGN(update.files->to, with_changes_of_hooks(git, {planned, update.to, update.files->to}));
  }
  return {};
}

}  // namespace ez::jobs
