#include "protocol/repository_calls.h"

#include "protocol/json_reader.h"
#include "protocol/json_writer.h"
#include "protocol/limits.h"

namespace ez::protocol {

template <typename Io, Is<RepositoryState> State>
void describe(Io& io, State& state) {
  io.text("path", state.path);
  io.text("place", state.place);
  io.object_name("base", state.base);
  io.text("run_branch", state.run_branch);
  io.object_name("run_head", state.run_head);
  io.object_name("tip", state.tip);
  io.text("branch", state.branch);
  io.object_name("merge_commit", state.merge_commit);
  if (Io::kReads || !state.queued_commits.empty())
    io.texts("queued_commits", state.queued_commits, kMaxListed);
  io.text_map("refs", state.refs, kMaxListed);
  io.texts("shallow", state.shallow, kMaxListed);
  io.text("exclude", state.exclude);
  io.text("attributes", state.attributes);
  io.flag("large_files", state.large_files);
}

std::string RepositoryState::id_of(std::string_view ref) const {
  for (const auto& [name, id] : refs) {
    if (name == ref) return id;
  }
  return "";
}

Result<RepositoryState> parse_repository_state(std::string_view json) {
  EZ_ASSIGN(const JsonDocument document, JsonDocument::read(json, kAnswerLimits));
  return read_message<RepositoryState>(document.root());
}

std::string to_json(const RepositoryState& state) {
  std::string out;
  append_message(out, state);
  return out;
}

}  // namespace ez::protocol
