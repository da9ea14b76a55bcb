#include "workplace/environment/example_files.h"

#include <filesystem>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/shell_word.h"
#include "project/commit_tree.h"
#include "workplace/environment/described.h"

namespace ez::agents {
namespace {

// Nullopt: the workspace has it as the run found it.
Result<std::optional<std::string>> original_example(const protocol::WorkItem& item, Workspace& workspace,
                                                    const std::string& path) {
  EZ_ASSIGN(const std::string commit, commit_of_examples(item, *workspace.git(), workspace.start()));
  std::optional<std::string> text;
  if (commit != workspace.start()) text = project::text_in_commit(*workspace.git(), commit, path);
  if (text && *text == project::text_in_commit(*workspace.git(), workspace.start(), path)) text.reset();
  return text;
}

}  // namespace

Result<ExampleFiles> reserve_examples(const protocol::WorkItem& item, Workspace& workspace,
                                      const ExampleFiles& wanted, LogSpool& log) {
  const auto exists = [&](const std::string& path) {
    std::error_code missing;
    return std::filesystem::exists(std::filesystem::symlink_status(workspace.tree() + "/" + path, missing));
  };
  ExampleFiles files;
  for (const auto& [path, example] : wanted) {
    std::string line = "/";
    for (const char c : std::filesystem::path(path).lexically_normal().string())
      line.append(is_letter_or_digit(c) || c == '/' ? "" : "\\") += c;
    EZ_TRY(workspace.keep_out({line}));  // also one that the setup has left, whatever becomes of .gitignore
    if (exists(path)) continue;
    EZ_ASSIGN(const ProcessOutcome ignored,
              workspace.git()->run(workspace.git_call({"check-ignore", "-q", "--", "./" + path})));
    EZ_ASSIGN(const auto original, original_example(item, workspace, example));
    if ((original || exists(example)) && ignored.exit_code == 0) {
      if (original) log.note(printable(path + " is " + example + " as it was when the run began"));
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
