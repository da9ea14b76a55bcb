#include "protocol/model_error.h"

#include "base/json.h"

namespace ez::protocol {
namespace {

std::string shown(std::string_view text) {
  std::string out(text.substr(0, 500));
  for (char& c : out) {
    if (static_cast<unsigned char>(c) < 0x20) c = ' ';
  }
  return out;
}

}  // namespace

Error model_error(int status, std::string_view body) {
  const auto parsed = parse_json(body.substr(0, 64 * 1024));
  std::string type;
  std::string text = shown(body);
  if (parsed.ok()) {
    if (const CodeInfo* own = find_code(parsed->string_or("code", "")); own != nullptr)
      return Error(own->code, shown(parsed->string_or("detail", "")), shown(parsed->string_or("hint", "")));
    if (const Value* error = parsed->find("error"); error != nullptr && error->is_map()) {
      type = error->string_or("type", "");
      text = shown(error->string_or("message", text));
    }
  }
  const std::string what =
      (status > 0 ? "the model gateway answered " + std::to_string(status) + ": " : "the model's stream: ") +
      text;
  if (status == 402 || type == "billing_error" || type == "budget_exceeded")
    return Error(Code::BudgetExceeded, what);
  if (status == 401 || status == 403 || type == "authentication_error" || type == "permission_error")
    return Error(Code::ModelKeyRefused, what);
  if (status == 404 || type == "not_found_error") return Error(Code::ModelUnknown, what);
  if (status == 429 || type == "rate_limit_error") return Error(Code::ModelRateLimited, what);
  if (status == 413 || type == "request_too_large" || text.find("prompt is too long") != std::string::npos ||
      text.find("maximum context length") != std::string::npos)
    return Error(Code::ModelContextFull, what);
  if (status >= 500 || type == "api_error" || type == "overloaded_error" || type == "timeout_error")
    return Error(Code::ModelUnavailable, what);
  return Error(Code::ModelRequestRefused, what);
}

bool is_model_closed(const Error& error) {
  return error.code() == Code::ModelKeyRefused &&
         error.message().starts_with("the model gateway answered 403") &&
         error.message().find("MODEL_NOT_ALLOWED") == std::string::npos;
}

}  // namespace ez::protocol
