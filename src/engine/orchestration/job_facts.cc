#include "orchestration/job_facts.h"

namespace ez::orchestration {
namespace {

constexpr std::pair<std::string_view, std::string JobFacts::*> kStoredJobFacts[] = {
    {"kind", &JobFacts::kind},           {"repository", &JobFacts::repository},
    {"branch", &JobFacts::branch},       {"head", &JobFacts::head},
    {"continues", &JobFacts::continues}, {"applies", &JobFacts::applies},
    {"outcome", &JobFacts::outcome},     {"headline", &JobFacts::headline},
    {"base", &JobFacts::base},           {"question", &JobFacts::question},
    {"reason", &JobFacts::reason},       {"change", &JobFacts::change},
    {"bugs", &JobFacts::bugs},           {"doubts", &JobFacts::doubts},
    {"fixes", &JobFacts::fixes},         {"fixed_key", &JobFacts::fixed_key}};

}  // namespace

Value to_value(const JobFacts& facts) {
  Value::Map members;
  for (const auto& [name, member] : kStoredJobFacts) {
    if (!(facts.*member).empty()) members.emplace_back(name, facts.*member);
  }
  if (facts.bugs_fixed > 0) members.emplace_back("bugs_fixed", facts.bugs_fixed);
  return members;
}

JobFacts read_job_facts(const Value& value) {
  JobFacts facts;
  for (const auto& [name, member] : kStoredJobFacts) facts.*member = value.string_or(name, "");
  facts.bugs_fixed = value.int_or("bugs_fixed", 0);
  return facts;
}

}  // namespace ez::orchestration
