#include "planning/specs/task_list.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/json.h"
#include "orchestration/goal/boxes.h"
#include "orchestration/goal/goal.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxIntroductionBytes = 1'500;
constexpr std::size_t kMaxStatedWaits = 1'000'000;  // with ranges, groups and phases written out

struct TaskPatterns {
  const RE2 star{R"(^\\?\*(?:\s+|$))"};
  const RE2 label{R"(^(?:\*\*|`|\[)?(?:(?:TASK-|T-?)(\d{1,6}(?:\.\d{1,4}){0,4}[A-Za-z]?)\b|)"
                  R"((?:[Tt]ask )?(\d{1,4}(?:\.\d{1,4}){1,4}[a-z]?\b|\d{1,4}[.):]))[.:]?(?:\*\*|`|)"
                  R"(\])?(\\?\*\s)?[:：]?\s*(?:[-–—]\s+)?)"};
  const RE2 parallel{R"((?:\*\*|`)?(?:\[[Pp]\]|\(P\))(?:\*\*|`)?\s*)"};
  const RE2 story{R"((?:\*\*|`)?\[(US-?\d[^\]]*)\](?:\*\*|`)?\s*)"};
  const RE2 optional{R"((?i)^[*_]*(?:[(\[]optional[)\]]|optional[*_]*:))"};
  const RE2 ends_with_optional{R"((?i)[(\[]optional[)\]][\s.*_]*$)"};  // it may be said of the last noun
  const RE2 for_a_person{
      R"((?i)^\W*(?:(?:final )?checkpoint\W+)?(?:manual:|)"
      R"(manual(?:ly)?\W+(?:qa|smoke|test\w*|verif\w+|validat\w+|checks?|confirm|review|inspect\w*|run)\b|)"
      R"((?:ask|check with|confirm with) the (?:user|team)(?:$|[.,]|)"
      R"( (?:if|whether|to review|for (?:approval|feedback|review)))|(?:get|obtain|request|await|)"
      R"(wait for) (?:\w+ )?(?:approval|sign-?off|review)\b|commit (?:and push|(?:all |the )?changes)|)"
      R"((?:open|create|submit) (?:a |the )?(?:pr|pull request)(?:$|[.,]| (?:to|for|with|against)\b))|)"
      R"([(\[]manual[)\]])"};
  const RE2 sees_failure{
      R"((?i)^\W*(?:run|verify|confirm|ensure)\b.*\b(?:tests?|they)\W+fail(?:\W*$|\s*[:(]| (?:first|)"
      R"(before|initially)))"};
  const RE2 checklist{R"((?i)checklist|^notes$|deferred|out of scope|future|non-goals)"};
  const RE2 verifies{
      R"((?i)^\W*(?:(?:re-?)?run|verify|validate|confirm|ensure|check|checkpoint|final|smoke|review|)"
      R"(test|execute|perform)\b)"};
  const RE2 tests_heading{R"((?i)^\W*tests for (?:user stor|us\d)|\btests first\b)"};
  const RE2 has_to_fail{
      R"((?i:\b(?:write|add|create) (?:\w+ )?failing\b|\b(?:must|should) fail (?:first|before|initially|)"
      R"(on unfixed))|\bMUST FAIL\b)"};
  const RE2 phase{R"((?i)^\W*phase\s*(\d+(?:\.\d+)?))"};
  const RE2 odd_box{
      R"(^[>#\s]*(?:(?:[-*+]|\d+[.)])\s*)+\[[^\]P]{0,2}\](?:\s|$)|^\|.*\[[ xX]\]|^(?:[-*+]\s*)?[☐☑☒])"};
  const RE2 subject{R"(^\W*((?i:user story|phase|us)[ -]?\d+(?:\.\d+)?))"};
  const RE2 path{R"((?:^|[-_. ])tasks(?:[-_. ].*)?\.(?:md|markdown)$)"};
};

const TaskPatterns& task_patterns() {
  static const TaskPatterns kPatterns;
  return kPatterns;
}

std::optional<goals::BoxLine> visible_box(const SpecLine& line) {
  const bool visible = line.kind == SpecLine::Kind::kText || line.kind == SpecLine::Kind::kHeading;
  return visible ? goals::box_of(line.text) : std::nullopt;
}

// Takes label and markers off its text. True: it is optional.
bool read_box_text(TaskBox& box) {
  const TaskPatterns& is = task_patterns();
  re2::StringPiece rest = re2_text(box.source);
  const bool starred = RE2::Consume(&rest, is.star);
  std::string lettered, numbered, star;
  box.text = std::string(rest.data(), rest.size());
  box.parallel = RE2::GlobalReplace(&box.text, is.parallel, "") > 0;
  if (has_match(box.text, is.label, &lettered, &numbered, &star)) {
    box.label = lettered.empty() ? std::string(strip(numbered, ".):")) : "T" + lettered;
    RE2::Replace(&box.text, is.label, "");
  }
  for (std::string stories; has_match(box.text, is.story, &stories); RE2::Replace(&box.text, is.story, "")) {
    if (box.criteria.size() > 20) break;
    for (const std::string& story : stories_in(stories)) box.criteria.push_back({story, story});
  }
  box.text = goals::without_blanks(box.text);
  return starred || !star.empty() || has_match(box.text, is.optional);
}

class TaskListReader {
 public:
  TaskListReader(const SpecDocument& document, SpecNotes& notes) : document_(document), notes_(notes) {
    list_.path = document.path;
  }

  Result<TaskList> read() {
    for (const SpecLine& line : document_.lines) {
      read_line(line);
      if (found_.size() >= goals::kMaxRequirements) {
        return Error(Code::PlanInvalid,
                     std::string(list_.path) + ":" + std::to_string(line.number) +
                         ": a goal has fewer than " + std::to_string(goals::kMaxRequirements) + " boxes",
                     "Split the list into files in folders of their own, and start a goal for each.");
      }
    }
    leave_out();
    give_shapes();
    give_lanes();
    for (Found& one : found_) read_references(one);
    for (const auto& [line, section] : prose_) read_prose(*line, section);
    if (waits_ > kMaxStatedWaits) {
      return Error(Code::PlanInvalid, std::string(list_.path) + ":1: the list states too many dependencies",
                   "Name only the tasks that each one needs directly.");
    }
    for (const auto& [line, json] : blocks_) read_waves(line, json);
    return std::move(list_);
  }

 private:
  struct Section {
    std::size_t parent = 0;
    std::size_t level = 0;  // 0: the top of the file
    std::string_view title;
    std::string introduction;
    bool has_boxes = false;
  };
  struct Found {
    TaskBox box;
    std::size_t indent = 0;  // 0: it is a heading; otherwise one more than its line's
    std::size_t section = 0;
    std::size_t phase = 0;
    std::size_t kept = kNoBox;  // in the list
    bool optional = false;
  };

  void note(std::int64_t line, std::string what) { notes_.add(list_.path, line, std::move(what)); }

  // ---- lines ----

  void read_line(const SpecLine& line) {
    using Kind = SpecLine::Kind;
    if (line.kind == Kind::kHidden) return;
    if (const auto box = visible_box(line)) return add_box(line, *box);
    if (line.kind == Kind::kHeading) return add_section(line);
    if (line.kind == Kind::kUnclosedFence)
      note(line.number, "the code block that begins here is never closed");
    if (line.kind == Kind::kFence) blocks_.emplace_back(line.number, "");
    if (line.kind == Kind::kCode) {
      blocks_.back().second.append(line.body) += '\n';
      if (goals::box_of(line.text) && line.body.find("] ") != std::string_view::npos)
        note(line.number, "a box in a code block is no task");
    }
    const bool is_text = line.kind == Kind::kText && !line.body.empty();
    if (is_text && has_match(line.body, is_.odd_box))
      note(line.number,
           "this box is not understood and is left out; write `- [ ]` or `- [x]` before the task");
    // A line right below a box goes on with it even when it is not indented.
    while (is_text && !open_.empty() && line.indent < found_[open_.back()].indent &&
           (after_gap_ || open_.size() > 1))
      open_.pop_back();
    after_gap_ = line.kind == Kind::kText && line.body.empty();
    if (is_text && (open_.empty() || line.indent < found_[open_.back()].indent))
      prose_.emplace_back(&line, section_);
    if (!open_.empty()) {
      Found& owner = found_[open_.back()];
      append_spec_line(owner.box.details, line, owner.indent + 1);
    } else if (!sections_[section_].has_boxes) {
      append_spec_line(sections_[section_].introduction, line);
    }
  }

  void add_section(const SpecLine& line) {
    open_.clear();
    while (sections_[section_].level >= std::min<std::size_t>(line.level, 6))
      section_ = sections_[section_].parent;
    sections_.push_back({section_, line.level, line.body, "", false});
    section_ = sections_.size() - 1;
    prose_.emplace_back(&line, section_);
  }

  void add_box(const SpecLine& line, const goals::BoxLine& written) {
    Found one;
    one.indent = line.kind == SpecLine::Kind::kHeading ? 0 : line.indent + 1;
    one.section = section_;
    one.box.line = line.number;
    one.box.source = written.text;
    one.box.ticked = written.ticked;
    one.optional = read_box_text(one.box);
    const auto holds_it = [&](const Found& other) {
      return other.indent == 0 ? one.indent > 0 : one.indent >= other.indent + 2;
    };
    while (!open_.empty() && !holds_it(found_[open_.back()])) open_.pop_back();
    if (!open_.empty()) one.box.parent = open_.back();
    if (!one.box.label.empty()) {
      const std::string key = label_key(one.box.label);
      const auto above = by_label_.find(key.substr(0, key.rfind('.')));
      if (above != by_label_.end() && above->first != key) one.box.parent = above->second;
      if (!by_label_.insert_or_assign(key, found_.size()).second)
        note(line.number, "an earlier task is numbered " + one.box.label + " too; references mean this one");
    }
    sections_[section_].has_boxes = true;
    after_gap_ = false;
    open_.push_back(found_.size());
    found_.push_back(std::move(one));
  }

  // ---- boxes ----

  // By a mark of its author.
  [[nodiscard]] static std::string why_left_out(const Found& one) {
    const TaskBox& box = one.box;
    if (box.text.empty() && strip(box.details).empty()) return "this box has no text";
    if (box.source.starts_with("~~") || box.text.starts_with("~~")) return "this task is struck out";
    if (one.optional && !box.ticked) return "this task is optional";
    return "";
  }

  // By its words, which may mislead.
  [[nodiscard]] std::string why_without_task(const Found& one) const {
    const TaskBox& box = one.box;
    if (has_match(box.text, is_.ends_with_optional) && !box.ticked) return "this task may be optional";
    if (has_match(box.text, is_.for_a_person)) return "this step may be for a person";
    if (has_match(box.text, is_.sees_failure)) return "tests cannot be merged while they fail";
    if (box.label.empty() && box.parent == kNoBox && !by_label_.empty() &&
        has_match(sections_[one.section].title, is_.checklist))
      return "this box has no number and is not among the tasks";
    return "";
  }

  void leave_out() {
    std::vector<bool> out(found_.size()), marked(found_.size());
    std::vector<int> children(found_.size()), kept_children(found_.size());
    for (std::size_t i = 0; i < found_.size(); ++i) {
      const TaskBox& box = found_[i].box;
      const bool with_parent = box.parent != kNoBox && out[box.parent];
      std::string why =
          with_parent && marked[box.parent] ? "the box above is left out" : why_left_out(found_[i]);
      marked[i] = !why.empty();
      if (!marked[i]) why = with_parent ? "the box above has no task" : why_without_task(found_[i]);
      out[i] = !why.empty();
      if (out[i] && !marked[i]) list_.undecided.push_back(box);
      if (out[i] && !marked[i] && !box.ticked) {
        note(box.line, why + ", so it stays open until the planner gives it a task or you waive it");
      } else if (marked[i]) {
        note(box.line, why + ", so it is left out and its box stays as it is");
      }
      if (box.parent == kNoBox) continue;
      children[box.parent] += box.label.empty() ? 0 : 1;
      kept_children[box.parent] += out[i] ? 0 : 1;
    }
    for (std::size_t i = 0; i < found_.size(); ++i) {
      Found& one = found_[i];
      if (out[i]) continue;
      if (children[i] > 0 && kept_children[i] == 0 && strip(one.box.details).empty()) {
        note(one.box.line, "all tasks below this box are left out, so it is left out too");
        continue;
      }
      one.kept = list_.boxes.size();
      TaskBox& box = list_.boxes.emplace_back(one.box);
      if (box.parent != kNoBox) box.parent = found_[box.parent].kept;
      box.details = strip(box.details, "\n");
      if (box.text.empty())
        box.text = goals::without_list_marker(strip(box.details.substr(0, box.details.find('\n'))));
    }
  }

  void give_shapes() {
    std::vector<TaskBox>& boxes = list_.boxes;
    for (std::size_t i = boxes.size(); i-- > 0;) {
      TaskBox& box = boxes[i];
      if (box.shape != TaskBox::Shape::kGroup && box.label.empty() && box.parent != kNoBox) {
        box.shape = TaskBox::Shape::kPart;
      } else if (box.parent != kNoBox) {
        boxes[box.parent].shape = TaskBox::Shape::kGroup;
      }
    }
    for (std::size_t i = 0; i < boxes.size(); ++i) {
      if (boxes[i].shape != TaskBox::Shape::kTask) continue;
      for (std::size_t at = i; at != kNoBox; at = boxes[at].parent) boxes[at].tasks.push_back(i);
    }
    for (TaskBox& box : boxes) {
      if (box.shape == TaskBox::Shape::kPart) box.tasks = boxes[box.parent].tasks;
    }
  }

  // The outermost heading above the section that names a user story, or else a phase, or else its own.
  [[nodiscard]] std::size_t phase_of(std::size_t section) const {
    std::size_t story = 0, phase = 0;
    for (std::size_t at = section; at != 0; at = sections_[at].parent) {
      if (sections_[at].level > 1 && !stories_in(sections_[at].title).empty()) story = at;
      if (has_match(sections_[at].title, is_.phase)) phase = at;
    }
    return story != 0 ? story : phase != 0 ? phase : sections_[section].level > 1 ? section : 0;
  }

  void give_lanes() {
    // Labels alone make lanes only where they are the rule: the last phase often has a few.
    std::set<std::size_t> partly_labelled;
    for (Found& one : found_) {
      one.phase = phase_of(one.section);
      if (one.phase != 0 && one.box.parent == kNoBox && one.box.criteria.empty())
        partly_labelled.insert(one.phase);
    }
    std::map<std::pair<std::size_t, std::size_t>, std::size_t> batches;
    for (const Found& one : found_) {
      if (one.kept == kNoBox) continue;
      TaskBox& box = list_.boxes[one.kept];
      box.phase = utf8_prefix(sections_[one.phase].title, kMaxIntroductionBytes);
      box.batch = batches.emplace(std::pair(one.section, box.parent), batches.size()).first->second;
      if (const auto stories = stories_in(box.phase); !stories.empty()) {
        box.lane = stories[0];
        if (box.criteria.empty()) box.criteria.push_back({box.lane, box.lane});
      } else if (box.parent != kNoBox) {
        box.lane = list_.boxes[box.parent].lane;
      } else if (!box.criteria.empty() && !partly_labelled.contains(one.phase)) {
        box.lane = box.criteria[0].first;
      }
      if (box.shape == TaskBox::Shape::kTask) add_to_parts(one, box);
      for (const std::size_t at : std::set{one.phase, one.section}) {
        if (at == 0 || sections_[at].level == 1) continue;
        const std::string text = std::string(sections_[at].title) + "\n" + sections_[at].introduction;
        box.context.append(strip(utf8_prefix(text, kMaxIntroductionBytes))) += "\n\n";
      }
      if (has_match(box.text, is_.verifies)) box.purpose = TaskBox::Purpose::kVerifies;
      if (has_match(sections_[one.section].title, is_.tests_heading) ||
          (box.purpose == TaskBox::Purpose::kWork &&
           has_match(box.text + "\n" + box.details, is_.has_to_fail)))
        box.purpose = TaskBox::Purpose::kTestFirst;
    }
  }

  void add_to_parts(const Found& one, const TaskBox& box) {
    std::set<std::string> keys;
    if (std::string number; has_match(box.phase, is_.phase, &number)) keys.insert(label_key(number));
    for (const LabelRange& story : box.criteria) keys.insert(story.first);
    for (const std::string& key : keys) parts_[key].push_back(one.kept);
  }

  // ---- references ----

  [[nodiscard]] std::size_t labelled(const std::string& label) const {
    const std::string key = label_key(label);
    if (const auto found = by_label_.find(key); found != by_label_.end()) return found->second;
    // A list without labels is counted.
    std::size_t count = 0;
    for (std::size_t i = 0; i < found_.size() && by_label_.empty(); ++i) {
      if (found_[i].box.parent == kNoBox && std::to_string(++count) == key) return i;
    }
    return kNoBox;
  }

  void add_tasks(std::set<std::size_t>& tasks, const LabelRange& range, std::int64_t line) {
    const std::size_t first = labelled(range.first), last = labelled(range.last);
    if (first == kNoBox || last == kNoBox)
      return note(line, "there is no task " + (first == kNoBox ? range.first : range.last) + " to wait for");
    for (std::size_t i = std::min(first, last); i <= std::max(first, last) && ++waits_ <= kMaxStatedWaits;
         ++i) {
      if (found_[i].kept == kNoBox) continue;
      const TaskBox& box = list_.boxes[found_[i].kept];
      waits_ += box.tasks.size();
      tasks.insert(box.tasks.begin(), box.tasks.end());
    }
  }

  std::set<std::size_t> awaited_tasks(std::string_view text, std::int64_t line, std::size_t before) {
    const Awaited awaited = awaited_in(text);
    std::set<std::size_t> tasks;
    for (const LabelRange& range : awaited.tasks) add_tasks(tasks, range, line);
    for (const auto* keys : {&awaited.stories, &awaited.phases}) {
      for (const std::string& key : std::set(keys->begin(), keys->end())) {
        if ((waits_ += parts_[key].size()) > kMaxStatedWaits) break;
        for (const std::size_t task : parts_[key]) {
          if (task < before) tasks.insert(task);
        }
      }
    }
    return tasks;
  }

  void read_references(const Found& one) {
    if (one.kept == kNoBox) return;
    TaskBox& box = list_.boxes[one.kept];
    const std::string text = box.text + "\n" + box.details;
    for (LabelRange& range : criteria_in(text)) box.criteria.push_back(std::move(range));
    add_waits(box, awaited_tasks(text, box.line, one.kept));
  }

  void add_waits(const TaskBox& box, std::set<std::size_t> awaited) {
    if (awaited.empty() || (waits_ += awaited.size() * box.tasks.size()) > kMaxStatedWaits) return;
    for (const std::size_t task : box.tasks) awaited.erase(task);
    for (const std::size_t task : box.tasks) {
      std::vector<std::size_t>& after = list_.boxes[task].after;
      after.insert(after.end(), awaited.begin(), awaited.end());
    }
  }

  // "**User Story 3**: depends on US1", "**Depends on**: US1" below its heading, or "T014 depends on T012".
  void read_prose(const SpecLine& line, std::size_t section) {
    TaskBox named;
    named.source = goals::without_list_marker(line.body);
    const bool is_item = named.source != line.body;
    read_box_text(named);
    if (!named.label.empty()) {
      const std::size_t found = labelled(named.label);
      const bool like_a_task =
          named.label[0] == 'T' || (is_item && named.label.find('.') != std::string::npos);
      if (found == kNoBox && like_a_task && !named.text.empty())
        note(line.number, named.label + " has no box, so it is left out; write `- [ ]` before it");
      static const RE2 kWaits(R"((?i)^\W*(?:\([^)]*\)\W*)?(?:depends|requires|needs|after|is blocked))");
      if (found == kNoBox || found_[found].kept == kNoBox || !has_match(named.text, kWaits)) return;
      add_waits(list_.boxes[found_[found].kept], awaited_tasks(named.text, line.number, found_[found].kept));
      return;
    }
    static const RE2 kNextSubject(R"([.;]\s+([*_]*(?:US|User Story )\d))");
    std::string_view rest = named.source;
    for (re2::StringPiece next; has_match(rest, kNextSubject, &next);
         rest = {next.data(), rest.data() + rest.size()})
      read_lane_order({rest.data(), next.data()}, line.number, section);
    read_lane_order(rest, line.number, section);
  }

  void read_lane_order(std::string_view text, std::int64_t line, std::size_t section) {
    static const RE2 kOwn(R"((?i)^\W*(?:depends|dependencies|requires|blocked by))");
    std::string subject, number;
    if (!has_match(text, is_.subject, &subject)) {
      if (!has_match(text, kOwn)) return;
      subject = sections_[phase_of(section)].title;
    }
    std::vector<std::string> keys = stories_in(subject);
    if (has_match(subject, is_.phase, &number)) keys.push_back(label_key(number));
    if (keys.empty() || parts_[keys[0]].empty()) return;
    const std::size_t first = parts_[keys[0]].front();
    const std::string& lane = list_.boxes[first].lane;
    if (lane.empty()) return;
    for (const std::size_t task : awaited_tasks(text, line, kNoBox)) {
      if (list_.boxes[task].lane == lane) continue;
      if (task > first) return note(line, lane + " cannot wait for a task below it; move that task up");
      list_.lane_after[lane].push_back(task);
    }
  }

  void read_waves(std::int64_t line, const std::string& json) {
    if (json.find("\"waves\"") == std::string::npos || !list_.waves.empty()) return;
    const auto graph = parse_json(json);
    const Value* waves = graph.ok() ? graph->find("waves") : nullptr;
    for (std::size_t i = 0; waves != nullptr && waves->is_list() && i < waves->as_list().size(); ++i) {
      const Value& wave = waves->as_list()[i];
      const Value* labels = wave.is_list() ? &wave : wave.find("tasks");
      if (labels == nullptr || !labels->is_list()) continue;
      std::vector<std::size_t>& boxes = list_.waves.emplace_back();
      for (const Value& label : labels->as_list()) {
        const std::string name = label.is_string() ? label.as_string() : to_json(label);
        if (const std::size_t found = labelled(name); found == kNoBox) {
          note(line, "the waves name a task " + std::string(utf8_prefix(name, 40)) + ", which has no box");
        } else if (found_[found].kept != kNoBox) {
          boxes.push_back(found_[found].kept);
        }
      }
    }
    if (list_.waves.empty()) note(line, "these waves are not understood, so the tasks run in their order");
  }

  const TaskPatterns& is_ = task_patterns();
  const SpecDocument& document_;
  SpecNotes& notes_;
  TaskList list_;
  std::vector<Section> sections_{1};
  std::size_t section_ = 0;
  std::vector<Found> found_;
  std::vector<std::size_t> open_;  // the boxes to which the next line may belong, the outermost first
  bool after_gap_ = false;
  std::size_t waits_ = 0;
  std::map<std::string, std::size_t> by_label_;
  std::map<std::string, std::vector<std::size_t>> parts_;       // the tasks of each user story and phase
  std::vector<std::pair<const SpecLine*, std::size_t>> prose_;  // with its section
  std::vector<std::pair<std::int64_t, std::string>> blocks_;    // of code, with their lines
};

}  // namespace

bool is_named_task_list(std::string_view path) {
  return has_match(spec_file_name(path), task_patterns().path);
}

bool is_task_list(const SpecDocument& document) {
  std::size_t boxes = 0, numbered = 0;
  for (const SpecLine& line : document.lines) {
    const auto written = visible_box(line);
    if (!written) continue;
    if (is_named_task_list(document.path)) return true;
    TaskBox box;
    box.source = written->text;
    read_box_text(box);
    ++boxes;
    if (box.label.find_first_of("T.") != std::string::npos) ++numbered;
  }
  return numbered * 2 > boxes;
}

Result<TaskList> read_task_list(const SpecDocument& document, SpecNotes& notes) {
  return TaskListReader(document, notes).read();
}

}  // namespace ez::planning
