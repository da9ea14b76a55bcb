// E-mail by SMTP, over libcurl. STARTTLS is used where it is offered, and demanded when there is a password.
#pragma once

#include "base/cancellation.h"
#include "observability/config.h"

namespace ez::observability {

[[nodiscard]] std::string mail_message(const Backend& backend, std::string_view subject,
                                       std::string_view text, std::int64_t now_ms);
// Blocks. Errors: SERVER_UNREACHABLE (worth another try), REQUEST_INVALID (refused for good).
[[nodiscard]] Status send_mail(const Backend& backend, std::string_view message, const Cancellation& cancel);

}  // namespace ez::observability
