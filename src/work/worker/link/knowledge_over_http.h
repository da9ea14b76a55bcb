// agents::KnowledgePort over the worker API of a server.
#pragma once

#include <memory>

#include "http/client.h"
#include "worker/steps/knowledge.h"

namespace ez::agents {

[[nodiscard]] Result<std::unique_ptr<agents::KnowledgePort>> knowledge_over_http(http::ClientOptions options);

}  // namespace ez::agents
