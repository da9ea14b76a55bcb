// A Runner does the work of one item in a workplace: a shell command, the built-in agent, a command-line
// agent or an agent of another system. It neither checks nor commits.
//
// work() comes first, fix() after each check that failed, and finish() last; all get the same request and
// response, which outlive finish(). Threads: one at a time. The job's cancellation ends any call soon.
#pragma once

#include <functional>
#include <memory>

#include "http/web.h"
#include "orchestration/agent_types/agent_types.h"
#include "workplace/workplace.h"

namespace ez::agents {

class Conversation;
class ConversationPort;
class McpSignIns;
class ToolBox;

// What /ez/check tells an agent.
struct CheckAnswer {
  std::string failed;  // what has failed, in a few words; empty: nothing
  std::string text;
};
// The judgement that the attempt would make of that commit. Called on another thread, one at a time, and only
// during a call of the runner.
using JudgeDraft = std::function<Result<CheckAnswer>(const std::string& commit, const Cancellation& cancel)>;
inline constexpr const char* kOwnCheckTitle = "this task's check";

struct RunnerRequest {
  Workplace& place;
  // Adds the tools that ez offers to this agent; may be empty. They are not always called on its thread.
  std::function<Status(ToolBox&)> add_tools = {};
  ConversationPort* conversations = nullptr;  // null: there is no server through which people talk to agents
  Conversation* conversation = nullptr;       // of its session; null for a guest, such as a reviewer
  // Set where the caller judges files in /ez/out in place of a check: whether there are any. A question in
  // the agent's last words is then no reason to stop, and fix() gets the caller's reason and advice.
  std::function<bool()> has_handed_in = {};
  // Gets the name and input of each tool call, without secrets, and an empty text when the call has ended.
  std::function<void(std::string_view call)> on_call = {};
  // Gets the number of the last message that the agent has been given.
  std::function<void(std::int64_t number)> on_message = {};
  JudgeDraft judge_draft = {};  // empty: the work is judged in another way, or later
};

struct RunnerResponse {
  std::optional<Value> output;  // in place of $EZ_OUTPUT
  // Reported also when the attempt fails. One whose name the task has taken gets a prefix.
  std::vector<protocol::ArtifactRef> artifacts;
  std::vector<Remark> remarks;
  std::optional<std::int64_t> exit_code;
  std::int64_t cost_microusd = 0;  // as the agent claims; counted when the gateway metered nothing
  std::int64_t heard = 0;          // the number of the last message of people that has reached the agent
  Value::List messages;            // all of those, as the server words them
  bool final = false;              // no retry fixes what went wrong
  bool is_continued = false;       // later tasks of its goal go on with its conversation
  // The agent's account has reached a limit until then: the attempt counts as none.
  std::int64_t put_off_until_ms = 0;
  Outage outage;  // that has ended the work

  void remark_on_ended(std::size_t processes);           // which the work left running
  void remark_on_question(const std::string& question);  // which the agent had to answer itself
  void remark_on_price(const std::string& note);         // which the gateway assumes; empty: it is known
};

class Runner {
 public:
  virtual ~Runner() = default;
  [[nodiscard]] virtual Status work(const RunnerRequest& request, RunnerResponse& response) = 0;
  // `text` is the end of what the check printed. True: there is new work, check it again.
  [[nodiscard]] virtual Result<bool> fix(const RunnerRequest&, RunnerResponse&, const Error& /*failure*/,
                                         const std::string& /*text*/) {
    return false;
  }
  // Whether a message has come since the agent's last answer. It asks the server, and waits for it.
  [[nodiscard]] virtual Result<bool> has_message() { return false; }
  // A further turn of an agent that has ended, for what its conversation holds. Errors as those of work().
  [[nodiscard]] virtual Status hear(const RunnerRequest&, RunnerResponse&) {
    return Error(Code::WrongState, "this agent takes no messages");
  }
  // However it ended, even before work(), while the workspace is still there.
  virtual void finish(const RunnerRequest&, RunnerResponse&) {}
  // Whether the next attempt goes on with this work, so that this one can end with a question.
  [[nodiscard]] virtual bool keeps_session() const { return false; }
};

// For the item's agent type; from any thread. AGENT_TYPE_UNKNOWN.
using MakeRunner = std::function<Result<std::unique_ptr<Runner>>(const protocol::WorkItem& item)>;

class Subscriptions;

// What runners that ask models need; all outlive them.
struct RunnerPorts {
  http::Web& web;
  const orchestration::AgentTypes& types;
  const McpSignIns* sign_ins = nullptr;    // null: nobody is signed in at MCP servers
  Subscriptions* subscriptions = nullptr;  // null: no server is asked about their use
};

// A draft is checked later, when its tests are there.
[[nodiscard]] inline bool gets_checked(const protocol::WorkItem& item) {
  return !item.verify.empty() || item.goal->drafts;
}

// Whether fix() is given untested parts of work that has passed, in place of a failure.
[[nodiscard]] inline bool is_about_gaps(const Error& failure) { return failure.code() == Code::ReviewNeeded; }

// The response's output where ez has made it from the agent's last words; otherwise null.
[[nodiscard]] Value summary_output(const Workplace& place, const RunnerResponse& response);
// The agent has replied to feedback on the work of which `earlier` was that output: its reply is added to it.
void keep_summary(const Workplace& place, const Value& earlier, RunnerResponse& response,
                  bool had_message = false);

// The end of an agent's prompt; empty when the knowledge graph gives it nothing.
[[nodiscard]] std::string briefing_section(const Job& job);

}  // namespace ez::agents
