#include "mcp/evidence.h"

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/value_members.h"
#include "http/url.h"

namespace ez::mcp {
namespace {

constexpr std::size_t kMaxCommandCharacters = 200;
constexpr std::size_t kMaxPromptCharacters = 80;

std::string quoted_check(std::string_view command) {
  command = strip(command);
  return command.empty() || command == "true" ? "" : "`" + clipped(command, kMaxCommandCharacters) + "`";
}

bool is_merged(const Value& task) { return !task.string_or("merged_head", "").empty(); }

}  // namespace

Evidence::Evidence(Backend& backend, const Value& run) {
  if (run.find("goal") != nullptr) return;  // its requirements are the evidence
  const auto workflow = backend.get("/v1/workflows/" + http::percent_encode(run.string_or("workflow", "")) +
                                    "?version=" + std::to_string(run.int_or("version", 0)));
  if (workflow.ok()) definition_ = member_at(*workflow, "definition");
}

std::string_view Evidence::declared(const Value& task, std::string_view key) const {
  for (const Value& one : list_at(definition_, "tasks")) {
    if (one.string_or("id", "") == task.string_or("group", task.string_or("id", "")))
      return one.string_or(key, "");
  }
  return "";
}

std::string Evidence::prompt_of(const Value& task) const {
  const std::string_view prompt = declared(task, "prompt");
  return clipped(prompt.substr(0, prompt.find('\n')), kMaxPromptCharacters);
}

std::string Evidence::commands_of(const Value& task) const {
  const std::string own = quoted_check(declared(task, "verify"));
  const std::string gate = quoted_check(definition_.string_or("gate", ""));
  if (gate.empty() || gate == own) return own;
  return own.empty() ? gate : own + " and " + gate;
}

bool Evidence::is_checked(const Value& task) const {
  return member_at(task, "merge_check").bool_or("passed", false) &&
         (definition_.is_null() || !commands_of(task).empty());
}

std::string Evidence::verdict(const Value& run) const {
  int merged = 0, unchecked = 0;
  for (const Value& task : list_at(run, "tasks")) {
    if (!is_merged(task)) continue;
    ++merged;
    if (!is_checked(task) || !member_at(task, "final_check").bool_or("passed", true)) ++unchecked;
  }
  if (merged == 0 || definition_.is_null()) return "";
  if (unchecked == 0) return " Checked: every change passed its check on the merged tree.";
  return " Not checked: " + std::to_string(unchecked) + " of " + std::to_string(merged) + " changes.";
}

std::string Evidence::of_task(const Value& task) const {
  if (!is_merged(task)) return "";
  if (!is_checked(task)) return "not checked";
  std::string out = (definition_.is_null() ? "its check" : commands_of(task)) + " passed on the merged tree";
  const Value& last = member_at(task, "final_check");
  if (member_at(last, "passed").is_bool())
    out += last.bool_or("passed", false) ? " and on the final tree" : ", but not on the final tree";
  const Value& evidence = member_at(task, "evidence");
  if (evidence.bool_or("red_before", false)) out += "; it failed without the change";
  if (evidence.bool_or("flaky", false)) out += "; it is flaky";
  for (const auto& [key, label] : {std::pair{"new_tests", "; new tests: "},
                                   {"protected_changes", "; changed protected files: "},
                                   {"doubts", "; flagged for review: "}}) {
    if (!list_at(evidence, key).empty()) out += label + to_json(member_at(evidence, key));
  }
  return out;
}

}  // namespace ez::mcp
