// What is said to the agent of an attempt and what it asks. All of it is written to the transcript first, and
// a Conversation that finds a transcript goes on where that ends (docs/formats/transcript.md).
//
// Threads: the attempt's; tell() and the tool from any.
#pragma once

#include <mutex>

#include "orchestration/file/conversation_rules.h"
#include "runners/conversation/inbox.h"
#include "runners/conversation/near_limit.h"
#include "runners/llm/tool_box.h"
#include "runners/llm/transcript.h"
#include "runners/work/runner.h"

namespace ez::agents {

class Conversation {
 public:
  // Without a server it has only what the work item says. It sets `heard` of the response.
  Conversation(const RunnerRequest& request, RunnerResponse& response, Inbox::Role role);
  // The request's; or, for a guest (a racer, voter, reviewer, resolver), a new one in `own`.
  [[nodiscard]] static Conversation& of(const RunnerRequest& request, RunnerResponse& response,
                                        std::unique_ptr<Conversation>& own);

  [[nodiscard]] const orchestration::ConversationRules& rules() const { return rules_; }
  [[nodiscard]] Transcript& transcript() { return transcript_; }
  [[nodiscard]] const std::string& transcript_path() const { return path_; }
  // Makes the transcript an artifact of the response; a failure is logged.
  void keep_transcript();
  [[nodiscard]] Inbox& inbox() { return *inbox_; }

  // Words of ez itself, for the agent's next turn.
  void tell(const std::string& text);
  // The same on the attempt's thread; it is in the transcript when this returns.
  void brief(const std::string& text);
  // Between two turns: what the agent has not had yet. Waits while the server is away and while a person has
  // the workspace. TASK_CANCELLED, COMMAND_TIMEOUT, and AGENT_ASKED once it has asked.
  [[nodiscard]] Result<std::string> listen();
  // From now on, `before_message` is called before the agent gets a person's message, and one that comes
  // with the agent's last answer waits for Runner::hear().
  void separate_replies(std::function<Status()> before_message) {
    before_message_ = std::move(before_message);
  }
  [[nodiscard]] bool stops_at_last_answer() const { return before_message_ && !has_asked(); }
  // False for an agent of another system, which has only its prompt.
  [[nodiscard]] bool has_listened() const { return has_listened_; }
  // For RunnerRequest::on_call.
  void note_call(std::string call) const;
  // The agent has had that. `in_session`: and will know it when it is started again.
  void confirm(bool in_session);
  // All that listen() ever gave, for an agent that begins anew.
  [[nodiscard]] std::string everything() const;
  [[nodiscard]] bool has_session() const { return has_session_; }
  // TASK_CANCELLED, COMMAND_TIMEOUT.
  [[nodiscard]] Status wait_for_server();

  // Once for each turn of an agent that is not done. Only reviewers and the authors of jobs are hurried,
  // once.
  [[nodiscard]] std::optional<Limit> near_limit();
  // The next listen() has the request.
  void ask_to_hand_in(Limit limit);
  // The agent was asked in another way.
  void note_hurry(Limit limit);
  [[nodiscard]] std::optional<Limit> hurried_by() const { return hurried_by_; }
  // Of an agent's ending: one that gives up because it was hurried has met that limit, and is not blocked.
  [[nodiscard]] Status blame_limit(Status ending);

  // Adds ask_person where the agent may ask.
  [[nodiscard]] Status offer_tool(ToolBox& box);
  // What the agent does about an unclear task, with that tool or without.
  [[nodiscard]] std::string tool_prompt() const;
  // For an agent that ended with a question in its text: whether a person gets it.
  [[nodiscard]] bool ask_in_words(const std::string& text);
  [[nodiscard]] protocol::Question question() const;
  [[nodiscard]] bool has_asked() const { return !question().text.empty(); }

  // Of this attempt before its worker died: checks that failed, and the last words of a program that was
  // done.
  [[nodiscard]] std::uint32_t failed_checks() const { return failed_checks_; }
  [[nodiscard]] const std::optional<std::string>& last_words() const { return last_words_; }

  // Credentials of the agent, which no kept session may hold.
  void hide(std::vector<std::string> words) { hidden_ = std::move(words); }
  [[nodiscard]] std::string without_secrets(std::string text) const;

 private:
  void record(std::string_view type, Value line);
  void apply(std::string_view type, const Value& line);
  void apply_said(const Value& said);
  void add_words(const std::string& words);
  [[nodiscard]] bool is_of_this_attempt(const Value& line) const;
  [[nodiscard]] bool may_ask() const;
  [[nodiscard]] bool may_be_hurried() const;
  [[nodiscard]] Status receive(const Value& message);
  [[nodiscard]] Status run_for_person(const Value& message);
  [[nodiscard]] Status pause();

  Workplace& place_;
  RunnerResponse& response_;
  const orchestration::ConversationRules rules_;
  const std::function<void(std::string_view)> on_call_;
  const std::function<void(std::int64_t)> on_message_;
  std::function<Status()> before_message_;
  const std::string path_;
  Transcript transcript_;
  std::string unheard_;
  std::string everything_;
  std::int64_t received_ = 0;
  bool has_session_ = false;
  bool has_listened_ = false;
  bool has_tool_ = false;
  std::string taken_by_;
  std::uint32_t failed_checks_ = 0;
  std::optional<std::string> last_words_;
  LimitWatch limits_;
  std::optional<Limit> hurried_by_;
  bool knows_of_limit_ = false;  // also of one in an earlier attempt
  std::vector<std::string> hidden_;
  mutable std::mutex question_mutex_;
  protocol::Question question_;
  std::optional<Inbox> inbox_;
};

// The tools that ez itself offers: those of the request, and ask_person. The built-in agent has them beside
// its others, a command-line agent as the MCP server `ez`.
[[nodiscard]] Status add_agent_tools(ToolBox& box, const RunnerRequest& request);

}  // namespace ez::agents
