#include "runners/work/runner.h"

#include <algorithm>

#include "base/shortened.h"
#include "prompts/prompts.h"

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
  const protocol::Remark remark{"price_assumed", shortened(note, protocol::kMaxRemarkBytes - 200), {}};
  if (!note.empty() && std::ranges::count(remarks, remark) == 0) remarks.push_back(remark);
}

std::string gaps_prompt(const Error& gaps, const std::string& text) {
  return prompts::text("feedback/untested", {{"gaps", gaps.message()}, {"hunks", text}});
}

std::string briefing_section(const Job& job) {
  if (!job.uses_knowledge() || job.briefing.empty()) return {};
  return "\n\n## From earlier work\n\n" + std::string(job.briefing);
}

}  // namespace ez::agents
