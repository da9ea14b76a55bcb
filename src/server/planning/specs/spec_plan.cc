#include "planning/specs/spec_plan.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "orchestration/goal/boxes.h"
#include "planning/specs/spec_requirements.h"
#include "planning/specs/task_graph.h"
#include "planning/specs/task_order.h"
#include "prompts/prompts.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxSpecPrompt = 32'000;
constexpr std::size_t kMaxSpecTitle = 200;
constexpr std::size_t kMaxQuotedCriteria = 3'000;  // bytes for one box
constexpr std::size_t kMaxQuotedLine = 400;
constexpr std::size_t kCriteriaPerClosingTask = 10;

std::string first_line_of(std::string_view text, std::size_t max_bytes) {
  const std::string_view line = text.substr(0, text.find('\n'));
  return line.size() <= max_bytes ? std::string(line) : std::string(utf8_prefix(line, max_bytes - 3)) + "…";
}

std::string id_of_label(const std::string& label) { return label[0] == 'T' ? label : "T" + label; }

// Documents are mostly named to be read, so they do not count.
std::vector<std::string> files_named_in(std::string_view text) {
  static const RE2 kFile(R"(((?:[\w.@\[\]-]+/)+[\w.\[\]-]*\w\.[A-Za-z]\w*))");
  std::vector<std::string> files;
  re2::StringPiece rest = re2_text(text);
  for (std::string file; RE2::FindAndConsume(&rest, kFile, &file);) {
    if (!file.ends_with(".md")) files.push_back(file);
  }
  return files;
}

// Its requirements are those of its boxes, of its criteria, and of its undecided boxes.
class SpecificationPlan {
 public:
  SpecificationPlan(Specification specification, SpecNotes& notes)
      : spec_(std::move(specification)), notes_(notes), order_(order_tasks(spec_.list, notes)) {
    find_bases();
    find_referrers();
  }

  [[nodiscard]] RequirementSet requirements() const {
    const std::string_view folder = strip(spec_.folder, "/");
    RequirementSet set{goals::id_from_title(spec_file_name(folder), 14), {}};
    if (set.suffix.empty()) set.suffix = "b";
    const bool has_phases =
        std::ranges::any_of(boxes(), [&](const TaskBox& box) { return box.phase != boxes()[0].phase; });
    std::vector<std::size_t> children(boxes().size());
    std::size_t unlabelled = 0;
    for (std::size_t i = 0; i < boxes().size(); ++i) {
      const TaskBox& box = boxes()[i];
      SpecRequirement requirement = of_box(i);
      if (!box.label.empty()) {
        requirement.id = id_of_label(box.label);
      } else if (box.parent != kNoBox) {
        requirement.id = set.requirements[box.parent].id + "-" + std::to_string(++children[box.parent]);
      } else {
        requirement.id = (has_labels() ? "TX" : "T") + std::to_string(++unlabelled);
      }
      if (has_phases) requirement.milestone = box.phase;
      set.requirements.push_back(std::move(requirement));
    }
    for (std::size_t i = 0; i < spec_.criteria.size(); ++i) set.requirements.push_back(of_criterion(i));
    for (const TaskBox& box : spec_.list.undecided) set.requirements.push_back(of_undecided(box));
    return set;
  }

  // `may_hold` gets the requirements for which some of the work is done already, and `gradual` those that
  // are not the work of just one task.
  void add_tasks(SpecTaskGraph& graph, const std::vector<SpecRequirement>& requirements,
                 std::set<std::string>& may_hold, std::set<std::string>& gradual) {
    std::vector<bool> open(boxes().size());
    for (std::size_t i = 0; i < boxes().size(); ++i) {
      if (requirements[i].done || boxes()[i].shape == TaskBox::Shape::kGroup) continue;
      if (boxes()[i].tasks.size() == 1) open[boxes()[i].tasks[0]] = true;
    }
    graph.wait_for_all();
    const std::size_t first = graph.size();
    nodes_.assign(boxes().size(), kNoBox);
    for (const std::size_t task : order_) {
      if (open[task]) add_task(graph, task, requirements[task]);
    }
    const bool has_work = graph.size() > first;
    const bool has_begun = std::ranges::any_of(order_, [&](std::size_t task) { return !open[task]; });
    std::map<std::size_t, Unowned> unowned;  // by the last task that leads to them
    std::vector<std::string> unreferenced;
    for (std::size_t i = 0; i < boxes().size() + spec_.criteria.size(); ++i) {
      const SpecRequirement& requirement = requirements[i];
      if (!requirement.stated || !requirement.waiver.is_null()) continue;
      const std::vector<std::size_t>& tasks =
          i < boxes().size() ? boxes()[i].tasks : referrers_[i - boxes().size()];
      const SpecTaskGraph::Nodes leading = nodes_of(tasks);
      const bool lacks_basis = i < boxes().size() && boxes()[i].purpose == TaskBox::Purpose::kVerifies &&
                               (bases_[i] == kNoBox || !open[bases_[i]]);
      if (lacks_basis || (tasks.empty() ? has_begun : leading.size() < tasks.size()))
        may_hold.insert(requirement.id);
      if (tasks.size() != 1 || boxes()[tasks[0]].purpose != TaskBox::Purpose::kWork)
        gradual.insert(requirement.id);
      if (!leading.empty()) {
        give_owner(graph, requirement.id, leading, unowned);
      } else if (tasks.empty() && has_work && !requirement.done) {
        unreferenced.push_back(requirement.id);
      }
    }
    for (const auto& [last, rest] : unowned)
      add_closing_tasks(graph, "finish-" + graph.id_of(last), rest.ids, &rest.after);
    graph.wait_for_all();
    add_closing_tasks(graph, "finish", unreferenced, nullptr);
  }

 private:
  struct Unowned {
    std::vector<std::string> ids;
    SpecTaskGraph::Nodes after;
  };

  [[nodiscard]] const std::vector<TaskBox>& boxes() const { return spec_.list.boxes; }

  [[nodiscard]] bool has_labels() const {
    return std::ranges::any_of(boxes(), [](const TaskBox& box) { return !box.label.empty(); });
  }

  // A step that only verifies would pass before any work. Its check also needs the last work before it.
  void find_bases() {
    bases_.assign(boxes().size(), kNoBox);
    for (std::size_t at = 0; at < order_.size(); ++at) {
      TaskBox& box = spec_.list.boxes[order_[at]];
      bool beside = box.parallel;
      for (std::size_t before = at; box.purpose == TaskBox::Purpose::kVerifies && before-- > 0;) {
        const TaskBox& other = boxes()[order_[before]];
        if (other.lane != box.lane && !other.lane.empty() && !box.lane.empty()) continue;
        beside = beside && other.parallel && other.batch == box.batch;
        if (beside || other.purpose == TaskBox::Purpose::kVerifies) continue;
        bases_[order_[at]] = order_[before];
        box.after.push_back(order_[before]);
        break;
      }
    }
  }

  void find_referrers() {
    // "R1" stands for all of R1.1, R1.2 and so on.
    std::map<std::string, std::pair<std::size_t, std::size_t>> spans;
    for (std::size_t i = 0; i < spec_.criteria.size(); ++i) {
      const std::string key = label_key(spec_.criteria[i].label);
      for (const std::string& name : {key, key.substr(0, key.find('.'))})
        spans.try_emplace(name, i, i).first->second.second = i;
    }
    spans.erase("");
    referrers_.resize(spec_.criteria.size());
    referred_.resize(boxes().size());
    for (std::size_t i = 0; i < boxes().size(); ++i) {
      const TaskBox& box = boxes()[i];
      std::set<std::pair<std::size_t, std::size_t>> ranges;
      for (const LabelRange& range : box.criteria) {
        const auto first = spans.find(label_key(range.first)), last = spans.find(label_key(range.last));
        if (first != spans.end() && last != spans.end()) {
          ranges.emplace(first->second.first, last->second.second);
        } else if (!spans.empty() && !range.first.starts_with("US")) {
          notes_.add(
              spec_.list.path, box.line,
              "the specification has no requirement " + (first == spans.end() ? range.first : range.last));
        }
      }
      std::size_t next = 0;
      for (const auto& [first, last] : ranges) {
        for (next = std::max(next, first); next <= last; ++next) referred_[i].insert(next);
      }
      for (const std::size_t criterion : referred_[i])
        referrers_[criterion].insert(referrers_[criterion].end(), box.tasks.begin(), box.tasks.end());
    }
  }

  [[nodiscard]] std::string boxes_below(std::size_t index) const {
    std::string lines;
    for (const TaskBox& other : boxes()) {
      if (other.parent == index) lines += "- " + first_line_of(other.text, kMaxQuotedLine) + "\n";
    }
    return lines.empty() ? "" : "It consists of:\n" + lines + "\n";
  }

  [[nodiscard]] SpecRequirement with_source(const TaskBox& box) const {
    SpecRequirement requirement;
    requirement.path = spec_.list.path;
    requirement.line = box.line;
    requirement.text = box.text;
    requirement.done = box.ticked;
    requirement.source =
        Value::Map{{"file", spec_.list.path}, {"line", box.line}, {"text", goals::box_name(box.source)}};
    return requirement;
  }

  [[nodiscard]] SpecRequirement of_undecided(const TaskBox& box) const {
    SpecRequirement requirement = with_source(box);
    requirement.id = box.label.empty() ? "line-" + std::to_string(box.line) : id_of_label(box.label);
    if (box.text.empty()) requirement.text = strip(box.details);
    requirement.details = box.details;
    requirement.needs_earlier_check = box.ticked;
    return requirement;
  }

  [[nodiscard]] SpecRequirement of_box(std::size_t index) const {
    const TaskBox& box = boxes()[index];
    SpecRequirement requirement = with_source(box);
    std::string& details = requirement.details;
    if (box.parent != kNoBox)
      details = "Part of: " + first_line_of(boxes()[box.parent].text, kMaxQuotedLine) + "\n\n";
    if (bases_[index] != kNoBox) {
      details += "If this would be true before any work, it counts only once this is done too: " +
                 first_line_of(boxes()[bases_[index]].text, kMaxQuotedLine) + "\n\n";
    }
    if (box.purpose == TaskBox::Purpose::kTestFirst)
      details += "These tests are written after the work that they test, and have to pass.\n\n";
    if (!box.details.empty()) details += box.details + "\n\n";
    details += boxes_below(index);
    std::string served;
    for (const std::size_t at : referred_[index]) {
      const Criterion& criterion = spec_.criteria[at];
      if (criterion.stated && served.size() < kMaxQuotedCriteria)
        served += "- " + first_line_of(criterion.text, kMaxQuotedLine) + "\n";
    }
    if (!served.empty())
      details += "It contributes to these requirements, which have their own checks:\n" + served;
    return requirement;
  }

  [[nodiscard]] SpecRequirement of_criterion(std::size_t index) const {
    const Criterion& criterion = spec_.criteria[index];
    SpecRequirement requirement;
    requirement.path = criterion.path;
    requirement.line = criterion.line;
    requirement.id = criterion.label.empty()
                         ? goals::id_from_title(first_line_of(criterion.text, kMaxQuotedLine), 36)
                         : criterion.label;
    if (requirement.id.empty()) requirement.id = "R" + std::to_string(index + 1);
    requirement.text = criterion.text;
    requirement.details = criterion.details;
    requirement.may_hold = criterion.may_hold;
    requirement.stated = criterion.stated && !criterion.text.empty();
    return requirement;
  }

  [[nodiscard]] SpecTaskGraph::Nodes nodes_of(const std::vector<std::size_t>& tasks) const {
    SpecTaskGraph::Nodes nodes;
    for (const std::size_t task : tasks) {
      if (nodes_[task] != kNoBox) nodes.push_back(nodes_[task]);
    }
    return nodes;
  }

  void add_task(SpecTaskGraph& graph, std::size_t task, const SpecRequirement& requirement) {
    const TaskBox& box = boxes()[task];
    std::string prompt = "Do this task of " + std::string(spec_.list.path) + " (line " +
                         std::to_string(box.line) + "):\n\n" + box.source + "\n" + box.details + "\n\n" +
                         boxes_below(task);
    if (box.purpose == TaskBox::Purpose::kTestFirst)
      prompt += "The work that these tests are for is merged already, so they have to pass.\n\n";
    if (box.purpose == TaskBox::Purpose::kVerifies)
      prompt += "Fix what fails. Change nothing if all is well.\n\n";
    if (box.parent != kNoBox) {
      const TaskBox& group = boxes()[box.parent];
      prompt += "It is one of the tasks of: " + first_line_of(group.text, kMaxQuotedLine) + "\n" +
                std::string(utf8_prefix(group.details, kMaxQuotedCriteria)) + "\n\n";
    }
    if (!box.context.empty()) prompt += "It stands under: " + box.context;
    std::string id = lower(requirement.id);
    std::ranges::replace(id, '.', '-');
    const auto lane = spec_.list.lane_after.find(box.lane);
    const SpecTaskGraph::Place place{
        box.lane,
        box.parallel,
        box.batch,
        lane == spec_.list.lane_after.end() ? SpecTaskGraph::Nodes() : nodes_of(lane->second),
        nodes_of(box.after),
        files_named_in(box.text)};
    nodes_[task] = graph.add(id, first_line_of(box.text, kMaxSpecTitle),
                             cut_to(prompt, kMaxSpecPrompt, spec_.list.path, box.line, notes_), place);
  }

  // The last task has to see the work of all others. If it does not, one more task follows them.
  static void give_owner(SpecTaskGraph& graph, const std::string& id, const SpecTaskGraph::Nodes& leading,
                         std::map<std::size_t, Unowned>& unowned) {
    const std::size_t last = std::ranges::max(leading);
    const auto is_seen = [&](std::size_t node) { return node == last || graph.waits_for(last, node); };
    if (std::ranges::all_of(leading, is_seen) && graph.own(last, id)) return;
    unowned[last].ids.push_back(id);
    unowned[last].after.insert(unowned[last].after.end(), leading.begin(), leading.end());
  }

  // `after` null: they follow all tasks.
  static void add_closing_tasks(SpecTaskGraph& graph, const std::string& name,
                                const std::vector<std::string>& ids, const SpecTaskGraph::Nodes* after) {
    std::size_t node = 0;
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (i % kCriteriaPerClosingTask == 0) {
        const std::size_t last = std::min(i + kCriteriaPerClosingTask, ids.size()) - 1;
        const std::string title = "Complete " + ids[i] + (last == i ? "" : " to " + ids[last]);
        const std::string prompt(prompts::text("goal/closing-task"));
        node = after != nullptr ? graph.add_aside(name, title, prompt, *after)
                                : graph.add(name, title, prompt, {"", true, 0, {}, {}, {}});
      }
      (void)graph.own(node, ids[i]);  // it has room
    }
  }

  Specification spec_;
  SpecNotes& notes_;
  std::vector<std::size_t> order_;
  std::vector<std::size_t> bases_;                   // by box
  std::vector<std::set<std::size_t>> referred_;      // by box: criteria
  std::vector<std::vector<std::size_t>> referrers_;  // by criterion: tasks
  std::vector<std::size_t> nodes_;                   // by box; kNoBox: it has no task
};

}  // namespace

Value::List plan_specifications(std::vector<Specification> specifications,
                                const goals::RequirementsFile& earlier, SpecNotes& notes) {
  std::vector<SpecificationPlan> plans;
  std::vector<RequirementSet> sets;
  plans.reserve(specifications.size());
  sets.reserve(specifications.size());
  for (Specification& specification : specifications)
    sets.push_back(plans.emplace_back(std::move(specification), notes).requirements());
  Value::List edits = join_requirements(earlier, sets, notes);
  SpecTaskGraph graph;
  std::set<std::string> may_hold, gradual;
  for (std::size_t i = 0; i < plans.size(); ++i)
    plans[i].add_tasks(graph, sets[i].requirements, may_hold, gradual);
  for (Value& edit : edits) {
    if (edit.string_or("edit", "") != "add_requirement") continue;
    const std::string id(edit.string_or("id", ""));
    if (may_hold.contains(id)) edit.set("already_holds", true);
    if (gradual.contains(id)) edit.set("gradual", true);
  }
  for (Value& edit : graph.edits()) edits.push_back(std::move(edit));
  return edits;
}

}  // namespace ez::planning
