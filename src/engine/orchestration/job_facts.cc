#include "orchestration/job_facts.h"

namespace ez::orchestration {
namespace {

constexpr std::pair<std::string_view, std::string JobFacts::*> kStoredJobFacts[] = {
    {"kind", &JobFacts::kind},       {"repository", &JobFacts::repository}, {"branch", &JobFacts::branch},
    {"head", &JobFacts::head},       {"continues", &JobFacts::continues},   {"applies", &JobFacts::applies},
    {"outcome", &JobFacts::outcome}, {"headline", &JobFacts::headline}};

}  // namespace

Value to_value(const JobFacts& facts) {
  Value::Map members;
  for (const auto& [name, member] : kStoredJobFacts) {
    if (!(facts.*member).empty()) members.emplace_back(name, facts.*member);
  }
  return members;
}

JobFacts read_job_facts(const Value& value) {
  JobFacts facts;
  for (const auto& [name, member] : kStoredJobFacts) facts.*member = value.string_or(name, "");
  return facts;
}

}  // namespace ez::orchestration
