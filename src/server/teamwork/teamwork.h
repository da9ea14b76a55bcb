// Teamwork: the parts of this module on the leader, and what tells them of runs and webhooks.
//
// Make it and open() it before the engine starts; start() once the server listens; stop() after Ports::stop
// is cancelled and before the engine stops. It has no thread and no file until a run or a trigger needs one.
#pragma once

#include "engine/change_listener.h"
#include "teamwork/intake/intake.h"
#include "teamwork/notices/notifier.h"
#include "teamwork/public_address.h"
#include "teamwork/publishing/publisher.h"

namespace ez::teamwork {

class Teamwork final : private engine::ChangeListener {
 public:
  Teamwork(Ports ports, queue::EmbeddedBus& bus, NoticeSettings notices);

  [[nodiscard]] Status open();
  // Before the server listens.
  void set_address(PublicAddress address);
  void on_derived_run(std::function<void(RunId, RunId)> told) { ports_.on_derived_run = std::move(told); }
  void start(const std::string& own_url, const std::function<bool(std::string_view url)>& has_previews);
  void stop();
  // On the engine's loop, for what has changed without an event.
  void notify(const core::Run& run) { notifier_.look_at(run); }

  [[nodiscard]] const PublicAddress& address() const { return address_; }
  [[nodiscard]] const Ports& ports() const { return ports_; }
  [[nodiscard]] Publisher& publisher() { return publisher_; }
  [[nodiscard]] Intake& intake() { return intake_; }
  [[nodiscard]] AnswerLinks& links() { return links_; }
  // As Forges::read_webhook().
  [[nodiscard]] Status take_webhook(std::string_view name, const forge::HeaderLookup& header,
                                    std::string_view body);

 private:
  void finished(const Cow<core::Run>& run) override;
  void changed(const core::State& state, std::span<const core::RunEvent> events, std::uint64_t) override;
  [[nodiscard]] bool full() const override { return false; }
  [[nodiscard]] Status flush() override { return {}; }
  void look_at(const core::Run& run);

  Ports ports_;
  const NoticeSettings notices_;
  PublicAddress address_;
  bool live_ = false;  // on the engine's loop only
  AnswerLinks links_;
  Intake intake_;
  Notifier notifier_;
  OutcomeWatch outcomes_;
  Publisher publisher_;
};

}  // namespace ez::teamwork
