// A forge's webhook: whether it is authentic, and what it is about. Pure.
//
// A webhook only says where to look. The state itself is always read from the API.
#pragma once

#include <functional>

#include "forge/settings.h"

namespace ez::forge {

// The value of a request header; empty when it is absent.
using HeaderLookup = std::function<std::string_view(std::string_view name)>;

struct WebhookSubject {
  std::string repository;              // its present URL
  std::vector<std::int64_t> requests;  // an event of a merge queue names its pull request too
  std::vector<std::int64_t> issues;
  std::vector<std::string> branches;  // pushed, created or deleted
  std::vector<std::string> commits;   // whose CI has changed
  std::string tracker{};  // instead of all others: a project's URL, without the key if the event has none
  bool is_push = false;
  bool is_about_repository = false;  // a rename, for example: it can concern every pull request
};

[[nodiscard]] bool is_authentic_webhook(ForgeType type, const std::string& secret, const HeaderLookup& header,
                                        std::string_view body, std::int64_t now_ms);
// Errors: JSON_INVALID.
[[nodiscard]] Result<WebhookSubject> webhook_subject(const ForgeSettings& forge, const HeaderLookup& header,
                                                     std::string_view body);
// The pull request for which a forge made this ref, in a merge queue or for a pipeline; else 0.
[[nodiscard]] std::int64_t request_of_ref(std::string_view ref);

}  // namespace ez::forge
