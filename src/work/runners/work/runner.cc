#include "runners/work/runner.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/shortened.h"
#include "orchestration/summary_parts.h"
#include "sandbox/files.h"

namespace ez::agents {

void RunnerResponse::remark_on_ended(std::size_t processes) {
  remarks.push_back(
      {"processes_ended",
       std::to_string(processes) + (processes == 1 ? " process that it left running was ended with it"
                                                   : " processes that it left running were ended with it"),
       {}});
}

void RunnerResponse::remark_on_question(const std::string& question) {
  std::string line = shortened(question, protocol::kMaxRemarkBytes - 200);
  std::replace(line.begin(), line.end(), '\n', ' ');
  remarks.push_back(
      {"question_unanswered", "its agent asked, and was told to decide by itself: " + line, {}});
}

void RunnerResponse::remark_on_price(const std::string& note) {
  const Remark remark{"price_assumed", shortened(note, protocol::kMaxRemarkBytes - 200), {}};
  if (!note.empty() && std::ranges::count(remarks, remark) == 0) remarks.push_back(remark);
}

Value summary_output(const Workplace& place, const RunnerResponse& response) {
  const bool is_agents_own =
      !place.item().output_schema.is_null() || open_beneath(place.ez_dir() + "/out", "output.json").ok();
  return response.output && !is_agents_own ? *response.output : Value();
}

void keep_summary(const Workplace& place, const Value& earlier, RunnerResponse& response, bool had_message) {
  constexpr std::size_t kMaxSummaryBytes = 12 * 1024;
  const Value now = summary_output(place, response);
  std::string summary(strip(earlier.string_or("summary", "")));
  if (summary.empty() || now.find("summary") == nullptr) return;
  const std::string_view reply = strip(now.string_or("summary", ""));
  if (reply.starts_with(summary)) {
    summary = reply;
  } else if (summary.find(reply) == std::string::npos) {
    const std::string subject = summary.substr(0, summary.find('\n')) + "\n";
    summary.append(had_message ? orchestration::kAfterMessage : orchestration::kAfterFeedback) +=
        strip(reply.substr(reply.starts_with(subject) ? subject.size() : 0));
  }
  Value::Map members = now.as_map();
  // Work that was done does not become an answer because the feedback needed no change.
  if (earlier.find("outcome") == nullptr)
    std::erase_if(members, [](const auto& member) { return member.first == "outcome"; });
  response.output.emplace(std::move(members));
  response.output->set("summary", shortened(summary, kMaxSummaryBytes));
  if (const Value* kept = earlier.find("reply"); kept != nullptr && now.find("reply") == nullptr)
    response.output->set("reply", *kept);
}

std::string briefing_section(const Job& job) {
  if (!job.uses_knowledge() || job.briefing.empty()) return {};
  return "\n\n## From earlier work\n\n" + std::string(job.briefing);
}

}  // namespace ez::agents
