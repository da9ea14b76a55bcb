#include "orchestration/goal/judging.h"

#include <algorithm>
#include <map>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/failed_journeys.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/test_files.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kRequirementsOfJudge = 36;
constexpr std::size_t kMaxFilesOfJudge = 5;  // they fit into its output
constexpr std::int64_t kMaxFixesOfFile = 2;
constexpr std::size_t kMaxJudgesNotes = 200;
constexpr std::size_t kMaxToldFailures = 16 * 1024;
constexpr std::string_view kUnshownFault = "The judge suspects a fault that no requirement's example shows: ";

bool needs_example(const Requirement& one) { return one.of_job && one.accepted && is_in_force(one); }

bool is_new_to_judges(const Step& step) {
  return step.is_job && step.outcome == Outcome::kDone && !step.is_with_judge;
}

bool is_outdated(const Goal& goal, const ExampleFile& file) {
  return (file.is_due || file.merges != goal.explored.merges) &&
         (!file.unsettled.empty() || !requirements_in(goal, file).empty());
}

// An objection has the line "PATH: WHY" for each file.
bool objects_to(const ExampleFile& file, const Requirement& one) {
  return ("\n" + file.objection).find("\n" + one.test + ": ") != std::string::npos;
}

const ExampleFile* example_file_of(const Goal& goal, const Requirement& one) {
  const auto found = std::ranges::find_if(goal.explored.examples, [&](const ExampleFile& file) {
    return std::ranges::count(file.requirements, one.id) != 0;
  });
  return found == goal.explored.examples.end() ? nullptr : &*found;
}

std::vector<std::string> ids_with(const Goal& goal, Example example) {
  std::vector<std::string> ids;
  for (const Requirement& one : goal.requirements) {
    if (needs_example(one) && one.example == example) ids.push_back(one.id);
  }
  return ids;
}

std::string free_example_path(const Goal& goal, const std::vector<Index>& requirements,
                              const Moment& moment) {
  const Requirement* first = requirements.empty() ? nullptr : &goal.requirements[requirements[0]];
  std::string name = first != nullptr ? first->id : "", sibling = first != nullptr ? first->test : "";
  std::erase_if(name, [](char c) { return c < '0' || c > '9'; });
  if (goal.design.skeleton == kNone)
    name += "_" + moment.head.substr(0, 6);  // earlier runs have left files too
  for (const Requirement& one : goal.requirements) {
    if (sibling.empty() && one.of_job) sibling = one.test;
  }
  for (int number = 1;; ++number) {
    std::string path =
        test_file_beside(sibling, "Examples" + name + (number == 1 ? "" : "_" + std::to_string(number)));
    if (std::ranges::count(goal.explored.examples, path, &ExampleFile::path) == 0 &&
        std::ranges::count(goal.requirements, path, &Requirement::test) == 0)
      return path;
  }
}

ExampleFile& add_example_file(Goal& goal, const std::vector<Index>& requirements, const Moment& moment) {
  ExampleFile file;
  file.path = free_example_path(goal, requirements, moment);
  file.is_due = true;
  for (const Index index : requirements) {
    file.requirements.push_back(goal.requirements[index].id);
    for (ExampleFile& older : goal.explored.examples)
      std::erase(older.requirements, file.requirements.back());
  }
  return goal.explored.examples.emplace_back(std::move(file));
}

void assign_example_files(Goal& goal, const Moment& moment) {
  std::vector<ExampleFile>& files = goal.explored.examples;
  for (Step& job : goal.steps) {
    if (!is_new_to_judges(job)) continue;
    job.is_with_judge = true;
    std::vector<Index> own = job.requirements;
    // A planner's second try has to pass the example that the first one failed.
    std::erase_if(own, [&](Index index) {
      const Requirement& one = goal.requirements[index];
      return !needs_example(one) || example_file_of(goal, one) != nullptr;
    });
    const auto fixed = std::ranges::find(files, job.examples, &ExampleFile::path);
    ExampleFile& file = fixed != files.end() ? *fixed : add_example_file(goal, own, moment);
    file.author = job.id;
    file.unsettled.push_back(job.id);
    for (ExampleFile& each : files) each.is_due = true;
  }
  std::map<std::string, std::vector<Index>> of_earlier_runs;  // by test file
  for (const std::string& id : ids_with(goal, Example::kMissing)) {
    const Index index = goal.find_requirement(id);
    if (example_file_of(goal, goal.requirements[index]) == nullptr)
      of_earlier_runs[goal.requirements[index].test].push_back(index);
  }
  for (const auto& [test, requirements] : of_earlier_runs) add_example_file(goal, requirements, moment);
}

Step& add_judge(Goal& goal, const std::vector<ExampleFile*>& files, const Moment& moment) {
  Step added;
  added.role = Role::kExplore;
  added.judges = true;
  added.id =
      std::string(kJudgeIdPrefix) + std::to_string(std::ranges::count_if(goal.steps, &Step::judges) + 1);
  added.agent = other_agent(goal, goal.agents.front());
  added.commit = moment.head;
  added.origin = goal.find_step(files[0]->judge);
  added.looks = added.origin != kNone && goal.steps[added.origin].looks;
  added.title = added.origin == kNone ? "Judge the product" : "Run the judge's examples again";
  Step& judge = goal.steps[goal.add_step(std::move(added))];
  for (ExampleFile* file : files) {
    file->judge = judge.id;
    file->merges = goal.explored.merges;
    file->is_due = true;  // until that step ends
    std::ranges::copy(requirements_in(goal, *file), std::back_inserter(judge.requirements));
  }
  return judge;
}

// As few as it takes, with equal shares. The one with the smallest also looks at the pages.
void add_new_judges(Goal& goal, const std::vector<ExampleFile*>& files, const Moment& moment) {
  std::size_t total = 0, given = 0;
  for (const ExampleFile* file : files) total += file->requirements.size();
  const std::size_t judges = std::max<std::size_t>((total + kRequirementsOfJudge - 1) / kRequirementsOfJudge,
                                                   (files.size() + kMaxFilesOfJudge - 1) / kMaxFilesOfJudge);
  const auto first = std::ssize(goal.steps);
  std::vector<ExampleFile*> share;
  std::size_t last_place = 0;
  for (ExampleFile* file : files) {
    const std::size_t place = (2 * given + file->requirements.size()) * judges / (2 * total + 1);
    if (!share.empty() && (place != last_place || share.size() == kMaxFilesOfJudge))
      add_judge(goal, std::exchange(share, {}), moment);
    share.push_back(file);
    given += file->requirements.size();
    last_place = place;
  }
  add_judge(goal, share, moment);
  std::ranges::min_element(goal.steps.begin() + first, goal.steps.end(), {}, [](const Step& one) {
    return one.requirements.size();
  })->looks = true;
}

void note_for_person(Goal& goal, Change& change, std::string text) {
  std::vector<std::string>& notes = goal.explored.notes;
  change.lines.push_back("! " + excerpt(text));
  if (notes.size() == kMaxJudgesNotes) notes.emplace_back("The outputs of the judges' tasks have more.");
  if (notes.size() < kMaxJudgesNotes && std::ranges::count(notes, text) == 0)
    notes.push_back(std::move(text));
}

void hand_to_author(Goal& goal, ExampleFile& file, Step fix, const Moment& moment) {
  if (file.fixes >= kMaxFixesOfFile || goal.steps.size() >= kMaxPlanSteps) {
    for (const Index index : fix.requirements) goal.requirements[index].set_aside = true;
    return;
  }
  ++file.fixes;
  std::vector<std::string> ids;
  for (const Index index : fix.requirements) ids.push_back(goal.requirements[index].id);
  fix.is_job = true;
  fix.origin = goal.find_step(file.author);
  const bool has_author = fix.origin != kNone && !goal.steps[fix.origin].agent.empty();
  fix.agent = has_author ? goal.steps[fix.origin].agent : goal.agents.front();
  fix.id = file.fixes > 1 && has_author ? file.author
                                        : "fix-" + (has_author ? file.author.substr(0, 50) : "examples");
  fix.title = ids.empty() ? "Restore weakened tests" : excerpt("Fix " + name_list(ids));
  fix.size = "small";
  fix.examples = file.path;
  fix.runs_suite = !file.objection.empty() || goal.explored.examples.size() == 1;
  fix.prompt = shortened(file.objection + fix.prompt, kMaxToldFailures);
  add_work(goal, std::move(fix), kNone, moment.head);
}

// `said`: {text, examples: {ID: {result, why, printed}}, settled, objection, changed: [text]}.
void take_example_file(Goal& goal, ExampleFile& file, const Value& said, Change& change,
                       const Moment& moment) {
  if (const std::string_view text = said.string_or("text", "");
      !text.empty() && text.size() <= kMaxExampleFileBytes)
    file.text = text;
  Step fix;
  for (const Index index : requirements_in(goal, file)) {
    Requirement& one = goal.requirements[index];
    const Value& shown = member_at(member_at(said, "examples"), one.id);
    const std::string why = finding_line(shown, "why");
    one.example = Example::kMissing;
    for (const Example result : {Example::kPasses, Example::kFails, Example::kImpossible}) {
      if (shown.string_or("result", "") == to_text(result)) one.example = result;
    }
    if (one.example == Example::kImpossible && !why.empty())
      note_for_person(goal, change, one.id + " can have no example: " + why);
    if (shown.bool_or("corrected", false))
      note_for_person(goal, change, "The judge corrected its example of " + one.id + ".");
    if (one.example == Example::kPasses && !why.empty())
      note_for_person(goal, change, std::string(kUnshownFault) + one.id + ": " + why);
    if (one.example != Example::kFails) continue;
    one.state = Standing::kBroken;
    one.note = "its example fails: " + why;
    note_for_person(goal, change, "An example of " + one.id + " failed: " + why);
    fix.requirements.push_back(index);
    fix.prompt +=
        "\n\n" + one.id + ": " + why + "\n" + shortened(shown.string_or("printed", ""), kMaxSummaryBytes);
  }
  if (said.is_null()) return;
  file.objection = shortened(said.string_or("objection", ""), kMaxSummaryBytes);
  if (file.objection.empty() && said.bool_or("settled", false)) file.unsettled.clear();
  for (const std::string& text : texts_at(said, "changed", kMaxJudgesNotes))
    note_for_person(goal, change, shortened(text, kMaxNoteBytes));
  if (!fix.requirements.empty() || !file.objection.empty())
    hand_to_author(goal, file, std::move(fix), moment);
}

}  // namespace

std::vector<Index> requirements_in(const Goal& goal, const ExampleFile& file) {
  std::vector<Index> indexes;
  for (const std::string& id : file.requirements) {
    const Index index = goal.find_requirement(id);
    if (index != kNone && needs_example(goal.requirements[index])) indexes.push_back(index);
  }
  return indexes;
}

bool begin_judgement(Goal& goal, const Moment& moment) {
  assign_example_files(goal, moment);
  std::map<std::string, std::vector<ExampleFile*>> due;  // by their last judge
  for (ExampleFile& file : goal.explored.examples) {
    if (is_outdated(goal, file)) due[file.judge].push_back(&file);
  }
  for (const auto& [judge, files] : due) {
    if (!judge.empty()) add_judge(goal, files, moment);
  }
  if (due.contains("")) add_new_judges(goal, due.at(""), moment);
  return !due.empty();
}

void end_judgement(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  if (ending.outcome == Outcome::kDropped || ending.out_of_money) return;  // the next run goes on with it
  const std::string task = goal.steps[index].id;
  Change change{moment.now_ms, task, "the product was judged", "", {}};
  if (ending.outcome == Outcome::kFailed)
    note_for_person(goal, change, task + " failed: " + excerpt(ending.message));
  for (ExampleFile& file : goal.explored.examples) {
    if (file.judge != task) continue;
    file.is_due = false;
    take_example_file(goal, file, member_at(member_at(ending.output, "files"), file.path), change, moment);
  }
  for (const std::string& text : texts_at(ending.output, "unplaced", kMaxJudgesNotes))
    note_for_person(goal, change, std::string(kUnshownFault) + excerpt(text));
  take_gaps(goal, task, list_at(ending.output, "gaps"), change);
  if (!change.lines.empty()) add_change(goal, std::move(change));
  if (list_at(ending.output, "journeys").empty() && ending.output.find("not_seen") == nullptr) return;
  std::vector<Exploration>& rounds = goal.explored.rounds;
  rounds.push_back({task, {}, rounds.empty() ? 0 : rounds.back().work, "", "", {}});
  end_exploration(goal, index, ending, moment);
}

void judge_again(Goal& goal) {
  for (ExampleFile& file : goal.explored.examples) {
    file.is_due = true;
    file.fixes = std::min(file.fixes, kMaxFixesOfFile - 1);
  }
}

void note_report_of_job(Goal& goal, Index job, const std::string& text) {
  Change unused;
  note_for_person(goal, unused,
                  "Job " + goal.steps[job].id + " reports: " + shortened(text, kMaxSummaryBytes));
}

void overrule_objections(Goal& goal, const Requirement& waived) {
  for (ExampleFile& file : goal.explored.examples) {
    if (!objects_to(file, waived)) continue;
    std::vector<std::string> rest = split_ended(file.objection, '\n');
    std::erase_if(rest, [&](const std::string& line) { return line.starts_with(waived.test + ": "); });
    file.objection = join_texts(rest, "\n");
    if (rest.empty()) file.unsettled.clear();
    goal.explored.notes.push_back("The waiver of " + waived.id + " overrules the judge's objection to " +
                                  waived.test + ".");
  }
}

Example lasting_example(const Goal& goal, const Requirement& requirement) {
  if (requirement.example != Example::kPasses) return requirement.example;
  const auto may_have_weakened = [&](const ExampleFile& file) {
    return file.objection.empty() ? !file.unsettled.empty() : objects_to(file, requirement);
  };
  const auto suspects_it = [lead = std::string(kUnshownFault) + requirement.id +
                                   ":"](const std::string& note) { return note.starts_with(lead); };
  const ExampleFile* own = example_file_of(goal, requirement);
  const bool is_doubted = (own != nullptr && is_outdated(goal, *own)) ||
                          std::ranges::any_of(goal.steps, is_new_to_judges) ||
                          std::ranges::any_of(goal.explored.examples, may_have_weakened) ||
                          std::ranges::any_of(goal.explored.notes, suspects_it);
  return is_doubted ? Example::kMissing : Example::kPasses;
}

std::string judgement_shortfall(const Goal& goal) {
  const std::vector<ExampleFile>& files = goal.explored.examples;
  if (std::ranges::any_of(goal.steps, is_new_to_judges) ||
      std::ranges::any_of(files, [&](const ExampleFile& file) { return is_outdated(goal, file); }))
    return "the product is not judged yet";
  if (const auto ids = ids_with(goal, Example::kMissing); !ids.empty())
    return "no judge has given an example of " + name_list(ids);
  for (const ExampleFile& file : files) {
    if (!file.objection.empty()) return "the judge objects to edits of tests: " + excerpt(file.objection);
    if (!file.unsettled.empty())
      return "no judge has accepted what " + name_list(file.unsettled) + " did to earlier tests";
  }
  return "";
}

std::string unjudged_text(const Goal& goal) {
  const std::vector<std::string> ids = ids_with(goal, Example::kImpossible);
  if (!ids.empty()) return "no independent example can show " + name_list(ids);
  const auto is_suspicion = [](const std::string& note) { return note.starts_with(kUnshownFault); };
  return std::ranges::any_of(goal.explored.notes, is_suspicion)
             ? "the judge suspects a fault that no example shows"
             : "";
}

std::vector<std::string> judgement_notes(const Goal& goal) {
  std::vector<std::string> notes = goal.explored.notes;
  std::size_t all = 0, passing = 0;
  for (const ExampleFile& file : goal.explored.examples) {
    for (const Index index : requirements_in(goal, file)) {
      ++all;
      if (goal.requirements[index].example == Example::kPasses && !file.is_due) ++passing;
    }
  }
  if (all > 0)
    notes.push_back("Another agent's examples pass for " + std::to_string(passing) + " of " +
                    std::to_string(all) + " new or changed requirements.");
  return notes;
}

}  // namespace ez::orchestration::goals
