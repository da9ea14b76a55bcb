// The session of an attempt that did not succeed travels as an artifact (docs/formats/session.md).
#pragma once

#include <string_view>

namespace ez::protocol {

inline constexpr std::string_view kSessionArtifact = "ez-session.jsonl";

}  // namespace ez::protocol
