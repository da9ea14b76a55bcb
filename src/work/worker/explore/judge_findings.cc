#include "worker/explore/judge_findings.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "prompts/prompts.h"
#include "worker/explore/explore_step.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxJudgesReason = 600;
constexpr std::size_t kMaxExamplesOutput = 6 * 1024;

// Of the entry of `list` whose `key` is `name`; empty: there is none.
std::string judges_words(const Value& said, std::string_view list, std::string_view key,
                         const std::string& name, std::string_view member = "why") {
  for (const Value& entry : list_at(said, list)) {
    if (entry.string_or(key, "") == name) return shortened(entry.string_or(member, ""), kMaxJudgesReason);
  }
  return "";
}

// A failure goes to the author even if the judge does not explain it.
Value weigh_examples(const JudgedFile& file, const Value& said, Value::List& notes, WeighedFindings& out) {
  Value examples{Value::Map{}};
  std::vector<std::string> missing, unexpected, unshown, unasserted, unproven;
  std::string failures;
  for (const std::string& id : texts_at(file.asked, "impossible"))
    examples.set(id, Value::Map{{"result", "impossible"}});
  for (const std::string& id : file.requirements()) {
    const std::string fault = judges_words(said, "faults", "requirement", id),
                      excuse = judges_words(said, "impossible", "requirement", id);
    const bool is_unproven = file.passes(id) && std::ranges::contains(file.unproven, id);
    const std::string kept = is_unproven ? judges_words(said, "kept", "requirement", id) : "";
    if (!kept.empty())
      notes.emplace_back(id + " held before the work, as its judge says: " + printable(kept));
    if (is_unproven && kept.empty()) {
      unproven.push_back(id);
    } else if (file.passes(id)) {
      examples.set(id, Value::Map{{"result", "passes"},
                                  {"corrected", std::ranges::count(file.failed_before, id) != 0},
                                  {"why", fault}});
      if (!fault.empty()) unshown.push_back(id);
    } else if (file.results.contains(id)) {
      const std::string& printed = file.results.at(id);
      examples.set(
          id,
          Value::Map{{"result", "fails"}, {"why", fault.empty() ? printed : fault}, {"printed", printed}});
      if (fault.empty()) unexpected.push_back(id);
      if (fault.empty()) failures += printed;
    } else if (!excuse.empty()) {
      examples.set(id, Value::Map{{"result", "impossible"}, {"why", excuse}});
    } else {
      (std::ranges::contains(file.unasserted, id) ? unasserted : missing).push_back(id);
    }
  }
  if (!missing.empty())
    out.problems.push_back("no example of " + name_list(missing) + " ran in " + file.path);
  if (!unasserted.empty())
    out.problems.push_back("the examples of " + name_list(unasserted) + " in " + file.path +
                           " have no assertion, so they show nothing");
  if (!unproven.empty())
    out.problems.push_back("the examples of " + name_list(unproven) + " in " + file.path +
                           " also pass without the work, so they show nothing. Aim them at what is new, or "
                           "name the requirement in `kept` if it only keeps what the product did before");
  if (!unshown.empty())
    out.problems.push_back("`faults` names " + name_list(unshown) + ", whose examples pass");
  if (!unexpected.empty()) {
    out.problems.push_back("examples of " + name_list(unexpected) + " fail");
    out.details += prompts::text("goal/judge-failing") + "\n" + failures + "\n";
  }
  const std::string printed = shortened(file.printed, kMaxExamplesOutput);
  if ((!missing.empty() || !unexpected.empty()) && out.details.find(printed) == std::string::npos)
    out.details += printed + "\n";
  return examples;
}

void weigh_edits(const protocol::GoalWork& goal, const JudgedFile& file, const Value& said,
                 Value::List changed, Value& result, WeighedFindings& out) {
  std::string objection;
  bool is_settled = true;
  for (const EditedTestFile& edit : file.edits) {
    const std::string why = judges_words(said, "weakened", "file", edit.path),
                      quote = judges_words(said, "asked", "file", edit.path, "quote");
    if (!why.empty()) objection.append(edit.path).append(": ").append(printable(why)) += "\n";
    if (!why.empty() || edit.changed.empty()) continue;
    if (is_quote_of(goal, quote, true)) {
      changed.emplace_back(
          "Behaviour changed in " + std::to_string(edit.changed.size()) + " of the tests in " + edit.path +
          (is_quote_of(goal, quote, false) ? ", as asked: \"" : ", as a requirement says: \"") + quote +
          "\"");
      continue;
    }
    is_settled = false;
    out.problems.push_back(
        edit.path +
        " needs an entry in `weakened`, or one in `asked` with an unbroken passage of the person's words");
  }
  result.set("objection", std::move(objection));
  result.set("changed", std::move(changed));
  result.set("settled", is_settled);
}

}  // namespace

WeighedFindings weigh_findings(const protocol::GoalWork& goal, const std::vector<JudgedFile>& files,
                               const Value& said) {
  WeighedFindings out{Value::Map{}, {}, ""};
  std::vector<std::string> known;
  for (const JudgedFile& file : files) {
    Value::List notes;
    Value result = Value::Map{{"examples", weigh_examples(file, said, notes, out)}};
    if (file.text != file.asked.string_or("text", "")) result.set("text", file.text);
    weigh_edits(goal, file, said, std::move(notes), result, out);
    out.files.set(file.path, std::move(result));
    for (const std::string& stray : file.strays) {
      if (std::ranges::count(out.unplaced, Value(stray)) != 0) continue;
      out.problems.push_back(
          "a test fails that names none of your requirements; rename, correct or remove it: " + stray);
      out.unplaced.emplace_back(stray);
    }
    std::ranges::copy(file.requirements(), std::back_inserter(known));
  }
  for (const Value& fault : list_at(said, "faults")) {
    const std::string id = shortened(fault.string_or("requirement", ""), 40);
    if (std::ranges::count(known, id) != 0) continue;
    out.problems.push_back(id + " is not yours; show that fault in an example of your nearest requirement");
    out.unplaced.emplace_back(id + ": " + shortened(fault.string_or("why", ""), kMaxJudgesReason));
  }
  return out;
}

}  // namespace ez::agents
