#include "security/jose/compact.h"

#include <algorithm>

#include "base/base64.h"
#include "base/json.h"
#include "security/crypto/primitives.h"

namespace ez::security {
namespace {

constexpr std::size_t kMaxCompactBytes = 64 * 1024 * 1024;
constexpr JsonLimits kJoseHeaderLimits{32 * 1024, 8, 256};

}  // namespace

Result<CompactMessage> split_compact(std::string_view text, std::size_t parts, Code refusal) {
  if (text.size() > kMaxCompactBytes) return Error(refusal, "the message is larger than 64 MiB");
  if (static_cast<std::size_t>(std::count(text.begin(), text.end(), '.')) != parts - 1)
    return Error(refusal, "the message does not have " + std::to_string(parts) + " parts");
  CompactMessage message;
  while (message.parts.size() < parts) {
    const std::string_view part = text.substr(0, text.find('.'));
    auto bytes = from_base64url(part);
    if (!bytes) return Error(refusal, "a part of the message is not base64url");
    message.parts.push_back(std::move(*bytes));
    text.remove_prefix(std::min(text.size(), part.size() + 1));
  }
  auto header = parse_json(message.parts[0], kJoseHeaderLimits);
  if (!header.ok() || !header->is_map()) return Error(refusal, "the header of the message is no JSON object");
  for (const char* name : {"jwk", "jku", "x5u", "crit", "b64", "zip"}) {
    if (header->find(name) != nullptr)
      return Error(refusal, std::string("a header with \"") + name + "\" is refused");
  }
  if (const Value* id = header->find("kid"); id != nullptr && !id->is_string())
    return Error(refusal, "\"kid\" of the header is no text");
  message.header = std::move(*header);
  return message;
}

Result<std::vector<std::size_t>> candidate_keys(const Value& header, std::span<const Jwk> keys,
                                                std::string_view use) {
  const auto allows = [](std::string_view bound, std::string_view wanted) {
    return bound.empty() || bound == wanted;
  };
  const std::string_view id = header.string_or("kid", "");
  std::vector<std::size_t> found;
  bool known = false;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!id.empty() && !allows(keys[i].id, id)) continue;
    known = true;
    if (allows(keys[i].use, use) && allows(keys[i].algorithm, header.string_or("alg", "")))
      found.push_back(i);
  }
  if (!known) return Error(Code::KeyUnknown, "the message names a key that is not known here");
  return found;
}

}  // namespace ez::security
