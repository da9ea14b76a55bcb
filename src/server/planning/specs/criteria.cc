#include "planning/specs/criteria.h"

#include <algorithm>
#include <set>
#include <span>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "orchestration/goal/boxes.h"
#include "planning/specs/references.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;
using SpecLines = std::span<const SpecLine>;

struct CriteriaPatterns {
  const RE2 named{R"((?i)^[*_]*requirement[*_]*\s*[:：][*_]*\s*(.*?)[*_]*$)"};
  const RE2 delta{R"((?i)^[*_]*(added|modified|removed|renamed)\s+requirements)"};
  const RE2 scenario{R"((?i)^[*_]*scenario\b)"};
  const RE2 renamed_from{R"((?i)^\W*from\W+requirement:\s*([^`]*))"};
  const RE2 story{R"(^\W*(?:(?i:user story)|US|用户故事)[ -]?\d+)"};
  const RE2 user_scenarios{R"((?i)user scenarios)"};
  const RE2 functional{R"(^[*_|\s]*(N?FR-[A-Z-]*\d+(?:\.\d+)*[a-z]?)\b[*_]*\s*(?:[:：|–—-][*_]*\s)?\s*(.*))"};
  const RE2 outcome{R"(^[*_]*SC-\d+)"};
  const RE2 numbered{
      R"((?i)^\W*(?:requirement|req|r|requisito|exigence|anforderung|要件|需求|요구사항|требование)[ -]*(\d+)\b)"};
  const RE2 acceptance{R"((?i)^[#*_\s]*(?:acceptance criteria|受け?入れ?基準|验收标准))"};
  const RE2 flat{R"((?i)^(?:functional )?requirements$|^acceptance criteria$)"};
  const RE2 dotted{R"(^[*_]*(\d+\.\d+)[.:]?[*_]*\s+(.*))"};
  const RE2 defect{R"((?i)current behaviou?r|defect)"};
  const RE2 lasting{R"((?i)\b(?:continues? to|remains?|unchanged|preserv|backwards?.compat))"};
};

const CriteriaPatterns& criteria_patterns() {
  static const CriteriaPatterns kPatterns;
  return kPatterns;
}

bool is_spec_heading(const SpecLine& line) { return line.kind == SpecLine::Kind::kHeading; }

bool has_heading(const SpecDocument& document, const RE2& title) {
  return std::ranges::any_of(document.lines, [&](const SpecLine& line) {
    return is_spec_heading(line) && has_match(line.body, title);
  });
}

// Without its list marker or box.
std::string_view item_text(const SpecLine& line) {
  const auto box = goals::box_of(line.text);
  return box ? box->text : goals::without_list_marker(line.body);
}

bool is_list_item(const SpecLine& line) {
  return line.kind == SpecLine::Kind::kText && goals::without_list_marker(line.body) != line.body;
}

// What belongs to the first line: up to the next heading of its level, or what continues a list item.
SpecLines lines_under(SpecLines rest, const RE2& next) {
  const SpecLine& first = rest[0];
  std::size_t end = 1;
  for (; end < rest.size(); ++end) {
    const SpecLine& line = rest[end];
    if (is_spec_heading(line) &&
        (!is_spec_heading(first) || line.level <= first.level || has_match(line.body, next)))
      break;
    if (is_spec_heading(first) || line.kind != SpecLine::Kind::kText || line.body.empty()) continue;
    if (line.indent <= first.indent + 1 && (is_list_item(line) || rest[end - 1].body.empty())) break;
    if (has_match(item_text(line), next)) break;
  }
  return rest.subspan(1, end - 1);
}

std::string paragraphs_of(SpecLines lines) {
  std::string text;
  for (const SpecLine& line : lines) append_spec_line(text, line);
  return std::string(strip(text, "\n"));
}

class CriteriaReader {
 public:
  CriteriaReader(const SpecDocument& document, SpecNotes& notes) : document_(document), notes_(notes) {}

  void read_open_spec() {
    std::string change;
    for (SpecLines rest = document_.lines; !rest.empty(); rest = rest.subspan(1)) {
      const SpecLine& line = rest[0];
      std::string name;
      if (line.kind == SpecLine::Kind::kText && change == "renamed" &&
          has_match(line.body, is_.renamed_from, &name)) {
        add(line, "", name).stated = false;
      } else if (!is_spec_heading(line)) {
        continue;
      } else if (has_match(line.body, is_.delta, &change)) {
        change = lower(change);
      } else if (has_match(line.body, is_.named, &name) && !name.empty()) {
        const SpecLines under = lines_under(rest, is_.named);
        add_named(line, name, under, change);
        rest = rest.subspan(under.size());
      } else if (has_match(line.body, is_.scenario) || (!change.empty() && line.level == 3)) {
        note(line, "this is not under a heading `### Requirement: NAME`, and is left out");
      }
    }
  }

  void read_spec_kit() {
    bool has_outcomes = false;
    for (SpecLines rest = document_.lines; !rest.empty(); rest = rest.subspan(1)) {
      const SpecLine& line = rest[0];
      if (line.kind != SpecLine::Kind::kText && !is_spec_heading(line)) continue;
      std::string label, text;
      if (is_spec_heading(line) && has_match(line.body, is_.story)) {
        const auto stories = stories_in(line.body);
        if (stories.empty()) continue;
        add(line, stories[0], line.body).details = paragraphs_of(lines_under(rest, is_.story));
      } else if (has_match(item_text(line), is_.functional, &label, &text)) {
        // A later line that begins with the label is about it, as in a table of coverage.
        if (!labels_.insert(label).second) continue;
        Criterion& added = add(line, label, text + "\n" + paragraphs_of(lines_under(rest, is_.functional)));
        added.stated = !added.text.empty() && !added.text.starts_with("~~") &&
                       added.text.find("[NEEDS CLARIFICATION") == std::string::npos;
        if (!added.stated)
          note(line, label + " is empty, struck out or needs clarification, and is left out");
      } else if (has_match(item_text(line), is_.outcome) && !std::exchange(has_outcomes, true)) {
        note(line, "success criteria get no checks; write one as a requirement FR-… to have it checked");
      }
    }
  }

  void read_kiro() {
    const bool has_numbers = has_heading(document_, is_.numbered);
    std::string_view title;
    for (SpecLines rest = document_.lines; !rest.empty(); rest = rest.subspan(1)) {
      const SpecLine& line = rest[0];
      std::string number, text;
      if (is_spec_heading(line)) title = line.body;
      if (is_spec_heading(line) && has_match(title, is_.numbered, &number)) {
        const SpecLines under = lines_under(rest, is_.numbered);
        add_numbered(line, number, under);
        rest = rest.subspan(under.size());
      } else if (line.kind != SpecLine::Kind::kText || line.indent > 1) {
        continue;
      } else if (has_match(item_text(line), is_.dotted, &number, &text)) {
        add_item(rest, number, text).stated = !has_match(title, is_.defect);
      } else if (!has_numbers && is_list_item(line) && has_match(title, is_.flat)) {
        add_item(rest, std::to_string(criteria_.size() + 1), item_text(line));
      }
    }
  }

  std::vector<Criterion> take() { return std::move(criteria_); }

 private:
  void note(const SpecLine& line, std::string what) {
    notes_.add(document_.path, line.number, std::move(what));
  }

  Criterion& add(const SpecLine& line, const std::string& label, std::string_view text) {
    return criteria_.emplace_back(Criterion{document_.path, line.number, label, std::string(strip(text)), "",
                                            has_match(text, is_.lasting), true});
  }

  Criterion& add_item(SpecLines rest, const std::string& number, std::string_view text) {
    return add(rest[0], "R" + number,
               std::string(text) + "\n" + paragraphs_of(lines_under(rest, is_.dotted)));
  }

  void add_named(const SpecLine& line, const std::string& name, SpecLines under, const std::string& change) {
    const auto statement =
        static_cast<std::size_t>(std::ranges::find_if(under, is_spec_heading) - under.begin());
    const bool removed = change == "removed";
    Criterion& added =
        add(line, "",
            name + "\n\n" +
                (removed ? "The product no longer has this." : paragraphs_of(under.first(statement))));
    added.details = paragraphs_of(removed ? under : under.subspan(statement));
    added.may_hold |= change.empty() || change == "renamed";
  }

  void add_numbered(const SpecLine& heading, const std::string& number, SpecLines under) {
    const auto title =
        std::ranges::find_if(under, [&](const auto& one) { return has_match(one.text, is_.acceptance); });
    const bool titled = title != under.end();
    const std::size_t first = criteria_.size();
    std::size_t start = titled ? static_cast<std::size_t>(title - under.begin()) : under.size();
    std::size_t indent = SIZE_MAX;
    int count = 0;
    for (std::size_t i = titled ? start + 1 : 0; i < under.size(); ++i) {
      const SpecLine& line = under[i];
      if (line.kind != SpecLine::Kind::kText || line.body.empty() ||
          (line.indent > 0 && line.indent - 1 > indent))
        continue;
      static const RE2 kWritten(R"(^(\d{1,4})[.)])");
      int written = 0;
      std::string label, text;
      if (!has_match(item_text(line), is_.dotted, &label, &text)) {
        if (!is_list_item(line) || (!has_match(line.body, kWritten, &written) && !titled)) continue;
        count = std::max(count + 1, written);  // some write "1." before each
        label = number + "." + std::to_string(count);
        text = item_text(line);
      }
      add_item(under.subspan(i), label, text);
      start = std::min(start, i);
      indent = std::min(indent, line.indent);
    }
    if (criteria_.size() == first) {
      add(heading, "R" + number, heading.body).details = paragraphs_of(under);
      return;
    }
    const std::string story = std::string(heading.body) + "\n" + paragraphs_of(under.first(start));
    for (std::size_t i = first; i < criteria_.size(); ++i)
      criteria_[i].details = strip(utf8_prefix(story, kMaxStoryBytes));
  }

  static constexpr std::size_t kMaxStoryBytes = 2'000;

  const CriteriaPatterns& is_ = criteria_patterns();
  const SpecDocument& document_;
  SpecNotes& notes_;
  std::vector<Criterion> criteria_;
  std::set<std::string> labels_;
};

}  // namespace

CriteriaForm criteria_form(const SpecDocument& document, bool beside_tasks) {
  const CriteriaPatterns& is = criteria_patterns();
  const std::string name = spec_file_name(document.path);
  const auto has_line = [&](const RE2& pattern) {
    return std::ranges::any_of(document.lines, [&](const SpecLine& line) {
      return line.kind != SpecLine::Kind::kCode && has_match(item_text(line), pattern);
    });
  };
  if (name == "spec.md") {
    if (has_heading(document, is.delta)) return CriteriaForm::kOpenSpecChange;
    if (has_heading(document, is.named) && document.path.find("openspec/changes/") != std::string::npos)
      return CriteriaForm::kOpenSpecChange;
    if (has_heading(document, is.named) && has_heading(document, is.scenario)) return CriteriaForm::kOpenSpec;
    const bool has_stories = has_heading(document, is.story) || has_heading(document, is.user_scenarios);
    const bool has_functional = has_line(is.functional);
    if (beside_tasks ? has_stories || has_functional : has_stories && has_functional)
      return CriteriaForm::kSpecKit;
  }
  if (name == "bugfix.md" && has_heading(document, is.defect) && has_line(is.dotted))
    return CriteriaForm::kKiro;
  if (name != "requirements.md") return CriteriaForm::kNone;
  if (has_heading(document, is.numbered) && (beside_tasks || has_line(is.acceptance)))
    return CriteriaForm::kKiro;
  if (!beside_tasks) return CriteriaForm::kNone;
  return has_line(is.functional) ? CriteriaForm::kSpecKit : CriteriaForm::kKiro;
}

std::vector<Criterion> read_criteria(const SpecDocument& document, CriteriaForm form, SpecNotes& notes) {
  CriteriaReader reader(document, notes);
  if (form == CriteriaForm::kSpecKit) {
    reader.read_spec_kit();
  } else if (form == CriteriaForm::kKiro) {
    reader.read_kiro();
  } else {
    reader.read_open_spec();
  }
  return reader.take();
}

}  // namespace ez::planning
