// A Loop again from its transcript: it is told what it was told before, and no model or tool is called.
#pragma once

#include <memory>

#include "runners/llm/loop.h"

namespace ez::agents {

struct ReplayedLoop {
  std::unique_ptr<Loop> loop;       // null: there is no transcript, or it does not fit these settings
  std::vector<ToolAnswer> answers;  // to the first of its calls()
  std::int64_t attempt = 0;         // that it was last at work in
};

[[nodiscard]] ReplayedLoop replay_loop(const std::string& transcript, const LoopSettings& settings,
                                       const Value& tools);

// The line of a transcript for it.
[[nodiscard]] Value reply_line(const ModelReply& reply);

}  // namespace ez::agents
