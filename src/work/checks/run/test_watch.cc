#include "checks/run/test_watch.h"

#include <algorithm>
#include <set>

#include "base/display_text.h"
#include "base/embedded_file.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/results/report_files.h"
#include "languages/ecosystem.h"
#include "sandbox/files.h"

namespace ez::checks {
std::span<const EmbeddedFile> test_hook_files();
}

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxCalledFiles = 64;
constexpr std::size_t kMaxCalledBytes = 256 * 1024;  // of each
constexpr std::size_t kMaxReportNotes = 3;
constexpr std::size_t kMaxArtifactReports = 1'000;
constexpr std::int64_t kEventsGrowth = 16;  // of the output, against plain text

// Makefiles, manifests and shell scripts that the script names, and those that these name.
std::string called_texts(const std::string& tree, std::string_view script) {
  static const RE2 kScript(
      R"((?:\./)?([\w.][\w./-]*\.(?:sh|bash|mk)|(?:scripts?|bin|ci)/[\w-]+)|\./([\w-]+))");
  static const auto files_of_programs = languages::list_of_all(&languages::Ecosystem::read_in_checks);
  std::set<std::string> tried;
  std::string all;
  std::vector<std::string> folders{""};
  for (std::string text(script); !text.empty(); all += text) {
    std::vector<std::string> names;
    std::string_view last;
    for (const std::string_view word : words_of(text, " \t\r\n;&|()\"'@")) {
      if ((last == "cd" || last == "-C") && folders.size() < kMaxCalledFiles)
        folders.push_back(languages::folder_after("", word));
      last = word;
      for (const auto& [programs, files] : files_of_programs) {
        if (!languages::is_listed(programs, word)) continue;
        for (const std::string_view file : words_of(files, " ")) names.emplace_back(file);
      }
      if (std::string path, plain; RE2::FullMatch(re2_text(word), kScript, &path, &plain))
        names.push_back(path + plain);
    }
    text.clear();
    for (const std::string& name : names) {
      for (const std::string& folder : folders) {
        const std::string path = folder + name;
        if (tried.size() == kMaxCalledFiles || !protocol::is_safe_path(path) || !tried.insert(path).second)
          continue;
        const auto file = open_beneath(tree, path);
        if (!file.ok()) continue;
        if (const auto read = read_all(file->get(), kMaxCalledBytes); read.ok())
          text.append("\n").append(*read);
      }
    }
  }
  return all;
}

void extend_variable(SandboxSpec& spec, const std::string& name, char separator, const std::string& part) {
  std::string value;
  for (const auto& variable : spec.environment) {
    if (variable.first == name) value = variable.second;
  }
  spec.environment.emplace_back(name, value.empty() ? part : value + separator + part);
}

Value ids_value(const TestList& tests) {
  const std::vector<std::string> ids = ids_of(tests);
  return Value::List(ids.begin(), ids.end());
}

// A line "NUMBER,NUMBER PATH" for each file, which a hook reads without importing anything.
std::string watched_lines_text(const WatchedLines& watched) {
  std::string text;
  for (const auto& [path, numbers] : watched) {
    for (const std::int64_t number : numbers) text.append(std::to_string(number)) += ',';
    text.back() = ' ';
    text.append(path) += '\n';
  }
  return text;
}

// Empty if any report is too large, since its lines would count as never run.
std::string coverage_in(const std::string& folder) {
  std::string all;
  for (const std::string& name : list_files(folder, kMaxArtifactReports).files) {
    if (!name.ends_with(".coverage")) continue;
    const auto file = open_beneath(folder, name);
    const auto text = file.ok() ? read_all(file->get(), kMaxCoverageBytes) : file.error();
    if (!text.ok() || all.size() > kMaxCoverageBytes) return "";
    all.append(*text) += '\n';
  }
  return all;
}

TestCollector::Mask mask_of_tests(const AttemptSecrets& secrets) {
  if (!secrets.guarded()) return {};
  return [&secrets](std::string_view text) { return secrets.masked(text); };
}

}  // namespace

TestWatch::TestWatch(const Workplace& place, std::string_view script, const TestList& only,
                     const TestList& excused, const WatchedLines& watched)
    : place_(place),
      only_(only),
      excused_(excused),
      watched_(watched),
      folder_(place.ez_dir() + "/tests"),
      plain_(script),
      called_(called_texts(place.workspace().tree(), script)),
      mask_(mask_of_tests(place.job().secrets)),
      script_(wrap_runners(ask_runners(script, only, !excused.empty(), watched), called_, only,
                           !excused.empty())),
      output_(script_.events, mask_) {
  if (remove_tree(folder_).ok() && make_folders(folder_).ok() && write_file(folder_ + "/report", "").ok()) {
    began_ns_ = changed_at_ns(folder_ + "/report");
  } else {
    script_.text = script;
  }
}

void TestWatch::show_in(SandboxSpec& spec) const {
  const std::string commands = std::string(plain_) + called_;
  std::vector<languages::RunnerHook> wanted;
  for (const languages::Ecosystem& one : languages::all_ecosystems()) {
    if (!one.hook.variable.empty() && languages::has_match(commands, one.hook.wanted_by) &&
        !languages::has_match(commands, one.hook.prevented_by))
      wanted.push_back(one.hook);
    if (one.selection_variable == nullptr) continue;
    if (const auto variable = one.selection_variable(called_, only_))
      extend_variable(spec, variable->first, ' ', variable->second);
  }
  if (began_ns_ < 0 || (wanted.empty() && script_.text == plain_)) return;
  const std::string hooks(kTestHooks);
  for (const EmbeddedFile& file : ez::checks::test_hook_files())
    spec.files.emplace_back(hooks + "/" + std::string(file_name(file.path)), file.bytes);
  spec.files.emplace_back(
      hooks + "/asked.json",
      to_json(Value(Value::Map{{"only", ids_value(only_)}, {"excused", ids_value(excused_)}})));
  if (!watched_.empty()) spec.files.emplace_back(hooks + "/lines.txt", watched_lines_text(watched_));
  spec.mounts.push_back({folder_, "/ez/tests", true});
  spec.measured.push_back(folder_);
  for (const languages::RunnerHook& hook : wanted)
    extend_variable(spec, std::string(hook.variable), hook.separator, std::string(hook.value));
  if (script_.events != RunnerEvents::kAsTheyAre) spec.limits.output_mb *= kEventsGrowth;
}

std::string TestWatch::shown(std::string text) const {
  if (mask_ && script_.events != RunnerEvents::kAsTheyAre)
    return mask_(text);  // JSON may have hidden a secret
  return text;
}

void TestWatch::read_files(TestCollector& all, Seen& seen) const {
  // Any other file most likely repeats what a runner has told already.
  const bool only_test_files = !all.results.tests.empty() && !all.results.partial;
  TestCollector filed;
  const auto read = [&](const std::string& folder, const std::vector<std::string>& names) {
    for (const std::string& name : names) {
      if (filed.is_full() || place_.cancel().cancelled()) return;
      if (only_test_files && !file_name(name).starts_with("TEST-") &&
          changed_at_ns(std::string(folder).append("/").append(name)) > began_ns_)
        continue;
      const Status status = read_report(folder, name, began_ns_, mask_, filed);
      // A run of some tests leaves the reports of the others as they were.
      if (!status.ok() && only_.empty() && seen.notes.size() < kMaxReportNotes)
        seen.notes.push_back("the test report " + printable(name) +
                             " is ignored: " + status.error().message());
    }
  };
  const std::string& tree = place_.workspace().tree();
  read(tree, report_candidates(tree, std::string(plain_) + called_));
  const std::string artifacts = place_.ez_dir() + "/artifacts";
  if (!filed.reported) read(artifacts, list_files(artifacts, kMaxArtifactReports).files);
  if (output_.filed_failures > filed.failures) filed.results.unfinished = true;
  if (output_.filed_tests > filed.results.tests.size()) filed.results.partial = true;
  if (!only_test_files && !filed.results.tests.empty() && filed.failures >= all.failures && excused_.empty())
    all = TestCollector();
  all.take(filed);
}

TestWatch::Seen TestWatch::finish(std::size_t step) {
  Seen seen;
  if (began_ns_ < 0) return seen;
  if (!watched_.empty()) seen.coverage = coverage_in(folder_);
  TestCollector all(mask_);
  const Result<HookReport> hooks = read_hook_report(folder_, "report", all);
  if (!hooks.ok()) {
    seen.notes.push_back("the runner's test report is ignored: " + hooks.error().message());
    return seen;
  }
  for (auto& [hook, summary] : output_.unless_hooked) {
    if (!hooks->hooks.contains(hook)) all.take(summary);
  }
  all.take(output_.listed);
  // The reports that runners were asked to write.
  for (const std::string& name : list_files(folder_, kMaxArtifactReports).files) {
    if (!read_report(folder_, name, -1, mask_, all).ok()) all.results.unfinished = true;
  }
  const bool by_runner = all.reported;  // an empty report file may be a linter's
  read_files(all, seen);
  if (all.is_full()) seen.notes.emplace_back("the test reports are ignored: they hold too many tests");
  if (all.is_full() || !all.reported) return seen;
  if (hooks->open > 0) all.results.unfinished = true;
  for (TestResult& test : all.results.tests) test.step = step;
  if (!only_.empty()) {
    static const RE2 kFile(languages::pattern_of_all(&languages::Ecosystem::test_is_file));
    std::erase_if(all.results.tests, [this](const TestResult& test) {
      return test.outcome == TestOutcome::kPassed && test.suite.empty() && RE2::FullMatch(test.name, kFile) &&
             !lists_test(only_, test);
    });
  }
  seen.tests = std::make_shared<const TestResults>(all.finish());
  const TestResults& results = *seen.tests;
  seen.only_excused = !results.broken && !results.unfinished && hooks->went_on == output_.explained &&
                      std::ranges::all_of(results.tests, [this](const TestResult& test) {
                        return test.outcome != TestOutcome::kFailed || lists_test(excused_, test);
                      });
  if (results.broken || may_run_no_tests(plain_) || contains(called_, "passWithNoTests")) return seen;
  if (results.ran_none() && (by_runner || !results.tests.empty()))
    seen.shortfall = results.tests.empty() ? "it ran no tests" : "it ran no tests: all were skipped";
  if (results.ran_none() && results.tests.empty() && output_.built && !output_.filtered)
    seen.shortfall = kOnlyBuilt;
  if (hooks->open > 0) seen.shortfall = "its test runner was ended before it had run all tests";
  return seen;
}

}  // namespace ez::agents::checks
