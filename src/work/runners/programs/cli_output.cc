#include "runners/programs/cli_output.h"

#include <fcntl.h>
#include <unistd.h>

#include "base/json.h"
#include "runners/llm/ending.h"
#include "runners/work/runner.h"
#include "sandbox/files.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

// A reviewer saves a call by answering in its last message.
Result<Value> said_output(const protocol::WorkItem& item, const JsonSchema& schema, std::string_view said) {
  const std::size_t start = std::min(said.find('{'), said.size());
  Value value = parsed_or_null(said.substr(start, said.rfind('}') + 1 - start));
  if (!(item.conversation.bool_or("reviews", false) || item.goal->judge) || !value.is_map() ||
      !schema.check(value).empty())
    return Error(Code::OutputInvalid, "the agent wrote no /ez/out/output.json");
  return value;
}

}  // namespace

bool wrote_output(const Workplace& place) {
  const std::string path = place.ez_dir() + "/out/output.json";
  return ::faccessat(AT_FDCWD, path.c_str(), F_OK, AT_SYMLINK_NOFOLLOW) == 0;
}

Result<Value> output_of_agent(const Workplace& place, const std::optional<JsonSchema>& schema,
                              const std::string& said, bool hands_in) {
  if ((hands_in && !schema) || !wrote_output(place)) {
    if (schema) return said_output(place.item(), *schema, said);
    Value words = read_agent_ending(said).output();
    if (!gets_checked(place.item())) words.set("verified", false);
    return words;
  }
  auto file = open_beneath(place.ez_dir() + "/out", "output.json");
  if (!file.ok()) return Error(Code::ArtifactInvalid, "$EZ_OUTPUT is not a regular file");
  EZ_ASSIGN(const std::string text, read_all(file->get(), protocol::kMaxOutputBytes));
  auto value = parse_json(text);
  if (!value.ok()) return Error(Code::OutputInvalid, "/ez/out/output.json: " + value.error().message());
  const std::vector<std::string> misfits = schema ? schema->check(*value) : std::vector<std::string>();
  if (!misfits.empty()) return Error(Code::OutputInvalid, "/ez/out/output.json: " + misfits[0]);
  return value;
}

}  // namespace ez::agents
