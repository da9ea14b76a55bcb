#include "cli/job_rows.h"

#include <algorithm>

#include "base/value_members.h"
#include "cli/text.h"

namespace ez::cli {

std::string JobRow::status_text() const {
  std::string text = printable(status);
  std::ranges::replace(text, '_', ' ');
  return text;
}

bool JobRow::offers(std::string_view action) const { return std::ranges::count(actions, action) > 0; }

std::string JobRow::cost_text() const {
  return (subscription_microusd > 0 ? "~" : "") + money_text(cost_microusd + subscription_microusd);
}

JobRow read_job_row(const Value& job) {
  const auto text = [&](std::string_view key) { return std::string(job.string_or(key, "")); };
  JobRow row{text("run"),
             texts_at(job, "runs"),
             texts_at(job, "checks"),
             text("kind"),
             text("title"),
             text("repository"),
             text(job.find("shown_status") != nullptr ? "shown_status" : "status"),
             text("detail"),
             text("outcome"),
             job.int_or("cost_microusd", 0),
             job.int_or("subscription_microusd", 0),
             parse_time(text("created_at")),
             parse_time(text("changed_at")),
             text("id"),
             text("note"),
             text("question"),
             text("work"),
             text("review"),
             "",
             texts_at(job, "actions"),
             job.int_or("today_microusd", 0)};
  row.drops_lines = member_at(job, "apply").string_or("phase", "") == "needs_consent";
  row.has_unread = member_at(job, "progress").int_or("unread_messages", 0) > 0;
  if (job.find("added") != nullptr)
    row.size = "+" + std::to_string(job.int_or("added", 0)) + " -" + std::to_string(job.int_or("removed", 0));
  return row;
}

Result<std::vector<JobRow>> list_jobs(Api& api, const std::string& query) {
  EZ_ASSIGN(const Value answer, api.get("/v1/jobs?limit=2000" + query));
  std::vector<JobRow> jobs;
  for (const Value& job : list_at(answer, "items")) jobs.push_back(read_job_row(job));
  return jobs;
}

JobRow job_row_of(Api& api, const std::string& run) {
  const auto jobs = list_jobs(api, "&run=" + encode(run));
  return jobs.ok() && !jobs->empty() ? jobs->front() : read_job_row(Value::Map{{"id", run}, {"run", run}});
}

Result<std::string> discard_job(Api& api, const JobRow& job) {
  if (job.offers("cancel")) {
    EZ_TRY(api.post(run_target(job.run, "/cancel"), Value::Map{}));
    return std::string(job.has_unread ? "Cancelled; the author may not have read your message"
                                      : "Cancelled") +
           ". `ez retry " + printable(job.run) + "` goes on with it.\n";
  }
  EZ_ASSIGN(const Value gone, api.post(run_target(job.run, "/discard"),
                                       job.actions.empty() ? Value::Map{} : Value::Map{{"job", true}}));
  const std::string back = job.actions.empty()
                               ? "git branch NAME " + printable(gone.string_or("commit", "").substr(0, 12))
                               : "ez undo " + printable(gone.string_or("run", ""));
  if (job.offers("undo"))
    return "Discarded. `" + back +
           "` takes its draft out of your files, and a second one brings the job back.\n";
  return "Discarded. `" + back + "` brings it back.\n";
}

std::string job_status_of(Api& api, const std::string& run) {
  const JobRow job = job_row_of(api, run);
  if (job.run == run) return job.status_text();
  const bool is_earlier = std::ranges::find(job.runs, run) < std::ranges::find(job.runs, job.run);
  return is_earlier ? "continued by " + printable(job.run) : "";
}

}  // namespace ez::cli
