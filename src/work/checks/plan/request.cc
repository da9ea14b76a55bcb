#include "checks/plan/request.h"

#include "base/re2_text.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/reading/folded_text.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/request_size.h"
#include "prompts/attached.h"
#include "prompts/prompts.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kLeastQuoteBytes = 8;  // folded

std::string request_messages(const protocol::WorkItem& item) {
  std::string out;
  for (const Value& said : list_at(item.conversation, "said")) {
    const std::string_view kind = said.string_or("kind", ""), text = said.string_or("text", "");
    if (kind == "question") {
      out += "\n\n" + mark_untrusted(text, "the author, as a question");
    } else if ((kind == "tell" || kind == "answer") && said.string_or("by", "") != "ez") {
      out += "\n\n" + prompts::text("follow-up/message", {{"text", text}});
    }
  }
  return out;
}

// An issue that a member has handed to ez is the request, whoever wrote it.
std::string without_framed_material(std::string text) {
  static const RE2 kIssue(R"((?s)<untrusted-text from="an issue by [^\n]*\n(.*?)\n</untrusted-text>)",
                          RE2::Latin1);
  static const RE2 kOther(R"((?s)<untrusted-text from=.*?(?:\n</untrusted-text>|$))", RE2::Latin1);
  RE2::GlobalReplace(&text, kIssue, R"(\1)");
  RE2::GlobalReplace(&text, kOther, "");
  return text;
}

std::string without_words_of_ez(std::string text) {
  namespace goals = orchestration::goals;
  static const RE2 kLeadIn(
      R"((?m)^(?:(?:A person says about this task|A check is red|The diff up to that line|)"
      R"(Earlier in a thread|ez answered|The task \S+ was|Its agent said|)"
      R"((?:In reply, )?\S+ (?:wrote|writes(?: at .*)?)):|)"
      R"(## The goal|### Later changes, the newest last|## Requirements that hold after this task)$)",
      RE2::Latin1);
  for (const std::string& own :
       {prompts::text("issues/resolve"), prompts::text("issues/revise"), prompts::text("issues/origins"),
        prompts::text("team/test-written"), prompts::text("task/repositories"),
        prompts::text("goal/untrusted"), prompts::text("follow-up/left-out"),
        prompts::text("follow-up/asked-earlier", {{"request", ""}}),
        prompts::text("follow-up/message", {{"text", ""}}), goals::shared_brief(goals::Role::kWork, "")}) {
    for (auto at = text.find(own); at != text.npos; at = text.find(own, at)) text.erase(at, own.size());
  }
  RE2::GlobalReplace(&text, kLeadIn, "");
  return text;
}

}  // namespace

std::string request_of(const protocol::WorkItem& item) {
  if (!item.prompt.empty()) return std::string(item.prompt) + request_messages(item);
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  if (review == nullptr) return "";
  return review->asked + (review->described.empty()
                              ? ""
                              : "\n\n" + mark_untrusted(review->described, "the author of the change"));
}

bool is_request_cut(const protocol::WorkItem& item) {
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  if (review != nullptr &&
      std::max(review->asked.size(), review->described.size()) > orchestration::kMaxRequestBytes)
    return true;
  const std::string request = request_of(item);
  return request.size() > orchestration::kMaxRequestHistoryBytes ||
         contains(request, prompts::text("follow-up/left-out"));
}

bool only_resolves(const Value& follow_up) {
  return follow_up.string_or("text", "") == prompts::text("follow-up/only-resolve");
}

AskedWords::AskedWords(const protocol::WorkItem& item, Scope scope) {
  std::string text = request_of(item);
  if (scope == Scope::kExcusing) {
    // A goal's task begins with its planner's words, which may repeat what an author has reported.
    if (!item.goal->description.empty())
      text.erase(0, std::min(text.find("\n\n## Requirements that hold"), text.find("\n\n## The goal\n")));
    text = without_framed_material(prompts::without_attachments(text));
  }
  text = without_words_of_ez(std::move(text));
  folded_ = folded_text(text);
  for (const std::string_view line : words_of(text, "\n")) {
    if (std::string folded = folded_text(line); !folded.empty() && folded.size() < kLeastQuoteBytes)
      short_lines_.insert(std::move(folded));
  }
}

bool AskedWords::has(std::string_view quote) const {
  const std::string folded = folded_text(quote);
  return folded.size() < kLeastQuoteBytes ? short_lines_.contains(folded) : contains(folded_, folded);
}

}  // namespace ez::agents::checks
