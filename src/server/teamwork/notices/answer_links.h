// Links with which one wait can be answered without signing in. A link is signed, names its channel and that
// very wait, and ends with it or after a week. It may do what the channel's roles may. Thread-safe.
#pragma once

#include "teamwork/notices/notice.h"
#include "teamwork/notices/settings.h"

namespace ez::teamwork {

struct AnswerLink {
  const ChannelSettings* channel = nullptr;
  RunId run;
  std::string notice;   // its key
  std::string address;  // of whoever came with it
};

// approve, reject, retry, answer: those that fit the kind of notice.
[[nodiscard]] std::vector<std::string> answers_to(std::string_view kind);

class AnswerLinks {
 public:
  // Both outlive it.
  AnswerLinks(const Ports& ports, const NoticeSettings& settings) : ports_(ports), settings_(settings) {}
  // Makes the key, where a channel wants links. Errors: INVALID_ARGUMENT (a role), IO_FAILED.
  [[nodiscard]] Status open();

  [[nodiscard]] std::string make(const ChannelSettings& channel, RunId run, const Notice& notice) const;
  // Does not wait. Errors: UNAUTHENTICATED.
  [[nodiscard]] Result<AnswerLink> read(std::string_view token, const std::string& address) const;
  // These block. Errors: WRONG_STATE (the wait is over), PERMISSION_DENIED, REQUEST_INVALID.
  [[nodiscard]] Result<Value> facts(const AnswerLink& link) const;
  [[nodiscard]] Status answer(const AnswerLink& link, const std::string& action, const std::string& text);

 private:
  [[nodiscard]] std::string signature(std::string_view claims) const;
  [[nodiscard]] Status permit(const AnswerLink& link, const core::Run& run, security::Permission permission,
                              std::string_view role) const;

  const Ports& ports_;
  const NoticeSettings& settings_;
  std::string key_;
  std::mutex answering_;  // a second click must not reach the task's next wait
};

}  // namespace ez::teamwork
