// How a receiver of the type email is reached.
#pragma once

#include "http/mail.h"
#include "observability/config.h"

namespace ez::observability {

[[nodiscard]] inline http::MailRoute mail_route(const Backend& backend) {
  return {backend.url.value(),      backend.from,      backend.to, backend.user,
          backend.password.value(), backend.timeout_ms};
}

}  // namespace ez::observability
