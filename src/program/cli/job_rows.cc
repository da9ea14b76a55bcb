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

Result<std::vector<JobRow>> list_jobs(Api& api, const std::string& query) {
  EZ_ASSIGN(const Value answer, api.get("/v1/jobs?limit=2000" + query));
  std::vector<JobRow> jobs;
  for (const Value& job : list_at(answer, "items")) {
    const auto text = [&](std::string_view key) { return std::string(job.string_or(key, "")); };
    jobs.push_back({text("run"), texts_at(job, "runs"), texts_at(job, "checks"), text("kind"), text("title"),
                    text("repository"), text("status"), text("detail"), text("outcome"),
                    job.int_or("cost_microusd", 0), job.int_or("subscription_microusd", 0),
                    parse_time(text("created_at")), parse_time(text("changed_at"))});
  }
  return jobs;
}

std::string job_status_of(Api& api, const std::string& run) {
  const auto jobs = list_jobs(api, "&run=" + encode(run));
  if (!jobs.ok() || jobs->empty()) return "";
  const JobRow& job = jobs->front();
  if (job.run == run) return job.status_text();
  const bool is_earlier = std::ranges::find(job.runs, run) < std::ranges::find(job.runs, job.run);
  return is_earlier ? "continued by " + printable(job.run) : "";
}

}  // namespace ez::cli
