// flaky: the flaky tests that the workers of this machine remember.
#include "base/clock.h"
#include "base/json.h"
#include "checks/run/flaky_store.h"
#include "cli/commands/commands.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

using agents::checks::FlakyTest;

void print_flaky_tests(std::ostream& out, const std::vector<FlakyTest>& tests, bool json) {
  Value::List items;
  std::vector<std::vector<std::string>> rows{{"TEST", "TIMES", "LAST SEEN", "BY", "REPOSITORY", "MESSAGE"}};
  for (const FlakyTest& test : tests) {
    items.emplace_back(Value::Map{{"test", test.test},
                                  {"namespace", test.name_space},
                                  {"repository", test.repository},
                                  {"times", test.times},
                                  {"seen_at", format_time(test.seen_ms)},
                                  {"seen_by", test.seen_by},
                                  {"message", test.message}});
    rows.push_back({printable(test.test), std::to_string(test.times), format_time(test.seen_ms),
                    printable(test.seen_by), printable(test.repository),
                    clipped(printable(test.message), 60)});
  }
  if (json) {
    out << to_json(Value(Value::Map{{"items", std::move(items)}})) << "\n";
  } else {
    out << (tests.empty() ? "The workers of this machine know of no flaky test.\n" : table_text(rows));
  }
}

Result<int> run_flaky(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string folder, environments_folder(arguments));
  const agents::checks::FlakyStore store(folder);
  std::vector<FlakyTest> tests = store.list();
  std::erase_if(tests, [&](const FlakyTest& test) {
    return test.name_space != arguments.text("namespace", test.name_space) ||
           test.repository.find(arguments.text("repository")) == std::string::npos ||
           (arguments.has("forget") && test.test != arguments.text("forget"));
  });
  if (arguments.has("forget")) {
    if (tests.empty()) {
      return Error(Code::InvalidArgument, "no flaky test is named " + printable(arguments.text("forget")),
                   "`ez flaky` lists them.");
    }
    for (const FlakyTest& test : tests) EZ_TRY(store.forget(test));
    if (!arguments.has("json")) session.out << "Forgotten:\n";
  }
  print_flaky_tests(session.out, tests, arguments.has("json"));
  return kExitOk;
}

}  // namespace

Command flaky_command() {
  return {"flaky",
          "List the flaky tests that the workers of this machine have seen",
          "  ez flaky\n  ez flaky --repository shop --forget tests/test_upload.py::test_retry\n",
          {{"--repository", "TEXT", "only of repositories whose path has this text"},
           {"--forget", "TEST", "treat it as reliable again"},
           {"--workspaces", "DIR", "of a worker that was started with this option"},
           {"--json", "", "as JSON"}},
          {},
          true,
          run_flaky};
}

}  // namespace ez::cli
