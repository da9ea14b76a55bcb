#include "base/ascii.h"
#include "base/value_members.h"
#include "models/cassette/codec.h"

namespace ez::models {
namespace {

// What follows the task and its data in a prompt.
constexpr std::string_view kEarlierHeading = "\n\n## Place\n\n";
constexpr std::string_view kCurrentHeading = "\n\n## Workspace\n\n";
constexpr std::string_view kRewordedParts[] = {"\n\n## Before you\n\n", "\n\n## Earlier attempt\n\n",
                                               "\n\nBegin your final summary with",
                                               "\n\nThe check fails before your change"};

// The depth of a canonical request is bounded.
std::optional<std::string_view> text_before(const Value& value, std::string_view heading) {
  if (value.is_string()) {
    const std::string_view text = value.as_string();
    if (const std::size_t at = text.rfind(heading); at != text.npos) return text.substr(0, at);
  } else if (value.is_list()) {
    for (const Value& each : value.as_list()) {
      if (const auto found = text_before(each, heading)) return found;
    }
  } else if (value.is_map()) {
    for (const auto& member : value.as_map()) {
      if (const auto found = text_before(member.second, heading)) return found;
    }
  }
  return std::nullopt;
}

}  // namespace

std::string turn_key(std::string_view path, const Value& body, PromptWording wording) {
  for (const std::string_view name : {"messages", "input", "contents"}) {
    auto task = text_before(member_at(body, name),
                            wording == PromptWording::kEarlier ? kEarlierHeading : kCurrentHeading);
    if (!task) continue;
    for (const std::string_view part : kRewordedParts) task = task->substr(0, task->find(part));
    const std::int64_t turn = std::ssize(list_at(body, name));
    return request_hash("turn", path,
                        Value::List{member_at(body, "model"), member_at(body, "stream"), strip(*task), turn});
  }
  return "";
}

}  // namespace ez::models
