// E-mail by SMTP, over libcurl. STARTTLS is used where it is offered, and demanded when there is a password.
#pragma once

#include <string>
#include <vector>

#include "base/cancellation.h"
#include "base/result.h"

namespace ez::http {

struct MailRoute {
  std::string url;  // smtp:// or smtps://
  std::string from;
  std::vector<std::string> to;
  std::string user, password;
  std::int64_t timeout_ms = 10'000;
};

[[nodiscard]] bool is_mail_address(std::string_view text);
[[nodiscard]] std::string mail_message(const MailRoute& route, std::string_view subject,
                                       std::string_view text, std::int64_t now_ms);
// Blocks. Errors: SERVER_UNREACHABLE (worth another try), REQUEST_INVALID (refused for good).
[[nodiscard]] Status send_mail(const MailRoute& route, std::string_view message, const Cancellation& cancel);

}  // namespace ez::http
