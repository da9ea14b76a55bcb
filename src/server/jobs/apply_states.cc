#include "jobs/apply_states.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <set>

#include "base/clock.h"
#include "base/ids.h"
#include "base/json.h"
#include "base/value_members.h"
#include "jobs/apply_report.h"
#include "sandbox/files.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxApplyStates = 2'000;
constexpr std::size_t kMaxApplyStateBytes = 1 << 20;
constexpr std::size_t kMaxWatchedFiles = 20;

std::string apply_state_path(const std::string& data, const std::string& run) {
  return data + "/applies/" + to_text(parse_run_id(run).value_or(RunId()));
}

Value stored_apply_state(const std::string& data, const std::string& run) {
  const Result<std::string> text = agents::read_file(apply_state_path(data, run), kMaxApplyStateBytes);
  return text.ok() ? parsed_or_null(*text) : Value();
}

// {repository, ref, paths}: the files in which an apply would drop lines. Gives their versions now.
std::string versions_of_files(const Value& files) {
  const auto git = agents::Git::open(std::string(files.string_or("repository", "")));
  if (!git.ok()) return "";
  agents::GitCall call;
  call.arguments = {"ls-tree", std::string(files.string_or("ref", "")), "--"};
  for (const std::string& path : texts_at(files, "paths")) call.arguments.push_back(":(literal)" + path);
  const Result<std::string> listed = git->text(call);
  return listed.ok() ? *listed : "";
}

Value files_with_dropped_lines(const Applying& applying, const Applied& answer) {
  if (answer.dropped.empty()) return {};
  std::set<std::string> paths;
  for (const DroppedLine& line : answer.dropped) {
    if (paths.size() < kMaxWatchedFiles) paths.insert(line.path);
  }
  Value files = Value::Map{{"repository", applying.repository},
                           {"ref", applying.ref},
                           {"paths", Value::List(paths.begin(), paths.end())}};
  files.set("versions", versions_of_files(files));
  return files;
}

void remove_oldest_apply_states(const std::string& data) {
  std::set<RunId> runs;
  for (const std::string& name : agents::list_files(data + "/applies", 2 * kMaxApplyStates).files) {
    if (const auto run = parse_run_id(name)) runs.insert(*run);
  }
  for (; runs.size() > kMaxApplyStates; runs.erase(runs.begin()))
    ::unlink(apply_state_path(data, to_text(*runs.begin())).c_str());
}

}  // namespace

void keep_apply_states(const std::string& data, const ApplyProgress& progress,
                       std::vector<std::size_t>& kept) {
  if (!agents::make_folders(data + "/applies").ok()) return;
  for (std::size_t i = 0; i < progress.jobs.size(); ++i) {
    if (std::ranges::count(kept, i) > 0) continue;
    const JobToApply& job = progress.jobs[i];
    const bool is_done = job.stage == JobToApply::Stage::kDone;
    if (is_done) kept.push_back(i);
    const bool was_present = is_done && progress.landing.answers[i].fate == Applied::Fate::kPresent;
    const Value stored = Value::Map{
        {"state", apply_state(progress, i, system_clock().now_ms())},
        {"runs", Value::List(job.shown_at.begin(), job.shown_at.end())},
        {"files", files_with_dropped_lines(progress.landing.applying, progress.landing.answers[i])},
        {"pid", is_done ? 0 : ::getpid()}};
    const Status& refusal = progress.landing.answers[i].refusal;
    for (const std::string& run : job.shown_at) {
      // An interruption says nothing about the job.
      if (is_done && !refusal.ok() && refusal.error().message().starts_with("interrupted"))
        ::unlink(apply_state_path(data, run).c_str());
      else if (!was_present || read_apply_state(data, run).string_or("phase", "") != "applied")
        (void)agents::write_file(apply_state_path(data, run), to_json(stored), 0600);
    }
  }
  if (progress.next == ApplyProgress::Next::kDone) remove_oldest_apply_states(data);
}

Value read_apply_state(const std::string& data, const std::string& run) {
  const Value stored = stored_apply_state(data, run);
  if (const Value& files = member_at(stored, "files");
      files.is_map() && versions_of_files(files) != files.string_or("versions", ""))
    return {};
  const auto driver = static_cast<pid_t>(stored.int_or("pid", 0));
  return driver > 0 && ::kill(driver, 0) != 0 ? Value() : member_at(stored, "state");
}

void forget_apply_state(const std::string& data, const std::string& run) {
  for (const std::string& shown : texts_at(stored_apply_state(data, run), "runs"))
    ::unlink(apply_state_path(data, shown).c_str());
}

}  // namespace ez::jobs
