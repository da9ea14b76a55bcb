#include "worker/goal/test_handover.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/json_schema.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "checks/run/clean_check.h"
#include "checks/run/sandbox_runs.h"
#include "checks/trials/given_tests.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/test_brief.h"
#include "orchestration/goal/test_files.h"
#include "worker/goal/access_fixture.h"
#include "worker/goal/roles.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxPrintedOfTest = 2'000;
constexpr std::string_view kTestCommandsSchema = R"({
  "type": "object", "additionalProperties": false, "properties": {
    "command": {"type": "string", "maxLength": 1000},
    "commands": {"type": "object", "additionalProperties": {"type": "string", "maxLength": 1000}},
    "cannot_be_checked": {"type": "object", "additionalProperties": {"type": "string", "maxLength": 1000}}
  }})";

Result<Value> read_test_commands(const Workplace& place) {
  static const JsonSchema kSchema = *JsonSchema::compile(*parse_json(kTestCommandsSchema));
  if (place.item().goal->asked.empty()) return Value();
  const std::string name = "/ez/out/" + std::string(goals::kTestCommandsFile);
  EZ_ASSIGN(const auto text, handed_in(place, goals::kTestCommandsFile));
  if (!text) return Error(Code::CheckRefused, "there is no file " + name);
  Result<Value> commands = parse_json(*text);
  if (!commands.ok()) return Error(Code::CheckRefused, name + ": " + commands.error().message());
  if (const auto wrong = kSchema.check(*commands); !wrong.empty())
    return Error(Code::CheckRefused, name + ": " + wrong.front());
  return commands;
}

class TestSorting {
 public:
  TestSorting(const Workplace& place, const checks::WorkChanges& changes, const Value& commands,
              const TestHandover& earlier)
      : place_(place), goal_(*place.item().goal), changes_(changes), commands_(commands), earlier_(earlier) {
    for (const Value::List* list : {&goal_.asked, &goal_.retired}) {
      for (const Value& one : *list)
        ids_[std::string(one.string_or("path", ""))].emplace_back(one.string_or("requirement", ""));
    }
  }

  Result<TestHandover> take() {
    for (const auto step :
         {&TestSorting::take_tests, &TestSorting::take_fixtures, &TestSorting::keep_other_tests,
          &TestSorting::check_size, &TestSorting::try_tests, &TestSorting::lint})
      EZ_TRY((this->*step)());
    for (const checks::WorkFile& file : changes_.files()) {
      const bool is_fixture =
          goals::is_access_file(file.path) ? file.path == goals::kAccessFixture : !ids_.contains(file.path);
      if (is_fixture && !file.is_new() && kept_.contains(file.path))
        out_.changed_fixtures.push_back(file.path);
    }
    out_.output =
        Value::Map{{"commit", place_.workspace().start()}, {"files", files_}, {"verdicts", verdicts_}};
    return std::move(out_);
  }

 private:
  // Null: it cannot be kept.
  Result<Value> keep(const std::string& path) {
    const Workspace& workspace = place_.workspace();
    Result<Value> file = checks::test_file_value(*workspace.git(), workspace.start(), changes_.work(), path);
    if (!file.ok()) {
      if (file.error().code() != Code::CheckRefused) return file;
      out_.problems.push_back(file.error().message());
      return Value();
    }
    files_.push_back(*file);
    kept_.insert(path);
    return file;
  }

  Status take_tests() {
    for (const auto& [path, ids] : ids_) {
      EZ_ASSIGN(const Value file, keep(path));
      const std::string text(file.string_or("text", ""));
      for (const Value& one : goal_.retired) {
        const std::string id(one.string_or("requirement", ""));
        if (one.string_or("path", "") == path && declares_test_of(path, text, id))
          return Error(Code::CheckRefused, std::string(path).append(" still has tests of ").append(id));
      }
      add_test(path, text);
    }
    return {};
  }

  void add_test(const std::string& path, const std::string& text) {
    const std::string_view command =
        member_at(commands_, "commands").string_or(path, commands_.string_or("command", ""));
    WrittenTest test{path, text, std::string(strip(command)), {}};
    if (path == goals::kAccessFixture) test.command = goals::kAccessCommand;
    for (const Value& one : goal_.asked) {
      if (one.string_or("path", "") != path) continue;
      const std::string id(one.string_or("requirement", ""));
      const std::string_view why = member_at(commands_, "cannot_be_checked").string_or(id, "");
      if (why.empty()) test.asked.push_back(one);
      if (!why.empty()) verdicts_.set(id, Value::Map{{"cannot_be_checked", why}});
    }
    if (test.command.empty() || test.command.find('\0') != std::string::npos)
      test.refuse("no command runs " + path);
    if (strip(text).empty()) test.refuse(path + " is missing, empty or ignored by git");
    if (checks::ProtectedPaths({}, "", "").role_of(path) != checks::FileRole::kTest)
      test.refuse(path + " is no test file by its name or folder, so the requirement needs another `test`");
    if (!test.asked.empty()) out_.tests.push_back(std::move(test));
  }

  // Why the change is thrown away, if the writer has to know; nullopt: it is one of a fixture or a setting.
  [[nodiscard]] std::optional<std::string> why_left_out(const checks::WorkFile& file) const {
    if (std::ranges::count(list_at(goal_.test_files, "tests"), Value(file.path)) != 0)
      return "it has the tests of other requirements";
    if (goals::is_access_file(file.path))
      return goal_.access.is_null() ? std::optional<std::string>("") : std::nullopt;
    // They would land with the first task, whichever they need.
    const auto is_in_it = [&](const std::string& title) { return title.starts_with(file.path + "::"); };
    if (std::ranges::any_of(changes_.tests().added, is_in_it))
      return "tests belong into the files of their requirements";
    if (file.role != checks::FileRole::kSource && file.role != checks::FileRole::kGenerated) {
      if (goal_.beside) return "others write tests at the same time; put what you need into your own file";
      return std::nullopt;
    }
    const auto uses_it = [&](const WrittenTest& test) { return checks::mentions_file(test.text, file.path); };
    return std::ranges::any_of(out_.tests, uses_it) ? "it is product code; fixtures belong into a test folder"
                                                    : "";
  }

  Status take_fixtures() {
    for (const checks::WorkFile& file : changes_.files()) {
      if (ids_.contains(file.path) || files_.size() > goals::kMaxWrittenTestFiles) continue;
      if (const auto why = why_left_out(file)) {
        if (!why->empty()) out_.problems.push_back("your change of " + file.path + " is not kept: " + *why);
        continue;
      }
      EZ_ASSIGN(Value fixture, keep(file.path));
      out_.fixtures.push_back(std::move(fixture));
    }
    return {};
  }

  Status keep_other_tests() {
    const checks::TestChanges& tests = changes_.tests();
    std::vector<std::string> lost;
    for (const auto* titles : {&tests.deleted, &tests.skipped, &tests.weakened}) {
      for (const std::string& title : *titles) {
        const std::size_t end = title.find("::");
        if (end == std::string::npos || !kept_.contains(title.substr(0, end))) continue;
        const auto own = ids_.find(title.substr(0, end));
        const auto is_named = [&](const std::string& id) {
          return checks::names_requirement(title.substr(end), id);
        };
        if (own == ids_.end() || std::ranges::none_of(own->second, is_named)) {
          if (!is_refused_draft(title.substr(0, end))) lost.push_back(title);
        }
      }
    }
    if (lost.empty()) return {};
    return Error(Code::CheckRefused,
                 "tests that you were not asked for are removed, skipped or changed: " + name_list(lost));
  }

  // It has never been merged, and no other requirement has tests in it.
  [[nodiscard]] bool is_refused_draft(const std::string& path) const {
    return std::ranges::count(goal_.shared, path) == 0 && std::ranges::any_of(files_, [&](const Value& file) {
             return file.string_or("path", "") == path && file.string_or("base", "").empty();
           });
  }

  Status check_size() {
    if (files_.size() <= goals::kMaxWrittenTestFiles &&
        to_json(Value(files_)).size() <= goals::kMaxWrittenTestBytes)
      return {};
    return Error(Code::CheckRefused, "the tests and fixtures are more than 200 files or 768 KiB");
  }

  Status try_tests() {
    for (WrittenTest& test : out_.tests) {
      const auto known = std::ranges::find(earlier_.tests, test.path, &WrittenTest::path);
      if (known != earlier_.tests.end() && !known->is_refused() && out_.fixtures == earlier_.fixtures &&
          std::tie(known->text, known->command, known->asked) ==
              std::tie(test.text, test.command, test.asked))
        test = *known;
    }
    const auto is_shared = [this](const checks::WorkFile& file) {
      return kept_.contains(file.path) && std::ranges::count(out_.tests, file.path, &WrittenTest::path) == 0;
    };
    EZ_ASSIGN(const std::string base, changes_.onto(changes_.base(), is_shared));
    EZ_TRY(try_written_tests(place_, changes_, base, out_.tests));
    for (const WrittenTest& test : out_.tests) {
      for (const auto& [id, verdict] : test.verdicts.as_map()) {
        verdicts_.set(id, verdict);
        if (const Value* why = verdict.find("refused")) out_.problems.push_back(id + ": " + why->as_string());
      }
      if (test.is_refused() && !test.printed.empty())
        out_.details += test.path + " prints:\n" + shortened(test.printed, kMaxPrintedOfTest) + "\n";
    }
    return {};
  }

  // No task could fix that. Files that cannot load yet would fail any build or type check.
  Status lint() {
    const auto can_pass = [this](const checks::WorkFile& file) {
      const auto test = std::ranges::find(out_.tests, file.path, &WrittenTest::path);
      return kept_.contains(file.path) && (test == out_.tests.end() || test->loads);
    };
    EZ_ASSIGN(const std::string commit, changes_.onto(changes_.base(), can_pass));
    EZ_ASSIGN(const checks::StepReport steps,
              checks::judge_steps(place_.job(), changes_.base(), commit, checks::Occasion::kWork));
    if (steps.failure.empty()) return {};
    out_.problems.push_back(steps.failure);
    out_.details += steps.details;
    return {};
  }

  const Workplace& place_;
  const protocol::GoalWork& goal_;
  const checks::WorkChanges& changes_;
  const Value& commands_;
  const TestHandover& earlier_;
  std::map<std::string, std::vector<std::string>> ids_;  // by path, whose tests are written or removed
  std::set<std::string> kept_;
  Value::List files_;
  Value verdicts_;
  TestHandover out_;
};

}  // namespace

Result<TestHandover> take_written_tests(const Workplace& place, const std::string& base,
                                        const TestHandover& earlier) {
  const Workspace& workspace = place.workspace();
  EZ_ASSIGN(const Value commands, read_test_commands(place));
  EZ_TRY(write_access_files(place, base));
  EZ_TRY(keep_secrets_out(workspace, place.job().secrets));
  EZ_ASSIGN(const Commit work, place.job().host.workspaces.snapshot(workspace));
  const checks::ProtectedPaths paths({}, "", "");
  EZ_ASSIGN(const checks::WorkChanges changes,
            checks::WorkChanges::read(*workspace.git(), paths, base,
                                      work.id.empty() ? workspace.start() : work.id));
  return TestSorting(place, changes, commands, earlier).take();
}

}  // namespace ez::agents
