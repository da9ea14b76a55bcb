// What a forge's answer means when it is not a success: a rate limit, a redirect or a refusal. Pure.
#pragma once

#include "http/web.h"

namespace ez::forge {

// How long the forge wants to be left alone; 0: it does not say so.
[[nodiscard]] std::int64_t asked_pause_s(const http::WebAnswer& answer, std::int64_t now_ms);
// The path and query below `api` to which the answer redirects. Empty when it leads anywhere else.
[[nodiscard]] std::string redirect_within(const std::string& api, const http::WebAnswer& answer);
// Whether it is a 4xx that forges are known to give for a short time only.
[[nodiscard]] bool is_temporary_refusal(const http::WebAnswer& answer);
// Jira serves a call with a bad token as it serves a visitor: lists are empty, and tickets are not found.
[[nodiscard]] bool is_anonymous_answer(const http::WebAnswer& answer);
// The first of the GraphQL errors, which Linear sends with the status 200 or 400.
[[nodiscard]] Status linear_status(const std::string& name, const http::WebAnswer& answer);
[[nodiscard]] Error error_of_answer(const std::string& what, const http::WebAnswer& answer);

}  // namespace ez::forge
