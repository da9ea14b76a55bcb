// What the explorers of a goal have tried and found (exploration.h). Steps and requirements are named by
// their ids, because findings outlive the run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/value.h"

namespace ez::orchestration::goals {

struct Exploration {
  std::string task;
  std::vector<std::string> milestones;  // that it is the first to explore
  std::int64_t work = 0;                // so many tasks were done when it began
  std::string result;                   // "explored", "no_product" or "not_run"; empty: none yet
  std::string note;                     // why it did not run
  Value journeys;                       // [{name, result}]
};

// A journey whose failure ez has reproduced.
struct FailedJourney {
  std::string requirement;  // that was made of it
  std::string task;         // that found it
  std::string name;
  std::string quote;  // the words that it contradicts
  std::string expected;
  std::string observed;
  std::string helpers;
  std::string script;
  std::string place;  // where the script fails
  std::string state;  // "open", "fixed", "still_fails" or "not_replayed"
  std::int64_t fixes = 0;
};

// Asked for, and covered by no requirement.
struct Gap {
  std::string id;
  std::string task;
  std::string quote;
  std::string missing;
  std::string answer;       // the planner's; empty: none yet
  std::string requirement;  // that covers it now; empty: none
};

// A judge's tests of the requirements of one job (judging.h).
struct ExampleFile {
  std::string path;
  std::string text;  // as the judge last handed it in
  std::vector<std::string> requirements;
  std::string judge;                   // the newest step that has it
  std::string author;                  // the newest job; empty: it was of an earlier run
  std::vector<std::string> unsettled;  // jobs whose edits of earlier tests no judge has accepted
  std::string objection;               // to those edits
  std::int64_t merges = 0;             // Explored::merges when its judge began
  bool is_due = false;                 // it needs a judge, even without a further merge
  std::int64_t fixes = 0;
};

struct Explored {
  std::vector<Exploration> rounds;
  std::vector<FailedJourney> failures;
  std::vector<Gap> gaps;
  std::vector<ExampleFile> examples;
  std::vector<std::string> notes;     // of judges, for the person
  std::int64_t merges = 0;            // that have changed a product of jobs
  std::vector<std::string> unwanted;  // texts of requirements that earlier runs have dropped
  std::int64_t final_rounds = 0;      // of the finished product, since a person last asked for something
};

}  // namespace ez::orchestration::goals
