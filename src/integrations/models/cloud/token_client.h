// Calls to the token services of clouds. Blocking; one thread at a time. A call takes at most 30 s, and none
// goes to a machine's metadata service. Errors: UNAUTHENTICATED, SERVER_UNREACHABLE.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/value.h"
#include "http/web.h"
#include "models/cloud/credentials.h"
#include "telemetry/recent_secrets.h"

namespace ez::models {

using TokenForm = std::vector<std::pair<std::string_view, std::string>>;

// Fields without a value are left out.
[[nodiscard]] http::WebRequest post_form(std::string url, const TokenForm& form);
[[nodiscard]] Error sign_in_error(const std::string& message, const std::string& hint = "");
// The text of the first element of that name; empty when there is none.
[[nodiscard]] std::string element_text(std::string_view xml, const std::string& name);
// Not empty, and safe in a header.
[[nodiscard]] bool is_header_word(std::string_view text);

class TokenClient {
 public:
  explicit TokenClient(const Cancellation& stop);

  // The body of a successful answer. `what` names the service in errors.
  [[nodiscard]] Result<std::string> send(const std::string& what, http::WebRequest request);
  // An answer of OAuth 2.0 (RFC 6749, section 5.1).
  [[nodiscard]] Result<CloudKey> access_token(const std::string& what, http::WebRequest request);
  // The content of a file with an identity token.
  [[nodiscard]] Result<std::string> token_file(const std::string& path);

  // Keeps a secret out of logs and error messages.
  void hide(const std::string& secret) { secrets_.add(secret); }
  void hide(const CloudKey& key);
  [[nodiscard]] const Cancellation& stop() const { return stop_; }

 private:
  const Cancellation& stop_;
  http::Web web_{"ez", 1};
  Credential token_file_;
  telemetry::RecentSecrets secrets_;
};

}  // namespace ez::models
