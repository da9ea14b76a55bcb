#include "jobs/finding_fix.h"

#include "base/display_text.h"
#include "base/shortened.h"
#include "checks/probes/review_memory.h"
#include "checks/reading/check_text.h"
#include "prompts/prompts.h"
#include "verdict/brief.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxFixedOutput = 2'000;

std::string sentence_of_fix(const verdict::Finding& finding) {
  using agents::checks::quoted_section;
  const verdict::Location place = finding.place();
  const std::string where = printable(place.file) + (place.line > 0 ? ":" + std::to_string(place.line) : "");
  std::string text =
      "Fix a finding of the review: " + finding.label + (where.empty() ? "" : " at " + where) + "\n\n" +
      (finding.probe ? prompts::text("feedback/fix-probe") : prompts::text("feedback/fix-finding")) + "\n" +
      quoted_section("The finding", finding.text);
  if (const auto& probe = finding.probe) {
    text += quoted_section("The probe", probe->script) +
            quoted_section("It prints", shortened(probe->after.output, kMaxFixedOutput));
  }
  return text;
}

}  // namespace

Result<FindingFix> fix_of_finding(const std::string& folder, const std::string& key) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(folder));
  const auto review = agents::checks::review_with_finding(git, key);
  if (!review) {
    return Error(Code::WrongState, "the last review of that change in this repository has no such finding",
                 "`ez review` shows the present ones.");
  }
  agents::GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = {"rev-parse", "--symbolic-full-name", "HEAD"};
  EZ_ASSIGN(const std::string branch, git.text(call));
  call.arguments = {"merge-base", "--is-ancestor", review->commit, "HEAD"};
  const bool is_committed = git.text(call).ok();
  if (!is_committed &&
      (review->of_stranger || review->change.substr(0, review->change.find(' ')) != branch)) {
    return Error(Code::WrongState, "the reviewed change is not checked out here",
                 "Switch to its branch, or make one: git switch -c NAME " + review->commit.substr(0, 12));
  }
  const verdict::Finding& finding = review->findings.front();
  FindingFix fix{{}, !is_committed};
  fix.change.sentence = sentence_of_fix(finding);
  if (finding.probe && verdict::wants_look(finding)) fix.change.fixes = key;
  return fix;
}

}  // namespace ez::jobs
