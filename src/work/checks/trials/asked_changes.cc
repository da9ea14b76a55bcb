#include "checks/trials/asked_changes.h"

#include <algorithm>

#include "base/json.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/plan/request.h"
#include "checks/reading/check_text.h"
#include "checks/trials/like_flags.h"
#include "prompts/prompts.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxFlags = 50;
constexpr std::size_t kFewFlags = 10;               // that are shown one by one
constexpr std::size_t kFlagLinesBytes = 10 * 1024;  // of all flags
constexpr std::size_t kMaxFlagTitle = 160;
constexpr std::size_t kMaxNotedQuote = 160;

// Nullopt unless each answer to that flag says that it was asked for, and one has a true quote.
std::optional<std::string> quote_for_flag(std::int64_t id, const Value& answers, const AskedWords& asked) {
  std::optional<std::string> quote;
  if (!answers.is_list()) return quote;
  for (const Value& answer : answers.as_list()) {
    if (answer.int_or("id", 0) != id) continue;
    if (!answer.bool_or("asked", false)) return std::nullopt;
    if (!quote && asked.has(answer.string_or("quote", ""))) quote.emplace(answer.string_or("quote", ""));
  }
  return quote;
}

std::string flag_line(std::string_view text, std::size_t max_bytes) {
  std::string line = shortened(text, max_bytes);
  std::ranges::replace(line, '\n', ' ');
  return line;
}

// So that they crowd out no other finding.
Finding one_note_of(const std::vector<Finding>& notes, const std::string& quote) {
  Finding all{"change_asked", verdict::Severity::kNote, "",
              std::to_string(notes.size()) + " changes to tests, as asked: \"" + quote + "\""};
  for (const Finding& note : notes) {
    if (all.locations.size() < kMaxListedNames && !note.locations.empty())
      all.locations.push_back(note.place());
  }
  return all;
}

// False: nothing is left of it.
bool keep_unsettled(Finding& open, const std::set<std::string>& settled, const JudgedWork& judged) {
  if (open.kind == "protected_changed") {
    for (const Finding& flag : judged.reviewable) {
      if (!settled.contains(open.test()) || !judged.needed_edits.contains(flag.test())) continue;
      open.locations = flag.locations;
      open.tests = flag.tests;
      open.lines = flag.lines;
    }
    return judged.needed_edits.empty() || !std::ranges::includes(settled, judged.needed_edits);
  }
  std::vector<Finding> parts = open.parts;
  if (std::erase_if(parts, [&](const Finding& part) {
        return may_be_asked(part) && settled.contains(part.test());
      }) == 0)
    return true;
  if (parts.empty()) return false;
  open = finding_of_parts(name_list(finding_texts(parts)), parts);
  return true;
}

}  // namespace

bool may_be_asked(const Finding& part) {
  return part.kind == "expectation_changed" || part.kind == "tests_removed" ||
         part.kind == "tests_vanished" || part.kind == "code_renamed";
}

std::vector<Finding> bounded_flags(std::vector<Finding> flags) {
  if (flags.size() > kFewFlags) flags = group_like_flags(std::move(flags));
  if (flags.size() <= kMaxFlags) return flags;
  std::vector<Finding> out;
  std::map<std::string, std::vector<Finding>> removed;  // by file
  for (Finding& flag : flags) {
    std::vector<Finding>& into = flag.kind == "tests_removed" ? removed[flag.place().file] : out;
    into.push_back(std::move(flag));
  }
  for (const auto& [file, tests] : removed) {
    out.push_back(finding_of_parts(
        "the work deletes " + std::to_string(tests.size()) + " of the tests in " + file, tests));
    out.back().lines.clear();
    for (const Finding& test : tests) out.back().lines += "-" + test.test() + "\n";
  }
  out.resize(std::min(out.size(), kMaxFlags));
  return out;
}

std::string flags_section(const JudgedWork& judged) {
  if (judged.reviewable.empty()) return {};
  const std::size_t room = kFlagLinesBytes / judged.reviewable.size();
  std::string out = "\n" + prompts::text("team/flags") + "\n";
  int id = 0;
  for (const Finding& flag : judged.reviewable) {
    // With the digest, two sections are equal only for the same changes.
    const std::string digest =
        flag.lines.size() > room ? "(digest " + sha256_hex(flag.lines).substr(0, 16) + ")" : "";
    out += quoted_section("Flag " + std::to_string(++id),
                          flag_line(flag.text, kMaxFlagTitle) + "\n" + shortened(flag.lines, room) + digest);
  }
  return out;
}

Value flags_schema() {
  return *parse_json(R"({"type": "array", "items": {
    "type": "object", "required": ["id", "asked"],
    "properties": {"id": {"type": "integer"}, "asked": {"type": "boolean"},
                   "quote": {"type": "string"}, "reason": {"type": "string"}}}})");
}

std::vector<Finding> settle_flags(const protocol::WorkItem& item, const Value& answers, JudgedWork& judged) {
  if (judged.reviewable.empty() && judged.excused_by_words.empty()) return {};
  const AskedWords asked(item);
  std::optional<std::string> for_all;
  if (answers == Value(true) && asked.has(request_of(item))) for_all = request_of(item);
  std::set<std::string> settled;
  std::vector<Finding> notes;
  std::string first_quote;
  std::int64_t id = 0;
  for (const Finding& flag : judged.reviewable) {
    const std::optional<std::string> quote = for_all ? for_all : quote_for_flag(++id, answers, asked);
    if (!quote) continue;
    if (first_quote.empty()) first_quote = flag_line(*quote, kMaxNotedQuote);
    settled.insert(flag.test());
    for (const Finding& part : flag.parts) settled.insert(part.test());
    notes.push_back({"change_asked", verdict::Severity::kNote, "",
                     flag.text + ", as asked: \"" + flag_line(*quote, kMaxNotedQuote) + "\"", flag.locations,
                     flag.tests});
  }
  const std::string shown = flagged_lines(judged.flags);
  if (const std::size_t at = judged.details.find(shown); at != std::string::npos)
    judged.details.erase(at, shown.size());
  std::vector<Finding> raised = std::exchange(judged.excused_by_words, {});
  for (const Finding& open : raised)
    std::erase_if(judged.remarks, [&](const Remark& remark) { return remark.kind == open.kind; });
  std::ranges::move(judged.flags, std::back_inserter(raised));
  judged.flags.clear();
  for (Finding& open : raised) {
    if (keep_unsettled(open, settled, judged)) judged.flags.push_back(std::move(open));
  }
  judged.settled = std::move(settled);
  judged.details = judged.flags.empty() ? "" : flagged_lines(judged.flags) + judged.details;
  return notes.size() > kFewFlags ? std::vector{one_note_of(notes, first_quote)} : notes;
}

}  // namespace ez::agents::checks
