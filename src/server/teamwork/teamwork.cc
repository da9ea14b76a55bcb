#include "teamwork/teamwork.h"

#include "engine/engine.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"

namespace ez::teamwork {

Teamwork::Teamwork(Ports ports, queue::EmbeddedBus& bus, NoticeSettings notices)
    : ports_(std::move(ports)),
      notices_(std::move(notices)),
      links_(ports_, notices_),
      intake_(ports_, bus),
      notifier_(ports_, notices_, links_, intake_),
      outcomes_(ports_),
      publisher_(ports_, outcomes_) {}

Status Teamwork::open() {
  ports_.engine.tell(this);
  return links_.open();
}

void Teamwork::set_address(PublicAddress address) {
  address_ = std::move(address);
  if (address_.url.empty()) address_.url = notices_.url;
}

void Teamwork::start(const std::string& own_url,
                     const std::function<bool(std::string_view url)>& has_previews) {
  ports_.url = address_.of_server(own_url);
  ports_.has_previews = has_previews(ports_.url);
  ports_.engine.read([this](const core::State& state) {
    state.each_run([this](const Cow<core::Run>& run) {
      look_at(*run);
      return true;
    });
    for (const auto& [key, pull] : state.experience.pulls) {
      if (const RunId run{pull->run()}; pull->state() == "open" && !state.share_run(run))
        publisher_.look_at(run, true);
    }
    if (!state.experience.pulls.empty()) outcomes_.wake();
    live_ = true;
  });
  notifier_.start();
  outcomes_.start();
  publisher_.start();
  intake_.start();
}

void Teamwork::stop() {
  intake_.stop();
  publisher_.stop();
  outcomes_.stop();
  notifier_.stop();
}

Status Teamwork::take_webhook(std::string_view name, const forge::HeaderLookup& header,
                              std::string_view body) {
  EZ_ASSIGN(const forge::WebhookSubject subject, ports_.forges.read_webhook(name, header, body));
  if (!subject.tracker.empty()) {
    intake_.tracker_changed(subject.tracker);
    return {};
  }
  publisher_.take_webhook(subject);
  outcomes_.take_webhook(subject);
  const bool concerns_all = !subject.issues.empty() || subject.is_push || subject.is_about_repository;
  if (concerns_all || !subject.requests.empty())
    intake_.repository_changed(subject.repository, !concerns_all);
  return {};
}

void Teamwork::finished(const Cow<core::Run>& run) {
  publisher_.finished(*run);
  intake_.finished(*run);
  if (run->definition().name != orchestration::kCheckWorkflow) notifier_.look_at(*run);
}

void Teamwork::changed(const core::State& state, std::span<const core::RunEvent> events, std::uint64_t) {
  if (!live_) return;
  RunId last;
  for (const core::RunEvent& event : events) {
    if (event.run == std::exchange(last, event.run)) continue;
    if (const core::Run* run = state.find_run(event.run)) look_at(*run);
  }
}

void Teamwork::look_at(const core::Run& run) {
  intake_.look_at(run);
  using enum core::TaskState;
  const auto has = [&](core::TaskState state) { return run.counts[static_cast<std::size_t>(state)] != 0; };
  const bool publishes = (has(kSignal) || has(kPaused)) && !run.definition().publish.is_null();
  if (publishes || (has(kConflict) && !run.definition().publish.is_null()))
    publisher_.look_at(run.id, !live_);
  if (publishes || run.outages || run.budget_paused || has(kApproval) || has(kConflict) || has(kPaused) ||
      has(kQuestion) || !orchestration::ticket_key(run.get_labels()).empty())
    notifier_.look_at(run);
}

}  // namespace ez::teamwork
