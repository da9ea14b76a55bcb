#include "engine/found_run.h"

#include <future>

namespace ez::engine {

Result<Cow<core::Run>> wait_for_run(Engine& engine, RunId id, std::chrono::seconds patience) {
  const auto found = std::make_shared<std::promise<Result<Cow<core::Run>>>>();
  auto answer = found->get_future();
  engine.find_run(id, [found](Result<Cow<core::Run>> run) { found->set_value(std::move(run)); });
  if (answer.wait_for(patience) != std::future_status::ready)
    return Error(Code::Overloaded, "the engine is busy");
  return answer.get();
}

}  // namespace ez::engine
