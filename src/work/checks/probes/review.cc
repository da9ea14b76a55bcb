#include "checks/probes/review.h"

#include "base/json.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "checks/run/run_check.h"
#include "prompts/prompts.h"

namespace ez::agents::checks {
namespace {

// Together less than a word of a command may have.
constexpr std::size_t kMaxReviewedDiff = 48 * 1024;
constexpr std::size_t kMaxReviewedText = 12 * 1024;

constexpr std::string_view kVerdictSchema = R"({
  "type": "object", "required": ["approved", "findings"],
  "properties": {
    "approved": {"type": "boolean"},
    "findings": {"type": "array", "maxItems": 15, "items": {
      "type": "object", "required": ["file", "line", "text"],
      "properties": {"file": {"type": "string"}, "line": {"type": "integer"},
                     "text": {"type": "string", "maxLength": 800}}}}}})";

Result<std::string> review_prompt(const protocol::WorkItem& item, const ReviewRequest& request) {
  const auto is_read = [](const WorkFile& file) { return file.role != FileRole::kGenerated; };
  EZ_ASSIGN(const std::string diff, request.changes.diff(is_read, kMaxReviewedDiff));
  std::string out = prompts::text("team/reviewer") + "\n";
  if (!request.rules.focus.empty()) out += "\nLook above all at: " + name_list(request.rules.focus) + ".\n";
  const std::size_t task_room = kMaxReviewedText + kMaxReviewedDiff - std::min(diff.size(), kMaxReviewedDiff);
  out +=
      quoted_section("The task", shortened(item.prompt.empty() ? item.run_command : item.prompt, task_room));
  if (!item.goal->test_files.is_null()) {
    out +=
        "\nThe requirements' tests and fixtures are another agent's, and the change leaves them out. Its "
        "author cannot edit them, so do not refuse it for a fault of theirs.\n";
  }
  std::string flags;
  for (const std::string& flag : request.flags) flags += flag + "\n";
  out += quoted_section("Approve this only where the task calls for it", flags);
  out += quoted_section("Findings of the round before", shortened(request.earlier, kMaxReviewedText));
  if (!request.pictures.empty())
    out += "\nScreenshots of the running product, before and after the change:\n";
  for (const protocol::ArtifactRef& picture : request.pictures)
    out += "/ez/dependencies/" + picture.name + "\n";
  out += quoted_section("The change", diff);
  return out + quoted_section("The check, which passed, and what it printed",
                              shortened(item.verify + "\n\n" + request.check_output, kMaxReviewedText));
}

void add_verdict(Review& review, const std::string& agent, const protocol::TaskResult& result) {
  const Value* findings = result.output.find("findings");
  if (!status_of(result).ok() || findings == nullptr || !findings->is_list()) {
    review.silent.push_back(agent + " (" +
                            (result.error_code.empty() ? "its answer is too long" : result.error_code) + ")");
    review.verdicts.emplace_back(Value::Map{{"agent_type", agent}, {"verdict", "none"}});
    return;
  }
  const bool approved = result.output.bool_or("approved", false);
  if (!approved) review.objecting.push_back(agent);
  review.verdicts.emplace_back(
      Value::Map{{"agent_type", agent}, {"verdict", approved ? "approved" : "objected"}});
  for (const Value& finding : findings->as_list()) {
    review.findings += std::string(finding.string_or("file", "")) + ":" +
                       std::to_string(finding.int_or("line", 0)) + ": " +
                       std::string(finding.string_or("text", "")) + " (" + agent + ")\n";
  }
}

}  // namespace

Result<Review> review_work(const Job& job, const ReviewRequest& request, protocol::TaskResult& shares) {
  EZ_ASSIGN(const std::string prompt, review_prompt(job.item, request));
  std::vector<std::string> agents = request.rules.agents;
  if (agents.empty()) agents.emplace_back();
  const std::string round = std::to_string(request.round);
  job.log.note("review, round " + round + " of " + std::to_string(request.rules.rounds));
  Review review;
  for (const std::string& agent : agents) {
    protocol::WorkItem item = side_item(job.item);
    item.prompt = prompt;
    for (protocol::ArtifactRef picture : request.pictures) {
      picture.name = file_name(picture.name);
      item.dependencies["acceptance"].artifacts.push_back(std::move(picture));
    }
    item.output_schema = *parse_json(kVerdictSchema);
    const protocol::TaskResult result = request.ask(agent, item, request.changes.work());
    add_share(shares, result, "review/" + round + "/" + item.agent_type + "/");
    if (job.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during the review");
    add_verdict(review, item.agent_type, result);
  }
  review.findings = shortened(review.findings, kMaxCheckText);
  for (const std::string_view line : lines_of(review.findings)) job.log.note("finding: " + std::string(line));
  return review;
}

}  // namespace ez::agents::checks
