// env allow, deny, skip: what a person decides about the checks in their clone (docs/agents/checkout.md).
#include <algorithm>

#include "base/ascii.h"
#include "base/shell_word.h"
#include "cli/commands/commands.h"
#include "cli/do_consent.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "languages/text.h"
#include "project/commit_tree.h"
#include "project/description.h"
#include "project/own_description.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxSkipBytes = 200;
constexpr std::size_t kMaxSkips = 30;
constexpr std::string_view kHookSettings =
    ".pre-commit-config.yaml .husky/ .githooks/ lefthook.yml .lefthook.yml lefthook.yaml";

Result<int> decide_consent(Session& session, const Arguments& given, bool is_allowed) {
  const std::string top = repository_of(".");
  if (top.empty()) return no_commit_here(top);
  EZ_ASSIGN(const std::string data, Session::data_dir(given));
  EZ_TRY(record_consent(session.out, data, top, given.text("WHAT"), is_allowed));
  return kExitOk;
}

// The commands of the description that these words would leave out.
Result<std::vector<std::string>> commands_with(const project::FileTree& tree, const std::string& words) {
  EZ_ASSIGN(const orchestration::Environment described, project::describe(tree));
  orchestration::Environment rule;
  rule.not_run = {{words, std::string(project::kLeftToCi)}};
  std::vector<std::string> commands;
  for (const orchestration::ProjectPart& part : *described.parts) {
    for (const orchestration::PartStep& step : part.steps) commands.push_back(step.command);
  }
  for (const orchestration::SkippedStep& step : described.not_run) commands.push_back(step.command);
  std::erase_if(commands, [&](const std::string& one) { return !project::is_left_to_ci(rule, one); });
  return commands;
}

Result<int> skip_steps(Session& session, const Arguments& given) {
  const std::string top = repository_of("."), words(strip(given.text("WORDS")));
  if (top.empty()) return no_commit_here(top);
  EZ_ASSIGN(const agents::Git git, agents::Git::open(top));
  project::OwnDescription own = project::OwnDescription::of(git);
  const bool was_left = std::erase(own.left_to_ci, words) > 0;
  if (given.has("undo")) {
    if (!was_left)
      return Error(Code::InvalidArgument, "`" + words + "` is not left to CI",
                   "`ez env show` lists what is.");
    EZ_TRY(own.save(git));
    session.out << "Steps with `" << printable(words) << "` run here again.\n";
    return kExitOk;
  }
  if (words.empty() || words.size() > kMaxSkipBytes || printable(words) != words ||
      own.left_to_ci.size() >= kMaxSkips)
    return Error(Code::InvalidArgument, "WORDS is one line of at most 200 bytes, and at most 30 are kept");
  EZ_ASSIGN(const project::FileTree tree, project::working_tree(git));
  EZ_ASSIGN(std::vector<std::string> commands, commands_with(own.applied_to(tree), words));
  if (commands.empty() && !tree.has_any(kHookSettings))
    return Error(Code::InvalidArgument, "no step has `" + words + "` in its command",
                 "`ez env show` lists the steps.");
  if (commands.empty()) commands.push_back("commit hooks with `" + words + "`");
  const auto has_tests = [&] {
    const Result<orchestration::Environment> described = project::describe(own.applied_to(tree));
    return described.ok() && !project::suites_of(*described).empty();
  };
  const bool had_tests = has_tests();
  own.left_to_ci.push_back(words);
  EZ_TRY(own.save(git));
  session.out << "Left to CI, in this clone:\n";
  for (const std::string& command : commands) session.out << "  " << printable(command) << "\n";
  if (had_tests && !has_tests())
    session.err << "warning: no tests run here now; `ez env skip " << pasteable_word(words)
                << " --undo` takes this back\n";
  return kExitOk;
}

constexpr const char* kWhatIsAllowed =
    "registries, .env, extras, packages, .ez/environment.yaml, or a host for the setup";

}  // namespace

Command env_allow_command() {
  return {"env allow",
          "Let your own work use your registries' logins, your .env, a host, or a description",
          "  ez env allow registries\n  ez env allow .env\n  ez env allow files.example.org\n",
          {},
          {{"WHAT", kWhatIsAllowed}},
          true,
          [](Session& session, const Arguments& given) { return decide_consent(session, given, true); }};
}

Command env_deny_command() {
  return {"env deny",
          "Take that back, or keep checks from using your installed packages",
          "  ez env deny .env\n  ez env deny packages\n",
          {},
          {{"WHAT", kWhatIsAllowed}},
          true,
          [](Session& session, const Arguments& given) { return decide_consent(session, given, false); }};
}

Command env_skip_command() {
  return {"env skip",
          "Leave steps that cannot run on this machine to CI",
          "  ez env skip hadolint\n  ez env skip hadolint --undo\n",
          {{"--undo", "", "run them here again"}},
          {{"WORDS", "of their commands"}},
          true,
          skip_steps};
}

}  // namespace ez::cli
