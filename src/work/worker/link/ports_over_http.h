// What an attempt asks of its server through the worker API. Each port has its own connections.
#pragma once

#include <memory>

#include "http/client.h"
#include "runners/conversation/inbox.h"
#include "worker/steps/knowledge.h"
#include "workplace/job/attempt_secrets.h"

namespace ez::agents {

[[nodiscard]] Result<std::unique_ptr<SecretPort>> secrets_over_http(http::ClientOptions options);
[[nodiscard]] Result<std::unique_ptr<KnowledgePort>> knowledge_over_http(http::ClientOptions options);
// `attempts`: how many may be at work at once.
[[nodiscard]] Result<std::unique_ptr<ConversationPort>> conversations_over_http(http::ClientOptions options,
                                                                                std::size_t attempts);

}  // namespace ez::agents
