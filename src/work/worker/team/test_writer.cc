#include "worker/team/test_writer.h"

#include <re2/re2.h>

#include "base/json.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "checks/trials/judged_work.h"
#include "prompts/prompts.h"
#include "worker/attempt/colleagues.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxShownTest = 6 * 1024;
constexpr std::string_view kWriterSchema = R"({
  "type": "object", "required": ["fails_with"],
  "properties": {"fails_with": {"type": "string", "minLength": 4, "maxLength": 200}}})";

protocol::WorkItem writer_item(const protocol::WorkItem& task) {
  protocol::WorkItem item = side_item(task);
  item.workspace.mode = "write";
  item.workspace.branch += "-test";
  item.findings = task.findings;
  item.prompt = prompts::text("team/test-writer", {{"check", task.verify}, {"task", task.prompt}});
  // So a test that passes goes back to its writer like any failed check.
  item.verify = "# the test has to fail\nset +e\n(\nset -e\n" + task.verify + "\n)\ntest $? -ne 0";
  item.output_schema = *parse_json(kWriterSchema);
  return item;
}

Status fails_as_announced(const CheckRun& ran, const std::string& announced) {
  static const RE2 kBroken(
      R"(IndentationError|SyntaxError: (?:invalid|Unexpected|unexpected|'.' was never)|syntax error)");
  if (ran.passed()) return Error(Code::CheckRefused, "it does not always fail");
  const bool not_found = ran.process.exit_code == 126 || ran.process.exit_code == 127;
  if (ran.process.stopped || not_found || RE2::PartialMatch(ran.text, kBroken))
    return Error(Code::CheckRefused, "it does not run: " + shortened(ran.text, 1'000));
  if (contains(ran.text, announced)) return {};
  return Error(Code::CheckRefused,
               "it does not fail with \"" + announced + "\": " + shortened(ran.text, 1'000));
}

// What a person is shown of it.
Result<std::string> examine_test(const AttemptRequest& attempt, const protocol::TaskResult& written,
                                 bool person_looks) {
  if (written.commit.empty()) return Error(Code::CheckRefused, "no file was changed");
  EZ_ASSIGN(const Git git, Git::open(attempt.job.item.workspace.repository));
  const ProtectedPaths paths = protected_paths_of(attempt.job.item);
  EZ_ASSIGN(const WorkChanges changes, WorkChanges::read(git, paths, written.base, written.commit));
  const auto sources = changes.paths(
      [](const WorkFile& file) { return file.role == FileRole::kSource && !file.changes_only_tests; });
  if (!sources.empty()) return Error(Code::CheckRefused, "it changes more than tests: " + name_list(sources));
  const TestChanges& tests = changes.tests();
  EZ_TRY(keeps_tests(tests));
  if (!tests.weakened.empty() && !person_looks) {
    return Error(Code::CheckRefused, "it changes what tests assert, which needs `check: {approve: true}`: " +
                                         name_list(tests.weakened));
  }
  const std::string announced(written.output.string_or("fails_with", ""));
  CheckRun ran;
  for (int i = 0; i < 2; ++i) {
    EZ_ASSIGN(ran, run_clean_check(attempt.job, written.commit));
    EZ_TRY(fails_as_announced(ran, announced));
  }
  EZ_ASSIGN(const CheckRun before,
            run_clean_check(attempt.job, written.base, limited_by(ran.process.duration)));
  if (contains(before.text, announced))
    return Error(Code::CheckRefused, "the check printed \"" + announced + "\" without it, too");
  const auto is_shown = [](const WorkFile& file) { return file.role != FileRole::kGenerated; };
  EZ_ASSIGN(const std::string diff, changes.diff(is_shown, kMaxShownTest));
  return diff + "The check prints:\n" + shortened(ran.text, kMaxShownTest);
}

}  // namespace

protocol::TaskResult write_test(const AttemptRequest& attempt, const orchestration::TestWriting& writing) {
  attempt.job.log.note("a test is written first");
  protocol::WorkItem item = writer_item(attempt.job.item);
  protocol::TaskResult written = ask_colleague(attempt, writing.agent, item);
  const Status done = status_of(written);
  const Result<std::string> shown =
      done.ok() ? examine_test(attempt, written, writing.approve) : done.error();
  written.remarks.clear();
  written.output = {};
  written.evidence = Value::Map{{"test_writer", item.agent_type}};
  if (!shown.ok()) {
    const bool passes = shown.error().code() == Code::VerifyFailed;
    const Error why = passes ? Error(Code::CheckRefused, "it passes without the work") : shown.error();
    set_failure(written, why.in("the test that " + item.agent_type + " was to write"));
    written.findings = written.error_message;
    attempt.job.log.note(written.error_message);
  } else if (writing.approve) {
    hold_for_person(written, Error(Code::TestReviewNeeded, item.agent_type + " has written the test"),
                    *shown);
  }
  return written;
}

}  // namespace ez::agents::checks
