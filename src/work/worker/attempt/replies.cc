#include "worker/attempt/replies.h"

#include "base/ascii.h"
#include "base/shortened.h"
#include "prompts/prompts.h"
#include "worker/attempt/draft.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxRepliesBytes = 12 * 1024;

std::string_view summary_in(const Value& output) { return strip(output.string_or("summary", "")); }

}  // namespace

Replies::Replies(Runner& agent, const RunnerRequest& request, RunnerResponse& response)
    : agent_(agent), request_(request), response_(response) {
  request.conversation->separate_replies([this] { return note_message(); });
}

Status Replies::note_message() {
  EZ_ASSIGN(const Commit work, snapshot_of_work(request_.place));
  tree_at_message_ = work.tree;
  return {};
}

Status Replies::note_follow_up(const Value& earlier) {
  if (summary_in(earlier).empty()) return {};
  EZ_TRY(note_message());
  if (!tree_at_message_->empty()) followed_ = Value::Map{{"summary", summary_in(earlier)}};
  return {};
}

Status Replies::sort_answer(const Value& earlier) {
  const Workplace& place = request_.place;
  const std::optional<std::string> before = std::exchange(tree_at_message_, std::nullopt);
  const Value followed = std::exchange(followed_, Value());
  const Value now = summary_output(place, response_);
  if (!before || now.find("summary") == nullptr) {
    keep_summary(place, earlier, response_);
    return {};
  }
  EZ_ASSIGN(const Commit work, snapshot_of_work(place));
  if (work.tree != *before) {
    // What it said before it had changed anything describes no change.
    if (before->empty()) {
      add_reply(summary_in(earlier));
    } else {
      keep_summary(place, earlier, response_, true);
    }
    return {};
  }
  if (const Value& kept = summary_in(earlier).empty() ? followed : earlier; !kept.is_null()) {
    response_.output = kept;
  } else if (!work.tree.empty()) {
    EZ_TRY(ask_for_summary());
  }
  add_reply(summary_in(now));
  return {};
}

// Without a summary, the commit is named after the request.
Status Replies::ask_for_summary() {
  Conversation& talk = *request_.conversation;
  if (!talk.has_session() || talk.hurried_by()) {
    response_.output = Value::Map{{"summary", ""}};
    return {};
  }
  talk.brief(prompts::text("follow-up/sum-up", {{"summary", prompts::text("endings/summary")}}));
  EZ_TRY(agent_.hear(request_, response_));
  return sort_answer(Value());
}

void Replies::add_reply(std::string_view text) {
  const Value output = summary_output(request_.place, response_);
  if (text.empty() || output.is_null() || text == summary_in(output)) return;
  const std::string known(output.string_or("reply", ""));
  response_.output->set(
      "reply", shortened(known + (known.empty() ? "" : "\n\n") + std::string(text), kMaxRepliesBytes));
}

}  // namespace ez::agents
