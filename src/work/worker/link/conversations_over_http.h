// A worker's side of POST /v1/work/conversation.
#pragma once

#include <memory>

#include "http/client.h"
#include "runners/conversation/inbox.h"

namespace ez::agents {

// `attempts`: how many may be at work at once.
[[nodiscard]] Result<std::unique_ptr<agents::ConversationPort>> conversations_over_http(
    http::ClientOptions options, std::size_t attempts);

}  // namespace ez::agents
