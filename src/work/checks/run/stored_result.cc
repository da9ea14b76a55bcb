#include "checks/run/stored_result.h"

#include <algorithm>
#include <cstring>

#include "base/name_list.h"
#include "checks/run/result_store.h"

namespace ez::agents::checks {
namespace {

// Writes or reads, so that each member is named once.
struct ResultCodec {
  bool reads = false;
  std::string_view in = {};
  std::string out = {};
  bool is_short = false;

  void operator()(auto&... members) { (pass(members), ...); }

  void pass_bytes(void* data, std::size_t size) {
    if (!reads) {
      out.append(static_cast<const char*>(data), size);
    } else if (size > in.size()) {
      is_short = true;
    } else if (size > 0) {
      std::memcpy(data, in.data(), size);
      in.remove_prefix(size);
    }
  }
  std::size_t pass_size(std::size_t size) {
    pass(size);
    is_short = is_short || (reads && size > in.size());
    return is_short ? 0 : size;
  }
  template <typename T>
  requires std::is_integral_v<T> || std::is_enum_v<T> || std::same_as<T, std::chrono::milliseconds>
  void pass(T& number) { pass_bytes(&number, sizeof number); }
  void pass(std::string& text) {
    text.resize(pass_size(text.size()));
    pass_bytes(text.data(), text.size());
  }
  template <typename T>
  void pass(std::vector<T>& list) {
    list.resize(pass_size(list.size()));
    for (T& element : list) pass(element);
  }
  template <typename T>
  void pass(std::optional<T>& value) {
    if (pass_size(value ? 1 : 0) > 0) pass(value ? *value : value.emplace());
  }
  void pass(std::pair<std::string, std::string>& pair) { (*this)(pair.first, pair.second); }
  void pass(std::map<std::string, std::string>& map) {
    std::vector<std::pair<std::string, std::string>> pairs(map.begin(), map.end());
    pass(pairs);
    map.insert(pairs.begin(), pairs.end());
  }
  void pass(std::vector<MutationReport>& reports) {
    reports.resize(pass_size(reports.size()), MutationReport{"", std::string()});
    for (auto& [name, report] : reports) {
      std::optional<Code> code = report.ok() ? std::nullopt : std::optional(report.error().code());
      std::string text = report.ok() ? *report : report.error().message();
      (*this)(name, code, text);
      report = code ? Result<std::string>(Error(*code, text)) : Result<std::string>(text);
    }
  }
  void pass(TestResult& it) {
    (*this)(it.suite, it.name, it.outcome, it.message, it.failure, it.kind, it.step);
  }
  void pass(std::shared_ptr<const TestResults>& shared) {
    if (pass_size(shared ? 1 : 0) == 0) return;
    TestResults it = shared ? *shared : TestResults();
    (*this)(it.tests, it.broken, it.unfinished, it.partial, it.bytes);
    shared = std::make_shared<const TestResults>(std::move(it));
  }
  void pass(CheckRun& it) {
    (*this)(it.process.exit_code, it.process.signal, it.process.duration, it.failed_with, it.text,
            it.output_sha256, it.environment, it.coverage, it.mutation_reports, it.clean, it.tests,
            it.report_notes, it.excused, it.shortfall, it.refused, it.hides_failure, it.first_failure,
            it.named_bytes, it.suites, it.step, it.name, it.script);
  }
  void pass(ResultOrigin& it) {
    (*this)(it.name, it.run, it.attempt, it.task, it.watched, it.shown, it.time_ms);
  }
  void pass(StoredResult& it) {
    (*this)(it.run, it.rewrites, it.origin, it.seen_by, it.scope, it.why_narrow, it.left_artifacts,
            it.is_unsteady);
  }
};

ResultScope scope_between(const ResultOrigin& one, const ResultOrigin& other) {
  if (one.run != other.run) return ResultScope::kMachine;
  return one.name == other.name ? ResultScope::kTask : ResultScope::kRun;
}

}  // namespace

void StoredResult::narrow(ResultScope to, std::string why) {
  if (to >= scope) return;
  scope = to;
  why_narrow = std::move(why);
}

std::string why_not_reused(const StoredResult& stored, const ResultRequest& request) {
  const ResultOrigin &then = stored.origin, &now = request.origin;
  const CheckRun& run = stored.run;
  const bool is_own = std::ranges::count(stored.seen_by, now.attempt_id()) > 0;
  const ResultScope needed =
      std::min(scope_between(then, now), is_own ? ResultScope::kRun : ResultScope::kMachine);
  if (needed > stored.scope) return stored.why_narrow;
  if (request.reuse == Reuse::kNever || needed > request.scope) return "this task needs a run of its own";
  if (std::chrono::milliseconds(std::abs(now.time_ms - then.time_ms)) > kResultAge) return "it has expired";
  if (request.needs_clean && !run.clean) return "it had no clean checkout";
  // A failure stays one.
  if (run.passed() && request.timeout.count() > 0 && run.process.duration > request.timeout)
    return "it took longer than is allowed now";
  if (!now.watched.empty() && now.watched != then.watched) return "it did not measure these lines";
  if (stored.is_unsteady && (request.judges_work || needed == ResultScope::kMachine))
    return "its outcome on this tree has varied";
  if (request.judges_work && stored.left_artifacts) return "it leaves artifacts";
  if (request.judges_work && needed == ResultScope::kMachine && (!now.shown || now.shown != then.shown))
    return "the files of --show may have changed";
  if (!is_own && now.attempt > 1 && (request.judges_work || request.reuse == Reuse::kAny))
    return "a retry is judged anew";
  if (request.reuse == Reuse::kPassed) return run.passed() ? "" : "it failed";
  return is_own || (run.passed() && run.failures().empty()) ? "" : std::string(kUnrepeatedFailure);
}

std::string result_difference(const StoredResult& then, const StoredResult& now) {
  std::set<std::string> ids;
  for (const auto& [one, other] : {std::pair(&then.run, &now.run), std::pair(&now.run, &then.run)}) {
    if (!one->tests) continue;
    for (const TestResult& test : one->tests->tests) {
      const TestResult* same = other->tests ? other->tests->find(test) : nullptr;
      if (same == nullptr || same->outcome != test.outcome) ids.insert(test.id());
    }
  }
  if (!ids.empty()) return "these tests differ: " + name_list({ids.begin(), ids.end()});
  if (then.run.process.exit_code != now.run.process.exit_code) {
    return "its status was " + std::to_string(then.run.process.exit_code) + ", and is now " +
           std::to_string(now.run.process.exit_code);
  }
  if (then.run.passed() != now.run.passed()) return now.run.passed() ? "it passes now" : "it fails now";
  return then.rewrites == now.rewrites ? "" : "it rewrites files differently";
}

std::string encode_result(StoredResult result) {
  ResultCodec codec;
  codec(result);
  return std::move(codec.out);
}

std::optional<StoredResult> decode_result(std::string_view bytes) {
  ResultCodec codec{true, bytes};
  StoredResult result;
  codec(result);
  if (codec.is_short || !codec.in.empty()) return std::nullopt;
  return result;
}

}  // namespace ez::agents::checks
