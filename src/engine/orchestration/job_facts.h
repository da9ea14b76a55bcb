// What a list of jobs needs of one run. History keeps it in the run's digest. Pure.
#pragma once

#include <string>

#include "base/value.h"

namespace ez::orchestration {

struct JobFacts {
  std::string kind;  // change, goal or review; check: of an apply; empty: the run belongs to no job
  std::string repository{}, branch{}, head{};
  std::string continues{};            // the run before it in its job
  std::string applies{};              // of a check: the value of kAppliesLabel
  std::string outcome{}, headline{};  // of its verdict, once it has ended
  std::string waits_for{};            // what a person has to do, while it is live
  std::string base{};                 // the commit on which it began, if the run knows it
  std::string question{}, reason{};   // what its agent asks, or else why it has stopped
  std::int64_t bugs_fixed = 0;        // that its reviewer caught
  // Of a review: the change's name and who asked, and the keys of its open findings, each with a blank behind
  // it.
  std::string change{}, bugs{}, doubts{};
  std::string fixes{}, fixed_key{};  // of a fix: the review's run, and the finding
};

[[nodiscard]] Value to_value(const JobFacts& facts);
[[nodiscard]] JobFacts read_job_facts(const Value& value);

}  // namespace ez::orchestration
