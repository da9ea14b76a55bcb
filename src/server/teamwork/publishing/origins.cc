#include "teamwork/publishing/origins.h"

#include <algorithm>
#include <tuple>

#include "base/untrusted.h"
#include "core/variables.h"
#include "engine/untrusted_flow.h"
#include "orchestration/publishing.h"
#include "prompts/attached.h"
#include "prompts/prompts.h"
#include "security/sealed_input.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxOrigins = 3;

// Not text_start(): what that leaves out could join a stranger's words to the end of their frame.
std::string start_within_frames(std::string text, std::size_t bytes) {
  if (text.size() <= bytes) return text;
  while (bytes > 0 && (text[bytes] & 0xC0) == 0x80) --bytes;
  text.resize(bytes);
  text += "…";
  if (!holds_untrusted(unmark_untrusted(text))) return text;
  const std::string frame = mark_untrusted("", "");
  return text + frame.substr(frame.rfind('\n'));
}

// A worker would open them for an agent to which the workflow never gave them.
std::string without_sealed_inputs(const core::Run& run, std::string text) {
  if (!run.inputs.is_map()) return text;
  for (const auto& input : run.inputs.as_map()) {
    const std::string sealed = text_at(input.second, "");
    if (!sealed.starts_with(security::kSealedInputPrefix)) continue;
    for (auto at = text.find(sealed); at != text.npos; at = text.find(sealed, at))
      text.replace(at, sealed.size(), "[sealed]");
  }
  return text;
}

std::string origin_text(const core::Run& run, const core::Task& task, std::size_t bytes) {
  const std::string key = run.key_of(task);
  const Template& prompt = *run.definition_of(task).prompt;
  const auto rendered = engine::UntrustedFlow(run, task).render_prompt(prompt);
  const std::string asked =
      without_sealed_inputs(run, prompts::without_attachments(rendered.ok() ? *rendered : prompt.source()));
  std::string out = "\n\nThe task " + key + " was:\n" + start_within_frames(asked, bytes * 2 / 3);
  // It may repeat what strangers wrote.
  const std::string said = text_start(text_at(task_output(run, key), "summary"), bytes / 3);
  if (!said.empty()) out += "\n\nIts agent said:\n" + mark_untrusted(said, "the agent of " + key);
  return out;
}

}  // namespace

std::string origins_text(const core::Run& run, const orchestration::AgentNeed& agent,
                         const std::string& commits, std::size_t bytes) {
  std::vector<std::tuple<bool, bool, std::uint64_t, std::uint32_t>> ranked;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    const orchestration::Task& definition = run.definition_of(task);
    const std::string& head = task.get().head;
    if (!definition.prompt || definition.workspace != orchestration::WorkspaceMode::kWrite ||
        task.state != core::TaskState::kSucceeded ||
        (definition.for_each && task.instance == core::kNoInstance) ||
        orchestration::is_publishing_task(run.definition(), definition.id))
      continue;
    ranked.emplace_back(!head.empty() && commits.find(head) != commits.npos,
                        orchestration::is_same_agent(definition.agent, agent), task.done_index, i);
  }
  if (ranked.empty()) return "";
  std::sort(ranked.rbegin(), ranked.rend());
  ranked.resize(std::min(ranked.size(), kMaxOrigins));
  std::string out = prompts::text("issues/origins");
  for (const auto& each : ranked)
    out += origin_text(run, run.tasks[std::get<3>(each)], bytes / ranked.size());
  return out;
}

}  // namespace ez::teamwork
