#include "teamwork/notices/notifier.h"

#include <algorithm>

#include "core/outage.h"
#include "engine/engine.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "teamwork/notices/ticket_progress.h"
#include "teamwork/setup/trackers.h"
#include "telemetry/log.h"

namespace ez::teamwork {
namespace {

constexpr std::int64_t kNoticeDayMs = 24 * 3'600'000;
constexpr std::size_t kMaxUntoldRuns = 10'000;  // of a channel
constexpr std::size_t kMaxNoticesAtOnce = 10;   // of a run; the next follow as these are decided

}  // namespace

Notifier::Notifier(const Ports& ports, const NoticeSettings& settings, const AnswerLinks& links,
                   const Intake& intake)
    : ports_(ports), settings_(settings), links_(links), intake_(intake) {
  tickets_.name = "(ticket)";
  tickets_.on.assign(std::begin(kTicketStages), std::end(kTicketStages));
  lines_.emplace_back().settings = &tickets_;
  for (const ChannelSettings& channel : settings.channels) {
    lines_.emplace_back().settings = &channel;
    lines_.back().channel = make_channel(ports, channel);
  }
}

void Notifier::start() {
  for (Line& line : lines_) line.jobs.start();
}

void Notifier::stop() {
  for (Line& line : lines_) line.jobs.stop();
}

bool Notifier::concerns(const ChannelSettings& channel, const core::Run& run) const {
  if (&channel == &tickets_ && orchestration::ticket_key(run.get_labels()).empty()) return false;
  if (channel.type == "issue" &&
      orchestration::find_label(run.get_labels(), orchestration::kIssueLabel) == nullptr)
    return false;
  if (core::is_terminal(run.state)) {
    const bool wanted = &channel == &tickets_ ||
                        std::ranges::count(channel.on, core::to_text(run.state)) > 0 ||
                        !stop_reason(run).empty();
    if (!wanted && run.definition().publish.is_null()) return false;
    if (run.finished_ms < std::max(settings_.written_ms, system_clock().now_ms() - kNoticeDayMs))
      return false;
    if (orchestration::find_label(run.get_labels(), orchestration::kOriginLabel) != nullptr) return false;
  }
  return forge::matches_any(channel.namespaces, run.workflow->namespace_name) &&
         forge::matches_any(channel.workflows, run.definition().name);
}

void Notifier::look_at(const core::Run& run) {
  if (run.definition().job.is_preview()) return;
  for (Line& line : lines_) {
    if (!concerns(*line.settings, run) || line.jobs.wake(to_text(run.id))) continue;
    if (line.jobs.size() >= kMaxUntoldRuns) {
      EZ_LOG(kWarning, "notices", "too much waits", {"channel", line.settings->name},
             {"run", to_text(run.id)});
      continue;
    }
    line.jobs.add(to_text(run.id), [this, &line, id = run.id, backoff = Backoff()]() mutable -> Jobs::Pause {
      if (const Jobs::Pause left = backoff.left()) return left;
      const Status told = tell(line, id);
      if (told.ok() || told.error().code() == Code::RunNotFound || ports_.stop.cancelled()) return {};
      if (backoff.failures() == 0)
        EZ_LOG(kWarning, "notices", "will try again", {"channel", line.settings->name},
               {"problem", told.error().message()});
      return backoff.failed();
    });
  }
}

Status Notifier::send(const Line& line, const core::Run& run, const Notice& notice) const {
  const ChannelSettings& channel = *line.settings;
  if (&channel == &tickets_) return take_ticket_step(ports_, intake_, run, notice);
  Value facts = notice_facts(ports_, run, notice);
  const bool answers = !channel.answer_as.empty() && !notice.task.empty();
  facts.set("link", answers ? links_.make(channel, run.id, notice) : ports_.link_to(run));
  return line.channel->send(run, notice, settings_.templates.at(notice.kind), facts);
}

Status Notifier::tell(Line& line, RunId id) {
  const ChannelSettings& channel = *line.settings;
  EZ_ASSIGN(const Cow<core::Run> logged, ports_.find_run(id));
  const Cow<core::Run> run = core::with_full_disk(logged, ports_.engine.counters().kernel.disk_full_since_ms);
  if (!concerns(channel, *run)) return {};
  std::size_t count = 0;
  for (const Notice& notice : &channel == &tickets_ ? ticket_steps(*run) : notices_of(*run)) {
    if (std::ranges::count(channel.on, notice.kind) == 0 || !forge::matches_any(channel.owners, notice.owner))
      continue;
    if (++count > kMaxNoticesAtOnce) break;
    const std::string key = channel.name + " " + notice.key;
    // The record of what was told may be on the disk that is full.
    const Result<bool> known = was_told(key);
    if (!known.ok() && notice.kind != "outage") return known.error();
    if (known.ok() && *known) continue;
    if (const Status sent = send(line, *run, notice); !sent.ok()) {
      if (sent.error().retry()) return sent;
      EZ_LOG(kError, "notices", "a notice is refused", {"channel", channel.name}, {"run", to_text(id)},
             {"problem", sent.error().message()});
    } else if (known.ok() && note_told(key).ok()) {
      continue;
    }
    const std::lock_guard lock(mutex_);
    if (unrecorded_.size() >= kMaxUntoldRuns) unrecorded_.clear();
    unrecorded_.insert(key);
  }
  return {};
}

Result<bool> Notifier::was_told(const std::string& key) {
  const std::lock_guard lock(mutex_);
  if (unrecorded_.contains(key)) return true;
  if (!told_) {
    EZ_ASSIGN(auto opened, storage::Database::open(ports_.data + "/notices.db",
                                                   storage::Database::Mode::kReadWrite, Code::IoFailed));
    EZ_TRY(opened->ensure_schema(1, "CREATE TABLE told(key TEXT NOT NULL UNIQUE)"));
    told_ = std::move(opened);
  }
  EZ_ASSIGN(storage::Statement find, told_->prepare("SELECT 1 FROM told WHERE key = ?"));
  return find.bind(1, key).step();
}

Status Notifier::note_told(const std::string& key) {
  const std::lock_guard lock(mutex_);
  EZ_ASSIGN(storage::Transaction transaction, storage::Transaction::begin(*told_));
  EZ_ASSIGN(storage::Statement insert, told_->prepare("INSERT INTO told VALUES(?)"));
  EZ_TRY(insert.bind(1, key).run());
  EZ_TRY(told_->execute("DELETE FROM told WHERE rowid <= last_insert_rowid() - 20000"));
  return transaction.commit();
}

}  // namespace ez::teamwork
