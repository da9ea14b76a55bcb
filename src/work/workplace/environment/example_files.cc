#include "workplace/environment/example_files.h"

#include <filesystem>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "base/split.h"
#include "project/commit_tree.h"
#include "workplace/environment/described.h"

namespace ez::agents {
namespace {

constexpr int kMaxNewSettings = 32;

// A name that the base commit or a tool already knows may switch tests off.
Result<bool> only_the_change_reads(const std::string& name, const std::string& example,
                                   const std::string& base, Workspace& workspace) {
  static const RE2 kOfTools(
      "(?i)TEST|JEST|SKIP|OPTS$|OPTIONS$|FLAGS$|^(CI$|PATH$|LD_|BASH|NODE_|NPM_|PYTHON|RUBY)");
  if (RE2::PartialMatch(name, kOfTools)) return false;
  const auto search = [&](const std::string& commit, const std::string& paths) {
    return workspace.git()->run(workspace.git_call({"grep", "-qiwF", "-e", name, commit, "--", paths}));
  };
  EZ_ASSIGN(const ProcessOutcome before, search(base, "."));
  if (before.exit_code != 1) return false;
  EZ_ASSIGN(const ProcessOutcome after, search(workspace.start(), ":(exclude,literal)" + example));
  return after.succeeded();
}

// As the run found it, with the variables that the change introduces. Nullopt: it is unchanged.
Result<std::optional<std::string>> original_example(const protocol::WorkItem& item, Workspace& workspace,
                                                    const std::string& path, LogSpool& log) {
  // A plain value, since a shell may read the file.
  static const RE2 kSetting(
      R"re((?:export )?(\w+)=(?:[\w.,:/@%+=?*-]*|"[^"$`\\\r]*"|'[^'\\\r]*')(?: +#[^\r]*)?)re");
  EZ_ASSIGN(const std::string commit, commit_of_examples(item, *workspace.git(), workspace.start()));
  if (commit == workspace.start()) return std::optional<std::string>();
  std::string text = project::text_in_commit(*workspace.git(), commit, path);
  const std::string changed = project::text_in_commit(*workspace.git(), workspace.start(), path);
  if (text == changed) return std::optional<std::string>();
  std::string note = path + " is used as it was when the run began";
  int tried = 0;
  for (const std::string_view written : split_ended<std::string_view>(changed, '\n')) {
    const std::string line(strip(written));
    std::string name;
    if (!RE2::FullMatch(line, kSetting, &name) || ("\n" + text).find("\n" + line) != text.npos) continue;
    if (++tried > kMaxNewSettings) break;
    EZ_ASSIGN(const bool is_new, only_the_change_reads(name, path, commit, workspace));
    if (is_new) text += "\n" + line + "\n";
    note += (is_new ? ", with the new " : ", without the change of ") + name;
  }
  log.note(printable(note));
  return std::optional(std::move(text));
}

}  // namespace

std::string ignore_pattern_of(const std::string& path) {
  std::string line = "/";
  for (const char c : std::filesystem::path(path).lexically_normal().string())
    line.append(is_letter_or_digit(c) || c == '/' ? "" : "\\") += c;
  return line;
}

Result<ExampleFiles> reserve_examples(const protocol::WorkItem& item, Workspace& workspace,
                                      const ExampleFiles& wanted, LogSpool& log) {
  const auto exists = [&](const std::string& path) {
    std::error_code missing;
    return std::filesystem::exists(std::filesystem::symlink_status(workspace.tree() + "/" + path, missing));
  };
  ExampleFiles files;
  for (const auto& [path, example] : wanted) {
    // Also one that the setup has left, whatever becomes of .gitignore.
    EZ_TRY(workspace.keep_out({ignore_pattern_of(path)}));
    if (exists(path)) continue;
    EZ_ASSIGN(const ProcessOutcome ignored,
              workspace.git()->run(workspace.git_call({"check-ignore", "-q", "--", "./" + path})));
    EZ_ASSIGN(const auto original, original_example(item, workspace, example, log));
    if ((original || exists(example)) && ignored.exit_code == 0) {
      files.emplace_back(path, original ? "printf %s " + pasteable_word(*original)
                                        : "cat " + pasteable_word("./" + example));
      continue;
    }
    log.note(printable(path + " is not created: " +
                       (exists(example) ? "it cannot be kept out of commits" : "there is no " + example)));
  }
  return files;
}

std::string copy_examples_script(const ExampleFiles& files, const AbsentServices& absent) {
  std::string script;
  for (const auto& [path, example] : files) {
    const std::string target = "./" + path;
    script += "mkdir -p " + pasteable_word(target.substr(0, target.rfind('/'))) + "\n" + example +
              settings_filter(absent) + " > " + pasteable_word(target) + "\n";
  }
  return script;
}

std::string remove_examples_script(const ExampleFiles& files, const AbsentServices& absent) {
  std::string script;
  for (const auto& [path, example] : files) {
    const std::string target = pasteable_word("./" + path);
    script += "if " + example + settings_filter(absent) + " | cmp -s - " + target + "; then rm " + target +
              "; fi\n";
  }
  return script;
}

}  // namespace ez::agents
