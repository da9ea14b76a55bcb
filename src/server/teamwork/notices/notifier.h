// Notifier: tells each channel what notices_of() a run has for it, at least once.
//
// Nothing is queued: what to tell is read from the run, and notices.db holds the keys of what was told. So a
// wait that ends while a channel is down is not told late. Each channel has a thread of its own. Thread-safe.
#pragma once

#include <list>
#include <set>

#include "storage/sqlite.h"
#include "teamwork/jobs.h"
#include "teamwork/notices/answer_links.h"
#include "teamwork/notices/channel.h"

namespace ez::teamwork {

class Intake;

class Notifier {
 public:
  // All outlive it.
  Notifier(const Ports& ports, const NoticeSettings& settings, const AnswerLinks& links,
           const Intake& intake);
  void start();
  void stop();
  // Does not wait.
  void look_at(const core::Run& run);

 private:
  struct Line {
    const ChannelSettings* settings = nullptr;
    std::unique_ptr<Channel> channel;
    Jobs jobs{1};
  };

  [[nodiscard]] bool concerns(const ChannelSettings& channel, const core::Run& run) const;
  [[nodiscard]] Status send(const Line& line, const core::Run& run, const Notice& notice) const;
  [[nodiscard]] Status tell(Line& line, RunId id);
  [[nodiscard]] Result<bool> was_told(const std::string& key);
  [[nodiscard]] Status note_told(const std::string& key);

  const Ports& ports_;
  const NoticeSettings& settings_;
  const AnswerLinks& links_;
  const Intake& intake_;
  ChannelSettings tickets_;  // of the line that moves tickets, which has no Channel
  std::mutex mutex_;
  std::unique_ptr<storage::Database> told_;  // made by the first notice
  std::set<std::string> unrecorded_;         // tried again by the next start, when the settings may be others
  std::list<Line> lines_;
};

}  // namespace ez::teamwork
