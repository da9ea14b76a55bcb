#include "teamwork/ports.h"

#include "base/future.h"
#include "base/json.h"
#include "engine/engine.h"

namespace ez::teamwork {

Result<Cow<core::Run>> Ports::find_run(RunId id) const {
  return future_of<Cow<core::Run>>([&](auto found) { engine.find_run(id, std::move(found)); }).get();
}

Status Ports::propose(core::pb::Command command) const {
  const auto ask = [&](auto done) { engine.propose(std::move(command), std::move(done)); };
  EZ_ASSIGN(const core::Reply reply, future_of<core::Reply>(ask).get());
  return reply.error ? Status(*reply.error) : Status();
}

std::string Ports::link_to(const core::Run& run) const { return url + "/runs/" + to_text(run.id); }

std::vector<std::string> texts_at(const Value& value, std::string_view path) {
  std::vector<std::string> out;
  for (const Value& item : list_at(value, path)) out.push_back(text_at(item, ""));
  return out;
}

Value task_output(const core::Run& run, std::string_view task) {
  const std::uint32_t index = run.find(task);
  if (index == UINT32_MAX) return {};
  const auto output = parse_json(run.tasks[index].get().output);
  return output.ok() ? *output : Value();
}

agents::RunRepository repository_of(const core::Run& run) {
  const std::string& start = run.start_commit.empty() ? run.base : run.start_commit;
  return {run.workflow->namespace_name,
          run.repository,
          {to_text(run.id), run.branch, run.head, start, run.created_ms}};
}

}  // namespace ez::teamwork
