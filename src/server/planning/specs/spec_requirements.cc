#include "planning/specs/spec_requirements.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/name_list.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

// Of docs/formats/plan-edits.json.
constexpr std::size_t kMaxRequirementText = 4'000;
constexpr std::size_t kMaxRequirementHow = 8'000;
constexpr std::size_t kMaxRequirementIdStem = 36;
constexpr std::size_t kMaxMilestoneTitle = 200;
constexpr std::string_view kOriginStart = "From `";

// Editors and formatters change blanks and list markers.
std::string essence_of(std::string_view text) {
  std::string essence;
  for (const SpecLine& line : goals::markdown_lines(text)) {
    for (const char c : goals::without_list_marker(goals::without_blanks(line.text))) {
      if (c != ' ' && c != '\t') essence += c;
    }
  }
  return essence;
}

// OpenSpec knows a requirement by its capability and name, in whichever change it stands.
std::string identity_of(std::string_view path, std::string_view text) {
  static const RE2 kCapability(R"((?:^|/)openspec/(?:.*/)?specs/(.+)/spec\.md$)");
  std::string capability;
  if (!has_match(path, kCapability, &capability)) return std::string(path) + "\n" + essence_of(text);
  return capability + "\n\n" + lower(essence_of(text.substr(0, text.find('\n'))));
}

class RequirementJoiner {
 public:
  RequirementJoiner(const goals::RequirementsFile& file, SpecNotes& notes) : notes_(notes) {
    for (const Value& edit : file.edits) {
      const std::string id(edit.string_or("id", ""));
      if (edit.string_or("edit", "") == "add_milestone") {
        milestones_.push_back(edit);
      } else if (edit.string_or("edit", "") == "set_design") {
        edits_.push_back(edit);
      } else if (edit.string_or("edit", "") == "waive_requirement") {
        earlier_.back().waiver = edit.string_or("reason", "");
      } else {
        add_earlier(edit, file.holding.contains(id));
      }
    }
  }

  Value::List join(std::span<RequirementSet> sets) {
    drop_superseded(sets);
    for (const bool exactly : {true, false}) {
      for (RequirementSet& set : sets) {
        for (SpecRequirement& requirement : set.requirements) recognise(requirement, exactly);
      }
    }
    keep_the_others(sets);
    for (RequirementSet& set : sets) add_set(set);
    // A milestone without requirements would have the planner called.
    std::erase_if(milestones_, [&](const Value& one) {
      const std::string id(one.string_or("id", ""));
      return once_used_.contains(id) && !used_.contains(id);
    });
    milestones_.insert(milestones_.end(), edits_.begin(), edits_.end());
    return std::move(milestones_);
  }

 private:
  struct Earlier {
    Value edit, waiver;
    std::string path;  // empty: it is from no specification
    std::string details;
    bool holds = false;
    bool replaced = false;
  };

  void add_earlier(const Value& edit, bool holds) {
    const std::string_view how = edit.string_or("how", "");
    const std::string_view first = how.substr(0, how.find('\n'));
    Earlier one{edit, {}, "", std::string(how.substr(first.size())), holds, false};
    if (first.starts_with(kOriginStart) && first.ends_with("`.")) {
      one.path = strip(first.substr(kOriginStart.size(), first.size() - kOriginStart.size() - 1), "`");
      by_identity_.emplace(identity_of(one.path, edit.string_or("text", "")), earlier_.size());
    }
    once_used_.emplace(edit.string_or("milestone", ""));
    earlier_.push_back(std::move(one));
  }

  // A change of OpenSpec counts over the specification that it changes, which comes before it.
  static void drop_superseded(std::span<RequirementSet> sets) {
    std::map<std::string, SpecRequirement*> latest;
    for (RequirementSet& set : sets) {
      for (SpecRequirement& requirement : set.requirements) {
        SpecRequirement*& last = latest[identity_of(requirement.path, requirement.text)];
        if (last != nullptr && last->path != requirement.path) last->stated = false;
        last = &requirement;
      }
    }
  }

  void recognise(SpecRequirement& requirement, bool exactly) {
    if (exactly) {
      const std::size_t room = kMaxRequirementHow - requirement.path.size() - 20;
      requirement.text =
          cut_to(requirement.text, kMaxRequirementText, requirement.path, requirement.line, notes_);
      requirement.details = cut_to(requirement.details, room, requirement.path, requirement.line, notes_);
    }
    if (recognised_.contains(&requirement)) return;
    const auto [first, last] = by_identity_.equal_range(identity_of(requirement.path, requirement.text));
    for (auto at = first; at != last; ++at) {
      Earlier& one = earlier_[at->second];
      const bool same = requirement.stated && essence_of(one.details) == essence_of(requirement.details) &&
                        essence_of(one.edit.string_or("text", "")) == essence_of(requirement.text);
      if (one.replaced || (exactly && !same)) continue;
      one.replaced = true;
      recognised_.insert(&requirement);
      continued_.insert(one.path);
      if (same) {
        if (const Value* check = one.edit.find("check")) requirement.check = *check;
        requirement.has_held = one.edit.bool_or("has_held", false);
        requirement.waiver = one.waiver;
        requirement.done |= one.holds || !one.waiver.is_null();
        requirement.may_hold |= one.edit.bool_or("already_holds", false);
      } else {
        requirement.may_hold |= one.holds && one.path == requirement.path;
        notes_.add(requirement.path, requirement.line,
                   "this replaces requirement " + std::string(one.edit.string_or("id", "")) + " of " +
                       std::string(goals::kRequirementsPath) + " and its check");
      }
      return;
    }
  }

  void keep_the_others(std::span<const RequirementSet> sets) {
    std::set<std::string, std::less<>> read;
    for (const RequirementSet& set : sets) {
      for (const SpecRequirement& requirement : set.requirements) read.emplace(requirement.path);
    }
    std::map<std::string, std::vector<std::string>> dropped, kept;
    for (Earlier& one : earlier_) {
      if (one.replaced) continue;
      const std::string id(one.edit.string_or("id", ""));
      if (read.contains(one.path)) {
        // A file that has nothing in common with what it was is another specification in the same place.
        const bool is_another = !continued_.contains(one.path) && one.holds;
        (is_another ? kept : dropped)[one.path].push_back(id);
        if (!is_another) continue;
        const std::string how = "Once in `" + one.path + "`." + one.details;
        one.edit.set("how", utf8_prefix(how, kMaxRequirementHow));
        one.edit.set("source", {});
      }
      taken_.insert(id);
      add_edit(one.edit, one.waiver);
    }
    const std::string file(goals::kRequirementsPath);
    for (const auto& [path, ids] : dropped)
      notes_.add(path, 1,
                 "the file no longer has what " + file + " calls " + name_list(ids) + "; that is dropped");
    for (const auto& [path, ids] : kept) {
      notes_.add(path, 1,
                 "the file has all new content; " + name_list(ids) + " in " + file +
                     " still have to hold, unless you remove them there");
    }
  }

  void add_set(RequirementSet& set) {
    for (SpecRequirement& one : set.requirements) {
      if (!one.needs_earlier_check || one.has_held) continue;
      one.stated = false;
      notes_.add(one.path, one.line, "this box is ticked and may be for a person, so it is not checked");
    }
    const auto is_taken = [&](const SpecRequirement& one) { return one.stated && taken_.contains(one.id); };
    const std::string suffix = std::ranges::any_of(set.requirements, is_taken) ? "-" + set.suffix : "";
    for (SpecRequirement& requirement : set.requirements) {
      if (!requirement.stated) continue;
      const std::string stem = requirement.id.substr(0, kMaxRequirementIdStem - suffix.size()) + suffix;
      requirement.id = stem;
      for (int number = 2; !taken_.insert(requirement.id).second; ++number)
        requirement.id = stem + "_" + std::to_string(number);
      const std::string how =
          std::string(kOriginStart) + std::string(requirement.path) + "`.\n\n" + requirement.details;
      add_edit(Value::Map{{"edit", "add_requirement"},
                          {"id", requirement.id},
                          {"text", requirement.text},
                          {"how", strip(how)},
                          {"milestone", milestone_titled(requirement.milestone)},
                          {"source", requirement.source},
                          {"check", requirement.check},
                          {"has_held", requirement.has_held ? Value(true) : Value()},
                          {"already_holds", requirement.may_hold || requirement.done}},
               requirement.waiver);
    }
  }

  // Null: it has none, or the goal has as many as it can.
  Value milestone_titled(std::string_view heading) {
    const std::string_view title = strip(utf8_prefix(heading, kMaxMilestoneTitle));
    if (title.empty()) return {};
    std::set<std::string, std::less<>> ids;
    for (const Value& one : milestones_) {
      if (one.string_or("title", "") == title) return one.string_or("id", "");
      ids.emplace(one.string_or("id", ""));
    }
    if (milestones_.size() >= goals::kMaxMilestones) return {};
    std::string id = "m1";
    for (int number = 2; ids.contains(id); ++number) id = "m" + std::to_string(number);
    milestones_.push_back(Value::Map{{"edit", "add_milestone"}, {"id", id}, {"title", title}});
    return id;
  }

  void add_edit(const Value& edit, const Value& waiver) {
    Value::Map members = edit.as_map();
    std::erase_if(members, [](const auto& member) { return member.second.is_null(); });
    edits_.emplace_back(std::move(members));
    used_.emplace(edit.string_or("milestone", ""));
    if (waiver.is_null()) return;
    edits_.push_back(
        Value::Map{{"edit", "waive_requirement"}, {"id", edit.string_or("id", "")}, {"reason", waiver}});
  }

  SpecNotes& notes_;
  std::vector<Earlier> earlier_;
  std::multimap<std::string, std::size_t> by_identity_;
  std::set<const SpecRequirement*> recognised_;
  std::set<std::string> continued_;  // the files of the earlier ones that were recognised
  std::set<std::string> taken_{std::string(goals::kSuiteId)};
  std::set<std::string> once_used_, used_;  // milestones
  Value::List milestones_, edits_;
};

}  // namespace

Value::List join_requirements(const goals::RequirementsFile& earlier, std::span<RequirementSet> sets,
                              SpecNotes& notes) {
  return RequirementJoiner(earlier, notes).join(sets);
}

std::string cut_to(std::string_view text, std::size_t max_bytes, std::string_view path, std::int64_t line,
                   SpecNotes& notes) {
  constexpr std::string_view kCutMark = "\n[The file has the rest.]";
  text = strip(text);
  if (text.size() <= max_bytes) return std::string(text);
  notes.add(path, line,
            "this is too long for the plan and is cut; agents are told to read the rest in the file");
  return std::string(utf8_prefix(text, max_bytes - kCutMark.size())).append(kCutMark);
}

}  // namespace ez::planning
