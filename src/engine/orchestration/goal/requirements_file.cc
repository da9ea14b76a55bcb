#include "orchestration/goal/requirements_file.h"

#include <algorithm>
#include <charconv>

#include "base/ascii.h"
#include "base/json.h"
#include "base/sha256.h"
#include "orchestration/goal/boxes.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/markdown_lines.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::string_view kAboutFile =
    "`ez goal` writes this file and goes on from it. You may add, change and remove requirements and their "
    "checks.";
constexpr std::string_view kStartOfAbout = kAboutFile.substr(0, 26);
constexpr std::string_view kBeforeBoxLine = ", line ";
constexpr std::size_t kMaxIdBytes = 40;
constexpr std::size_t kFingerprintBytes = 8;

// No line of it can be taken for a part of the file.
std::string quotation(std::string_view text) {
  std::string out;
  for (const MarkdownLine& line : markdown_lines(strip(text)))
    out.append(line.text.empty() ? ">" : "> ").append(line.text) += '\n';
  return out.empty() ? out : out + "\n";
}

std::string on_one_line(std::string_view text) {
  std::string line(strip(text));
  std::ranges::replace_if(line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return line;
}

std::string milestone_line(const Milestone& milestone) {
  return "- Milestone: " + milestone.id + ", " + on_one_line(milestone.title) + "\n";
}

std::string design_lines(const Design& design) {
  if (design.stack.empty()) return "";
  return "- Stack: " + design.stack + "\n- Accounts: " + (design.accounts ? "yes" : "no") +
         (design.starter.bool_or("jobs", false) ? "\n- Starter: `" + to_json(design.starter) + "`" : "") +
         "\n\n";
}

std::string state_words(Standing standing) {
  std::string state(to_text(standing));
  std::ranges::replace(state, '_', ' ');
  return state;
}

// Blanks and line ends do not count.
std::string fingerprint_of(std::string_view text) {
  std::string words(text);
  std::erase_if(words, [](unsigned char c) { return c <= ' '; });
  words = plain_line(words);
  std::erase(words, ' ');
  return sha256_hex(words).substr(0, kFingerprintBytes);
}

std::string section_of(const Goal& goal, const Requirement& requirement) {
  const std::string text = quotation(requirement.text);
  std::string out = "## " + requirement.id + "\n\n" + (text.empty() ? quotation(requirement.id) : text) +
                    "- State: " + state_words(requirement.state) + "\n";
  if (!requirement.note.empty()) out += "- Why: " + on_one_line(requirement.note) + "\n";
  if (requirement.milestone != kNone) out += milestone_line(goal.milestones[requirement.milestone]);
  if (const Value& box = requirement.source; !box.is_null()) {
    out += "- Box: " + on_one_line(box.string_or("file", "")) + std::string(kBeforeBoxLine) +
           std::to_string(box.int_or("line", 1)) + ": " + on_one_line(box.string_or("text", "")) + "\n";
  }
  if (!requirement.test.empty()) out += "- Test file: " + requirement.test + "\n";
  if (requirement.of_job)
    out.append("- Independent example: ").append(to_text(lasting_example(goal, requirement))) += "\n";
  const bool has_check = requirement.accepted && !requirement.test_pending;
  if (has_check && !requirement.writer.empty())
    out += "- Written by: " + on_one_line(requirement.writer) + "\n";
  if (has_check && !text.empty())
    out +=
        "- Fingerprint: " + fingerprint_of(requirement.text) + " " + fingerprint_of(requirement.check) + "\n";
  out += "\n";
  if (!strip(requirement.how).empty()) out += "How to tell:\n\n" + quotation(requirement.how);
  if (!has_check) return out;
  std::string fence = "```";
  while (requirement.check.find(fence) != std::string::npos) fence += '`';
  return out + fence + "sh\n" + requirement.check + (requirement.check.ends_with('\n') ? "" : "\n") + fence +
         "\n\n";
}

bool can_be_id(std::string_view word) {
  const auto fits = [](char c) { return is_letter_or_digit(c) || c == '.' || c == '_' || c == '-'; };
  return !word.empty() && word.size() <= kMaxIdBytes && is_letter_or_digit(word[0]) &&
         std::ranges::all_of(word, fits);
}

// "R1", "R1: text", "**R1** - text" and "export: text" have an id; "Export as CSV" has none.
struct SectionTitle {
  explicit SectionTitle(std::string_view title) : text(title) {
    const std::size_t end = std::min(title.find_first_of(": \t"), title.size());
    std::string_view word = strip(title.substr(0, end), "*`");
    if (end < title.size()) word = strip(word, ".");
    numbered = can_be_id(word) && word.find_first_of("0123456789") != std::string_view::npos;
    if (!can_be_id(word) || (!numbered && end < title.size() && title[end] != ':')) return;
    id = word;
    text = without_list_marker(strip(title.substr(end), ":* \t"));
  }

  std::string_view id, text;
  bool numbered = false;
};

// The value in "- Name: value", in any letter case, also with the name in bold.
std::optional<std::string_view> field_value(std::string_view body, std::string_view name) {
  body = without_list_marker(body);
  const std::size_t colon = body.find(':');
  if (colon == std::string_view::npos || lower(strip(body.substr(0, colon), "* \t")) != name)
    return std::nullopt;
  const bool in_bold = body.starts_with("**") && body.substr(colon + 1).starts_with("**");
  return without_blanks(body.substr(colon + (in_bold ? 3 : 1)));
}

class RequirementsReader {
 public:
  Result<RequirementsFile> read(std::string_view text) {
    goal_.agents.emplace_back("auto");
    goal_.knows_jobs = true;
    if (const std::int64_t line = line_with_zero_byte(text); line != 0)
      return wrong(line, "the file is not UTF-8; save it as UTF-8");
    for (const MarkdownLine& line : markdown_lines(text)) EZ_TRY(read_line(line));
    EZ_TRY(end_section());
    file_.edits = requirement_edits(goal_);
    return std::move(file_);
  }

 private:
  using Kind = MarkdownLine::Kind;

  static Error wrong(std::int64_t line, const std::string& what) {
    return Error(Code::PlanInvalid, "line " + std::to_string(line) + ": " + what,
                 "Correct the file; docs/workflows/goals.md shows its form.");
  }

  Status read_line(const MarkdownLine& line) {
    if (line.kind == Kind::kUnclosedFence)
      return wrong(line.number, "the code block that begins here is never closed");
    if (line.kind == Kind::kFence) EZ_TRY(open_block(line));
    if (line.kind == Kind::kHeading) return read_heading(line);
    if (line.kind == Kind::kText) return read_text(line);
    if (line.kind == Kind::kHidden) return {};
    if (!check_fence_) {
      add_prose(line.text);
    } else if (line.kind == Kind::kCode) {
      // A check may have a CR of its own, so only the line end that its fence has becomes LF.
      const std::size_t indent = std::min(line.text.find_first_not_of(' '), line.text.size());
      section_.check.append(line.text.substr(std::min(indent, check_fence_->indent)))
          .append(line.end == check_fence_->end ? "\n" : line.end);
    }
    return {};
  }

  Status open_block(const MarkdownLine& line) {
    constexpr std::string_view kShells[] = {"", "sh", "bash", "shell", "zsh"};
    check_fence_.reset();
    if (section_.line == 0 ||
        std::ranges::count(kShells, lower(line.body.substr(0, line.body.find(' ')))) == 0)
      return {};
    if (!strip(section_.check).empty())
      return wrong(line.number, "requirement " + section_.id + " has a second check; join the two");
    check_fence_ = line;
    return {};
  }

  Status read_heading(const MarkdownLine& line) {
    const SectionTitle title(line.body);
    if (line.level != 2 && !title.numbered) {
      if (lower(strip(line.body, ":")) == "how to tell") {
        section_.in_how = true;
      } else if (line.level > 1 && lower(line.body) != "check") {
        add_prose(line.body);
      }
      return {};
    }
    EZ_TRY(end_section());
    section_ = {};
    section_.line = line.number;
    section_.id = title.id.empty() ? id_from_title(line.body, kMaxIdBytes) : std::string(title.id);
    if (section_.id.empty()) section_.id = "line-" + std::to_string(line.number);
    if (!title.text.empty()) add_prose(title.text);
    return {};
  }

  Status read_text(const MarkdownLine& line) {
    if (line.text.starts_with("<<<<<<< "))
      return wrong(line.number, "a merge conflict begins here; resolve it first");
    in_about_ = !line.body.empty() && (in_about_ || line.body.starts_with(kStartOfAbout));
    if (line.body.starts_with('>')) {
      const std::string_view rest = line.text.substr(line.text.find('>') + 1);
      add_prose(rest.substr(rest.starts_with(' ') ? 1 : 0));
    } else if (strip(line.body, "-*_").empty()) {  // also a rule
      section_.after_gap = true;
    } else if (const auto milestone = field_value(line.body, "milestone")) {
      return read_milestone(line.number, *milestone);
    } else if (const auto stack = field_value(line.body, "stack"); stack && section_.line == 0) {
      return take(line.number, Value::Map{{"edit", "set_design"}, {"stack", *stack}});
    } else if (const auto accounts = field_value(line.body, "accounts");
               accounts && section_.line == 0 && !goal_.design.stack.empty()) {
      goal_.design.accounts = lower(*accounts) == "yes";
      if (!goal_.design.accounts && lower(*accounts) != "no")
        return wrong(line.number, "Accounts is yes or no");
    } else if (const auto starter = field_value(line.body, "starter");
               starter && section_.line == 0 && starter->starts_with("`{")) {
      const Result<Value> settings = parse_json(strip(*starter, "`"));
      if (!settings.ok()) return wrong(line.number, "Starter: " + settings.error().message());
      return take(line.number, Value::Map{{"edit", "set_design"}, {"starter", *settings}});
    } else if (const auto example = field_value(line.body, "independent example")) {
      section_.example = lower(*example);
    } else if (const auto state = field_value(line.body, "state")) {
      return read_state(line.number, *state);
    } else if (const auto why = field_value(line.body, "why")) {
      section_.why = *why;
    } else if (const auto fingerprint = field_value(line.body, "fingerprint")) {
      section_.fingerprint = *fingerprint;
    } else if (const auto test = field_value(line.body, "test file")) {
      section_.test = strip(*test, "`");
    } else if (const auto writer = field_value(line.body, "written by")) {
      section_.writer = *writer;
    } else if (const auto box = field_value(line.body, "box")) {
      return read_box(line.number, *box);
    } else if (const auto how = field_value(line.body, "how to tell")) {
      section_.in_how = true;
      if (!how->empty()) add_prose(*how);
    } else if (!in_about_) {
      add_prose(line.text);
    }
    return {};
  }

  void add_prose(std::string_view text) {
    std::string& prose = section_.in_how ? section_.how : section_.text;
    if (std::exchange(section_.after_gap, false)) prose += '\n';
    prose.append(text) += '\n';
  }

  Status read_state(std::int64_t line, std::string_view text) {
    std::string words = lower(strip(text, "*`. "));
    std::ranges::replace(words, '_', ' ');
    for (const Standing state :
         {Standing::kOpen, Standing::kHolds, Standing::kBroken, Standing::kUncheckable, Standing::kWaived}) {
      section_.state = state;
      if (words == state_words(state)) return {};
    }
    return wrong(line, "the state is one of open, holds, broken, cannot be checked and waived");
  }

  Status read_milestone(std::int64_t line, std::string_view text) {
    const std::size_t comma = std::min(text.find(','), text.size());
    std::string id(strip(text.substr(0, comma)));
    std::string_view title = comma == text.size() ? "" : strip(text.substr(comma + 1));
    if (!can_be_id(id)) {
      id = id_from_title(text, kMaxIdBytes);
      title = text;
    }
    section_.milestone = id;
    if (text.empty() || goal_.find_milestone(id) != kNone) return {};
    return take(line,
                Value::Map{{"edit", "add_milestone"}, {"id", id}, {"title", title.empty() ? id : title}});
  }

  Status read_box(std::int64_t line, std::string_view text) {
    const std::size_t end_of_path = text.find(kBeforeBoxLine);
    const std::string_view rest =
        end_of_path == std::string_view::npos ? "" : text.substr(end_of_path + kBeforeBoxLine.size());
    const std::size_t colon = rest.find(':');
    std::int64_t number = 0;
    if (colon == std::string_view::npos ||
        std::from_chars(rest.data(), rest.data() + colon, number).ec != std::errc())
      return wrong(line, "a box is written `- Box: PATH, line NUMBER: TEXT`");
    section_.box = Value::Map{
        {"file", text.substr(0, end_of_path)}, {"line", number}, {"text", box_name(rest.substr(colon + 1))}};
    return {};
  }

  Status take(std::int64_t line, const Value& edit) {
    const auto taken = apply_edit(goal_, edit, {Authority::kPerson, "", ""});
    return taken.ok() ? Status() : wrong(line, taken.error().message());
  }

  Status end_section() {
    if (section_.line == 0) {
      file_.description = strip(section_.text + section_.how);
      return {};
    }
    if (strip(section_.text).empty())
      return wrong(section_.line, "requirement " + section_.id + " has no text");
    const bool is_unedited = section_.fingerprint.ends_with(" " + fingerprint_of(section_.check));
    // The check was written for another text, and nobody has changed it since.
    const bool outdated = is_unedited && !section_.fingerprint.starts_with(fingerprint_of(section_.text));
    const bool has_check = !strip(section_.check).empty() && !outdated;
    if (section_.check.size() == kMaxCheckBytes + 1) section_.check.pop_back();  // the LF before the fence
    // A check that a person has edited is theirs.
    const bool of_job = has_jobs(goal_) && !section_.example.empty() && (is_unedited || !has_check);
    EZ_TRY(take(section_.line, Value::Map{{"edit", "add_requirement"},
                                          {"example", of_job ? Value(section_.example) : Value()},
                                          {"id", section_.id},
                                          {"text", strip(section_.text)},
                                          {"how", strip(section_.how)},
                                          {"milestone", section_.milestone},
                                          {"source", section_.box},
                                          {"test", section_.test.empty() ? Value() : Value(section_.test)},
                                          {"check", has_check ? Value(section_.check) : Value()},
                                          {"already_holds", section_.state == Standing::kHolds}}));
    Requirement& added = goal_.requirements.back();
    added.accepted = has_check;
    if (is_unedited) added.writer = section_.writer;
    if (section_.state == Standing::kHolds) file_.holding.insert(section_.id);
    if (section_.state == Standing::kHolds || section_.state == Standing::kBroken)
      added.state = section_.state;
    if (section_.state != Standing::kWaived) return {};
    added.state = Standing::kWaived;
    added.note = section_.why;
    return {};
  }

  struct Section {
    std::int64_t line = 0;  // 0: before the first
    std::string id, text, how, check, test, why, milestone, fingerprint, writer, example;
    Standing state = Standing::kOpen;
    Value box;
    bool in_how = false;
    bool after_gap = false;
  };

  Goal goal_;
  RequirementsFile file_;
  Section section_;
  std::optional<MarkdownLine> check_fence_;  // nullopt: the last code block is prose
  bool in_about_ = false;
};

}  // namespace

std::string requirements_text(const Goal& goal, std::string_view description) {
  std::string sections;
  std::set<Index> kept, dropped;
  for (const Requirement& requirement : goal.requirements) {
    const bool counts = !requirement.is_optional && requirement.state != Standing::kDropped;
    (counts ? kept : dropped).insert(requirement.milestone);
    if (counts) sections += section_of(goal, requirement);
  }
  // In their order, and also those that have no requirement yet.
  std::string milestones;
  for (Index i = 0; i < goal.milestones.size(); ++i) {
    if (kept.contains(i) || !dropped.contains(i)) milestones += milestone_line(goal.milestones[i]);
  }
  // This also gives a branch to a run that had only the last checks left to do.
  const std::string origin =
      goal.earlier_runs.empty() ? "" : "\nContinued from run " + goal.earlier_runs.back().id + ".";
  std::string out = "# Requirements\n\n" + std::string(kAboutFile) + origin + "\n\n" +
                    quotation(description) + design_lines(goal.design) + milestones +
                    (milestones.empty() ? "" : "\n") + sections;
  out.pop_back();
  return out;
}

Result<RequirementsFile> read_requirements(std::string_view text) { return RequirementsReader().read(text); }

std::string id_from_title(std::string_view title, std::size_t max_bytes) {
  std::string id;
  for (const char c : title) {
    if (is_letter_or_digit(c)) {
      id += lower(c);
    } else if (!id.empty() && id.back() != '-') {
      id += '-';
    }
  }
  if (id.size() > max_bytes) id.resize(std::min(id.rfind('-', max_bytes), max_bytes));
  return std::string(strip(id, "-"));
}

}  // namespace ez::orchestration::goals
