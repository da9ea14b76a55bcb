#include "teamwork/reviews/review_runs.h"

#include "base/future.h"
#include "base/untrusted.h"
#include "engine/engine.h"
#include "orchestration/issue_labels.h"
#include "orchestration/request_size.h"
#include "storage/history.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {

Result<Value> review_event(const Ports& ports, const std::string& name_space, const forge::Project& project,
                           const forge::PullRequest& request, const std::string& key, bool trusted) {
  agents::RunRepository repository{name_space, project.url(), {"", "", "", request.base}};
  EZ_ASSIGN(repository.origin.base, ports.mirrors.prepare(repository));
  EZ_ASSIGN(const auto parts, ports.mirrors.parts(repository, repository.origin.base));
  const agents::RepositoryPart& part = parts.front();
  // Only the commits: a fork could name any repository that the token reads as a submodule.
  EZ_ASSIGN(const agents::RemoteHead head,
            ports.mirrors.fetch(name_space, part.git, part.source,
                                forge::head_ref(project.settings().type, request.number)));
  if (head.commit != request.head) return Error(Code::RepositoryBusy, "its head is moving");
  EZ_ASSIGN(const std::string base, part.git.text({"merge-base", part.start, head.commit}));
  for (const std::string& commit : {base, trusted ? head.commit : base})
    EZ_TRY(ports.mirrors.stage(repository, 0, commit));
  const std::string source = "a pull request by " + single_line(request.author, 100);
  const std::string title = single_line(request.title, 300);
  return Value(Value::Map{
      {"pull_request", Value::Map{{"number", request.number},
                                  {"url", request.url},
                                  {"author", request.author},
                                  {"title", mark_untrusted(title, source)},
                                  {"branch", request.base},
                                  {"fork", request.from_fork}}},
      {"base", base},
      {"commit", head.commit},
      {"request",
       trusted ? unmark_untrusted(title + "\n\n" + text_start(request.body, orchestration::kMaxRequestBytes))
               : ""},
      {"trusted", trusted},
      {"change", "pull/" + std::to_string(request.number)},
      {"review", key}});
}

Result<std::map<std::string, RunId>> live_reviews(const Ports& ports, const std::string& name_space,
                                                  const std::string& trigger) {
  const auto ask = [&](auto done) {
    ports.engine.read([name_space, trigger, done](const core::State& state) {
      std::map<std::string, RunId> found;
      state.each_run([&](const Cow<core::Run>& run) {
        const std::string* key = orchestration::find_label(run->get_labels(), orchestration::kReviewLabel);
        const std::string* by = orchestration::find_label(run->get_labels(), orchestration::kTriggerLabel);
        if (key != nullptr && by != nullptr && *by == trigger &&
            run->workflow->namespace_name == name_space && !core::is_terminal(run->state) &&
            !run->resumed_from.valid())
          found[*key] = run->id;
        return true;
      });
      done(std::move(found));
    });
  };
  return future_of<std::map<std::string, RunId>>(ask).get();
}

Result<RunId> ended_review(const Ports& ports, const std::string& name_space, const std::string& key) {
  storage::HistoryFilter filter;
  filter.namespace_name = name_space;
  filter.labels.emplace_back(orchestration::kReviewLabel, key);
  EZ_ASSIGN(const storage::HistoryPage ended, ports.engine.history().list(filter, 1, ""));
  return ended.rows.empty() ? RunId() : ended.rows.front().id;
}

}  // namespace ez::teamwork
