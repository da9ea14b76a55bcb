#include "forge/answers.h"

#include <algorithm>
#include <charconv>

#include "base/ascii.h"
#include "base/foreign_json.h"
#include "forge/connection.h"

namespace ez::forge {
namespace {

// -1: absent.
std::int64_t header_number(const http::WebAnswer& answer, std::string_view name) {
  const std::string_view text = http::find_header(answer.headers, name).value_or("");
  std::int64_t number = -1;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return std::max<std::int64_t>(number, -1);
}

Value first_graphql_error(const http::WebAnswer& answer) {
  if (answer.body.find("\"errors\"") == std::string::npos) return {};
  const auto body = parse_foreign_json(answer.body);
  return !body.ok() || list_at(*body, "errors").empty() ? Value() : list_at(*body, "errors").front();
}

bool is_linear_limit(const Value& error) {
  return text_at(error, "extensions.code") == "RATELIMITED" ||
         text_at(error, "extensions.type") == "ratelimited";
}

}  // namespace

bool is_anonymous_answer(const http::WebAnswer& answer) {
  const std::string_view reason = http::find_header(answer.headers, "x-seraph-loginreason").value_or("");
  return answer.status < 500 && (contains_ignoring_case(reason, "AUTHENTICATED_FAILED") ||
                                 contains_ignoring_case(reason, "AUTHENTICATION_DENIED") ||
                                 http::find_header(answer.headers, "x-ausername") == "anonymous");
}

Status linear_status(const std::string& name, const http::WebAnswer& answer) {
  const Value error = first_graphql_error(answer);
  if (error.is_null()) return {};
  const std::string type = text_at(error, "extensions.type");
  const std::string message = text_at(error, "message");
  const bool passes = answer.status >= 500 || is_linear_limit(error) || type == "internal error" ||
                      type == "network error" || type == "lock timeout";
  const Code code = message.starts_with("Entity not found") ? Code::ForgeNotFound
                    : passes                                ? Code::ForgeUnreachable
                                                            : Code::ForgeRefused;
  return Error(
      code,
      name + ": " +
          std::string(
              member_at(error, "extensions").string_or("userPresentableMessage", message).substr(0, 300)));
}

std::int64_t asked_pause_s(const http::WebAnswer& answer, std::int64_t now_ms) {
  const auto bounded = [](std::int64_t seconds) { return std::clamp<std::int64_t>(seconds, 1, 3'600); };
  if (const auto after = header_number(answer, "retry-after"); after >= 0 && answer.status >= 400)
    return bounded(after);
  // Linear's allowance refills steadily, so there is no need to wait until it is full.
  if (is_linear_limit(first_graphql_error(answer))) {
    const bool of_requests = header_number(answer, "x-ratelimit-requests-remaining") == 0;
    const auto reset_ms =
        header_number(answer, of_requests ? "x-ratelimit-requests-reset" : "x-ratelimit-complexity-reset");
    return reset_ms < 0 ? 60 : std::clamp<std::int64_t>((reset_ms - now_ms) / 1000 + 1, 1, 60);
  }
  // GitHub's GraphQL API has an hourly limit of its own, which does not stop REST calls.
  if (answer.status == 200 && http::find_header(answer.headers, "x-ratelimit-resource") == "graphql")
    return 0;
  for (const std::string prefix : {"x-ratelimit-", "ratelimit-"}) {
    if (header_number(answer, prefix + "remaining") == 0)
      return bounded(header_number(answer, prefix + "reset") - now_ms / 1000);
  }
  const bool secondary = answer.status == 403 && (contains_ignoring_case(answer.body, "rate limit") ||
                                                  contains_ignoring_case(answer.body, "abuse detection"));
  return secondary || answer.status == 429 ? 60 : 0;
}

Error error_of_answer(const std::string& what, const http::WebAnswer& answer) {
  std::string message = what + " is answered with " + std::to_string(answer.status);
  if (answer.status >= 500 || answer.status == 408) return Error(Code::ForgeUnreachable, message);
  if (answer.status == 404 || answer.status == 410)
    return Error(Code::ForgeNotFound, message + ": it does not exist, or the token has no right to it");
  if (answer.status < 400)
    return Error(Code::ForgeRefused,
                 message + ": ez follows redirects only within the forge's API, and at most three");
  const auto body = parse_foreign_json(answer.body);
  for (const std::string_view key : {"message", "error", "errorMessages", "errors"}) {
    const std::string said = body.ok() && body->find(key) != nullptr ? to_json(*body->find(key)) : "";
    if (!strip(said, "[]{}").empty()) message += ": " + said.substr(0, 300);
  }
  const auto needed = http::find_header(answer.headers, "x-accepted-github-permissions");
  if (needed && answer.status == 403) message += "; the token needs " + std::string(needed->substr(0, 100));
  return Error(Code::ForgeRefused, message);
}

std::string redirect_within(const std::string& api, const http::WebAnswer& answer) {
  if (answer.status != 301 && answer.status != 302 && answer.status != 307 && answer.status != 308) return "";
  std::string location(http::find_header(answer.headers, "location").value_or(""));
  if (location.starts_with('/') && !location.starts_with("//"))
    location.insert(0, api.substr(0, api.find('/', api.find("://") + 3)));
  const bool climbs = location.find("/..") != location.npos || contains_ignoring_case(location, "%2e");
  return location.starts_with(api + "/") && !climbs ? location.substr(api.size()) : "";
}

bool is_temporary_refusal(const http::WebAnswer& answer) {
  const auto says = [&](std::string_view words) { return contains_ignoring_case(answer.body, words); };
  switch (answer.status) {
    case 400:  // GitLab learns of a push in the background
      return says("source_branch") && says("does not exist");
    case 409:  // GitLab, when two updates meet
      return says("in progress") || says("resource lock");
    case 422:  // GitHub
      return says("submitted too quickly") || says("no commit found for sha");
    default:
      return false;
  }
}

}  // namespace ez::forge
