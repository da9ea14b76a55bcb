#include "project/ci/jobs.h"
#include <algorithm>
#include "base/ascii.h"
#include "languages/commands.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/ci/readers.h"

namespace ez::project {

static_assert(kCiUnknown == languages::kUnknownValue);

Value laid_over(const Value& base, const Value& over) {
  Value::Map members = base.is_map() ? base.as_map() : Value::Map();
  if (over.is_map()) members.insert(members.end(), over.as_map().begin(), over.as_map().end());
  return members;
}

CiVariables known_variables(const Value& map) {
  CiVariables known;
  if (!map.is_map()) return known;
  for (const auto& [name, value] : map.as_map()) {
    const std::string text = languages::scalar_text(value);
    if (!languages::contains(text, kCiUnknown) && !languages::contains(text, kCiSecret))
      known.emplace_back(name, text);
  }
  return known;
}

Value::List matrix_product(const Value::Map& axes) {
  Value::List rows(1, Value(Value::Map()));
  for (const auto& [name, values] : axes) {
    Value::List longer;
    for (const Value& value : languages::one_or_many(values)) {
      for (std::size_t i = 0; i < rows.size() && longer.size() < kMaxMatrixRows * 4; ++i)
        longer.emplace_back(rows[i]).set(name, value);
    }
    rows = std::move(longer);
  }
  return rows;
}

void add_ci_job(std::vector<CiJob>& jobs, CiJob job) {
  const auto is_same_toolchain = [](const CiAction& a, const CiAction& b) {
    return !a.name.ends_with("toolchain") || a.with == b.with;
  };
  const auto is_same = [&](const CiJob& other) {
    return other.file == job.file && other.name == job.name && other.env == job.env &&
           std::ranges::equal(other.actions, job.actions, is_same_toolchain) &&
           std::ranges::equal(other.commands, job.commands, [](const CiCommand& a, const CiCommand& b) {
             return a.script == b.script && a.folder == b.folder && a.env == b.env &&
                    a.may_fail == b.may_fail;
           });
  };
  if (std::ranges::any_of(jobs, is_same)) return;
  if (jobs.size() >= kMaxCiJobs) return add_unread_jobs(jobs);
  jobs.push_back(std::move(job));
}

void add_unread_jobs(std::vector<CiJob>& jobs) {
  if (std::ranges::none_of(jobs, &CiJob::is_unread)) jobs.emplace_back().is_unread = true;
}

CiJob unless_deployed(const Value& written, CiJob job) {
  if (written.find("environment") == nullptr) return job;
  return {.file = job.file, .name = job.name, .withheld = std::move(job.commands)};
}

std::string output_variable(const std::string& step, const std::string& name) {
  std::string variable = "STEP_" + step + "_" + name;
  std::ranges::replace_if(
      variable, [](char c) { return !is_letter_or_digit(c); }, '_');
  return variable;
}

std::vector<CiJob> read_ci(const languages::FileTree& tree) {
  std::vector<CiJob> jobs = read_github_actions(tree);
  for (CiJob& job : read_gitlab_ci(tree)) add_ci_job(jobs, std::move(job));
  return jobs;
}

}  // namespace ez::project
