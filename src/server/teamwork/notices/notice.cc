#include "teamwork/notices/notice.h"

#include "base/rfc3339.h"
#include "base/sha256.h"
#include "base/untrusted.h"
#include "core/budget.h"
#include "core/command.pb.h"
#include "core/outage_view.h"
#include "core/view.h"
#include "git/workspace/changes.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/publication.h"
#include "teamwork/publishing/requirements.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kNoticeDiffBytes = 2'000;
constexpr std::size_t kNoticeFiles = 15;

// The work of the task where it is not merged, else that of the run.
Result<agents::Changes> changes_to_decide(const Ports& ports, const core::Run& run, const Notice& notice) {
  std::string from = run.start_commit;
  std::string to = run.head;
  if (notice.kind == "conflict") {
    from = run.tasks[run.find(notice.task)].get().base;
    to = run.tasks[run.find(notice.task)].get().commit;
  }
  if (from.empty() || to.empty()) return agents::Changes();
  EZ_ASSIGN(const std::string folder,
            config::repository_folder(ports.data, run.workflow->namespace_name, run.repository));
  EZ_TRY(ports.mirrors.restore({run.workflow->namespace_name, run.repository, {}}));
  EZ_ASSIGN(const agents::Git git, agents::Git::open(folder));
  EZ_ASSIGN(from, git.commit_of(from));
  EZ_ASSIGN(to, git.commit_of(to));
  return agents::read_changes(git, from, to);
}

std::string question_message(const core::pb::Question& question) {
  std::string text = question.text();
  for (const std::string& choice : question.choices()) text += "\n- " + choice;
  return question.default_answer().empty() ? text
                                           : text + "\nWithout an answer: " + question.default_answer();
}

std::string notice_key(const core::Run& run, const std::string& kind, const core::Task* task,
                       std::int64_t which) {
  std::string identity =
      kind + " " + to_text(run.id) + " " + std::to_string(run.created_ms) + " " + std::to_string(which);
  if (task != nullptr) identity += " " + run.key_of(*task) + " " + std::to_string(task->attempt);
  return sha256_hex(identity).substr(0, 32);
}

bool leaves_issue_unanswered(const core::Run& run) {
  return run.state == core::RunState::kSucceeded && !run.definition().publish.is_null() &&
         orchestration::find_label(run.get_labels(), orchestration::kIssueLabel) != nullptr &&
         last_record(run).find("requests") == nullptr;
}

}  // namespace

std::string question_key(const core::Run& run, const core::Task& task) {
  return notice_key(run, "question", &task, task.get().conversation->question().number());
}

std::string stop_reason(const core::Run& run) {
  const std::string by = "cancelled by " + std::string(orchestration::kPublisher) + ": ";
  const bool stopped = run.state == core::RunState::kCancelled &&
                       run.error.message.starts_with(by + std::string(orchestration::kStoppedByIssue));
  return stopped ? run.error.message.substr(by.size()) : "";
}

std::vector<Notice> notices_of(const core::Run& run) {
  std::vector<Notice> out;
  const auto add = [&](const std::string& kind, const std::string& message, const core::Task* task,
                       std::int64_t which) {
    Notice& notice = out.emplace_back();
    notice.kind = kind;
    notice.message = text_start(unmark_untrusted(message), 2'000);
    if (task != nullptr) {
      notice.task = run.key_of(*task);
      notice.owner = run.definition_of(*task).texts.string_or("owner", "");
    }
    notice.key = notice_key(run, kind, task, which);
  };
  const auto verdict = [&] { return run.goal ? goal_verdict(run) + "." : ""; };
  if (last_record(run).find("requests") != nullptr) add("published", verdict(), nullptr, 0);
  if (run.budget_paused && !core::is_terminal(run.state))
    add("budget", run.error.message, nullptr, run.budget_microusd);
  for (const Value& outage : core::outages_view(run, true)) {
    if (outage.bool_or("needs_person", false) || outage.bool_or("after_deadline", false))
      add("outage", text_at(outage, "text"), nullptr, parse_rfc3339(text_at(outage, "since")).value_or(0));
  }
  if (run.state == core::RunState::kFailed) add("failed", run.error.message, nullptr, 0);
  if (const std::string reason = stop_reason(run); !reason.empty()) add("stopped", reason, nullptr, 0);
  if (leaves_issue_unanswered(run))
    add("stopped", "it changed nothing, so there is no pull request", nullptr, 0);
  if (run.state == core::RunState::kSucceeded) add("succeeded", verdict(), nullptr, 0);
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].state != core::TaskState::kQuestion) continue;
    const core::pb::Question& question = run.tasks[i].get().conversation->question();
    add("question", question_message(question), &run.tasks[i], question.number());
  }
  for (const Value& waiting : core::approvals_view(run)) {
    const core::Task& task = run.tasks[run.find(text_at(waiting, "task"))];
    add(text_at(waiting, "kind"), text_at(waiting, "message"), &task,
        std::max(task.scheduled_ms, task.ready_ms));
  }
  return out;
}

Value notice_facts(const Ports& ports, const core::Run& run, const Notice& notice) {
  std::string files, diff, requests;
  if (const auto changes = changes_to_decide(ports, run, notice); !changes.ok()) {
    files = "The changes cannot be read (" + std::string(changes.error().name()) + ").";
  } else {
    const std::size_t all = changes->files.size() + changes->more;
    for (std::size_t i = 0; i < std::min(changes->files.size(), kNoticeFiles); ++i) {
      const agents::FileChange& file = changes->files[i];
      files += single_line(file.path, 120) + " +" + std::to_string(file.added) + " -" +
               std::to_string(file.removed) + "\n";
      if (diff.size() <= kNoticeDiffBytes)
        diff += "--- " + file.path + "\n" + file.patch.value_or("(too large)\n");
    }
    if (all > kNoticeFiles) files += "and " + std::to_string(all - kNoticeFiles) + " more files";
  }
  const Value record = last_record(run);
  for (const Value& request : list_at(record, "requests"))
    requests += single_line(text_at(request, "url"), 500) + "\n";
  const std::string budget = run.budget_microusd == 0 ? "" : " of " + core::dollars(run.budget_microusd);
  return Value::Map{{"kind", notice.kind},
                    {"run", to_text(run.id)},
                    {"workflow", run.definition().name},
                    {"task", notice.task},
                    {"owner", notice.owner},
                    {"message", notice.message},
                    {"changes", files},
                    {"diff", text_start(diff, kNoticeDiffBytes)},
                    {"cost", core::dollars(run.cost_microusd) + budget},
                    {"requests", requests}};
}

}  // namespace ez::teamwork
