#include "teamwork/intake/issue_relay.h"

#include <algorithm>

#include "base/untrusted.h"
#include "core/command.pb.h"
#include "core/conversation.h"
#include "security/forge_login.h"
#include "teamwork/markdown.h"
#include "teamwork/notices/notice.h"
#include "teamwork/publishing/publication.h"

namespace ez::teamwork {
namespace {

using core::TaskState;
using core::pb::Said;

constexpr std::size_t kMaxToldAhead = 20;  // tasks that do not run yet; the others are told as they move up

std::string comment_source(const IssueComment& comment) { return "\n\n(from the issue, " + comment.id + ")"; }

const Said* delivered_comment(const core::Task& task, const IssueComment& comment) {
  const std::string source = comment_source(comment);
  for (const Said& said : core::conversation_of(task).said()) {
    if (said.kind() != Said::QUESTION && said.text().ends_with(source)) return &said;
  }
  return nullptr;
}

bool takes_messages(const core::Run& run, const core::Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  return definition.prompt && (!definition.for_each || task.instance != core::kNoInstance) &&
         !core::is_terminal(task.state) && task.state != TaskState::kMergeQueued &&
         task.state != TaskState::kMergeReady && task.state != TaskState::kMerging;
}

// A full conversation forgets its oldest messages, which would then be delivered again.
bool has_room_for(const core::Task& task, const IssueComment& comment) {
  const auto& said = core::conversation_of(task).said();
  const auto untrusted =
      std::count_if(said.begin(), said.end(), [](const Said& each) { return holds_untrusted(each.text()); });
  return said.size() < core::kMaxSaid &&
         (comment.trusted || static_cast<std::size_t>(untrusted) < kMaxUntrustedComments);
}

class IssueRelay {
 public:
  IssueRelay(const Ports& ports, Cow<core::Run> run, const IssueDiscussion& discussion)
      : ports_(ports), run_(std::move(run)), discussion_(discussion) {}

  Result<std::map<std::string, std::string>> relay() {
    for (const IssueComment& comment : discussion_.news) {
      EZ_TRY(answer_with(comment));
      EZ_TRY(pass_on(comment));
      if (comment.trusted) acknowledge(comment);
    }
    return replies_;
  }

 private:
  // The task whose open question stands nearest above the comment.
  [[nodiscard]] const core::Task* asking_task(const IssueComment& comment) const {
    const core::Task* nearest = nullptr;
    std::size_t from = 0;
    for (std::uint32_t i = 0; i < run_->tasks.size(); ++i) {
      const core::Task& task = run_->tasks[i];
      if (comment.trusted && delivered_comment(task, comment) != nullptr) return nullptr;
      if (!core::has_open_question(task)) continue;
      const std::string key = question_key(*run_, task);
      for (std::size_t place = from; place < comment.place; ++place) {
        if (!has_mark({discussion_.all[place]}, discussion_.account, key)) continue;
        nearest = &task;
        from = place;
      }
    }
    return nearest;
  }

  Status answer_with(const IssueComment& comment) {
    const core::Task* task = asking_task(comment);
    if (task == nullptr) return {};
    if (!comment.trusted) {
      replies_["unanswered " + question_key(*run_, *task)] =
          "The question is still open: only someone who may start runs here can answer it.";
      return {};
    }
    EZ_TRY(send(*task, Said::ANSWER, comment));
    EZ_ASSIGN(run_, ports_.find_run(run_->id));
    return {};
  }

  Status pass_on(const IssueComment& comment) {
    std::size_t ahead = 0;
    bool sent = false;
    for (std::uint32_t i = 0; i < run_->tasks.size(); ++i) {
      const core::Task& task = run_->tasks[i];
      if (!takes_messages(*run_, task) || (task.attempt == 0 && ++ahead > kMaxToldAhead)) continue;
      if (delivered_comment(task, comment) != nullptr || !has_room_for(task, comment)) continue;
      EZ_TRY(send(task, Said::TELL, comment));
      sent = true;
    }
    if (!sent) return {};
    EZ_ASSIGN(run_, ports_.find_run(run_->id));
    return {};
  }

  void acknowledge(const IssueComment& comment) {
    const std::string id = to_text(run_->id);
    bool has_listener = false;
    for (std::uint32_t i = 0; i < run_->tasks.size(); ++i) {
      const Said* said = delivered_comment(run_->tasks[i], comment);
      if (said == nullptr) continue;
      has_listener = has_listener || run_->tasks[i].attempt > 0;
      if (said->kind() == Said::ANSWER) {
        replies_["answered " + id + " " + comment.id] =
            id + " continues with the answer of " + code_span(comment.author_name) + ".";
      }
    }
    if (has_listener || last_record(*run_).find("requests") == nullptr) return;
    replies_["in review " + id + " " + std::to_string(run_->created_ms)] =
        "The work of " + id + " is in review, so comments here start nothing. To ask for a change, write " +
        "`/ez fix …` on its pull request.";
  }

  Status send(const core::Task& task, Said::Kind kind, const IssueComment& comment) const {
    core::pb::Command command;
    core::pb::TellTask& tell = *command.mutable_tell_task();
    tell.set_run(run_->id.value);
    tell.set_task(run_->key_of(task));
    tell.set_kind(kind);
    tell.set_principal(security::forge_principal(discussion_.forge, comment.author));
    tell.set_text(
        (kind == Said::ANSWER && discussion_.is_ticket ? unmark_untrusted(comment.text) : comment.text) +
        comment_source(comment));
    if (kind == Said::ANSWER) tell.set_question(core::conversation_of(task).question().number());
    EZ_TRY(ports_.authorizer.audit().record({.principal = tell.principal(),
                                             .action = "task." + std::string(core::to_text(kind)),
                                             .resource = "task/" + to_text(run_->id) + "/" + tell.task(),
                                             .name_space = run_->workflow->namespace_name}));
    const Status sent = ports_.propose(std::move(command));
    // The task has ended meanwhile, or somebody else has answered.
    return !sent.ok() && sent.error().code() == Code::WrongState ? Status() : sent;
  }

  const Ports& ports_;
  Cow<core::Run> run_;
  const IssueDiscussion& discussion_;
  std::map<std::string, std::string> replies_;
};

}  // namespace

Result<std::map<std::string, std::string>> relay_comments(const Ports& ports, Cow<core::Run> run,
                                                          const IssueDiscussion& discussion) {
  return IssueRelay(ports, std::move(run), discussion).relay();
}

}  // namespace ez::teamwork
