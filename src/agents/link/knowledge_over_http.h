// agents::KnowledgePort over the worker API of a server.
#pragma once

#include <memory>

#include "agents/knowledge/attempt_knowledge.h"
#include "http/client.h"

namespace ez::agents {

[[nodiscard]] Result<std::unique_ptr<agents::KnowledgePort>> knowledge_over_http(http::ClientOptions options);

}  // namespace ez::agents
