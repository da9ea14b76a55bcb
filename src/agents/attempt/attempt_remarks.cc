// What a person should know of an attempt that succeeded.
#include "agents/attempt/attempt.h"

#include <algorithm>
#include "agents/attempt/commit_message.h"
#include "agents/attempt/remarks.h"
#include "agents/llm/shortened.h"
#include "agents/mirror/bare.h"
#include "agents/secrets/attempt_secrets.h"

namespace ez::agents {

std::string Attempt::describe_work() const {
  const auto masked = [this](std::string_view text) {
    return ports_.secrets != nullptr ? ports_.secrets->mask().text(std::string(text)) : std::string(text);
  };
  const std::string prompt = masked(item_.prompt);
  const std::string summary = masked(given_output_ ? given_output_->string_or("summary", "") : "");
  const auto subjects = workspace_->git()->text(
      {"log", "--no-merges", "--max-count=30", "--format=%<(100,trunc)%s", workspace_->start(), "--"});
  return commit_message(
      {prompt, summary, subjects.ok() ? split_lines(*subjects) : std::vector<std::string>()});
}

void Attempt::remark_on_ended(std::size_t processes) {
  result_.remarks.push_back(
      {"processes_ended",
       std::to_string(processes) + (processes == 1 ? " process that it left running was ended with it"
                                                   : " processes that it left running were ended with it"),
       {}});
}

void Attempt::remark_on_question(const std::string& question) {
  std::string line = shortened(question, protocol::kMaxRemarkBytes - 200);
  std::replace(line.begin(), line.end(), '\n', ' ');
  result_.remarks.push_back(
      {"question_unanswered", "its agent asked, and was told to decide by itself: " + line, {}});
}

// `after`: the commit of the work; empty: there is none.
void Attempt::remark_on(const std::string& before, const std::string& after) {
  if (item_.verify.empty() && item_.prompt.empty()) return;  // a command may well have nothing to change
  if (after.empty()) {
    result_.remarks.push_back({"nothing_changed", "no files were changed", {}});
    return;
  }
  if (item_.verify.empty() || (judge_ && item_.checks.bool_or("protect", true))) return;
  const auto changes = changes_between(*workspace_->git(), before, after);
  if (!changes.ok()) return;
  if (const auto check = changes_of_check(*changes, item_.verify); !check.empty())
    result_.remarks.push_back(remark_on_check(check));
}

// Whether the check passes without the work: then it says nothing about it.
bool Attempt::check_passes_on(const std::string& commit) {
  WorkspaceRequest request = request_of(commit);
  auto ground = ground_for(request);
  if (!ground.ok()) return false;
  auto made = ports_.workspaces.create(request, std::move(*ground));
  if (!made.ok()) return false;
  workspace_.emplace(std::move(*made));
  bool passes = false;
  if (move_in().ok()) {
    const auto ran = run_shell(item_.verify, 2 * kQuickCheck, [](std::string_view) {});
    passes = ran.ok() && !ran->process.stopped && ran->process.exit_code == 0;
  }
  end_services();
  if (const Status gone = ports_.workspaces.remove(std::move(*workspace_)); !gone.ok())
    log_.note(gone.error().to_string());
  workspace_.reset();
  return passes;
}

}  // namespace ez::agents
