#include "planning/specs/specs.h"

#include <algorithm>
#include <deque>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "orchestration/goal/edits.h"
#include "planning/specs/spec_plan.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxSpecPathBytes = 500;
constexpr std::size_t kMaxSpecDescription = 56 * 1024;
constexpr std::string_view kOnlyDescription =
    "no requirement is recognised in this file, so it only describes the work";
// The files that agents need besides their task, the most important first.
constexpr std::string_view kDescribingFiles[] = {"proposal.md",   "spec.md",      "requirements.md",
                                                 "bugfix.md",     "plan.md",      "design.md",
                                                 "data-model.md", "quickstart.md"};

bool is_describing(std::string_view path) {
  return std::ranges::count(kDescribingFiles, spec_file_name(path)) != 0;
}

Error spec_error(const std::string& message, std::string hint) {
  return Error(Code::PlanInvalid, message, std::move(hint));
}

std::string plain_spec_text(std::string_view text) {
  std::string plain;
  for (const SpecLine& line : goals::markdown_lines(text))
    plain.append(goals::plain_line(line.text)).append(line.end.empty() ? "" : "\n");
  return plain;
}

// That of the change, for the files in its folder `specs`.
std::string_view folder_of_specification(std::string_view path, CriteriaForm form) {
  const std::size_t specs = ("/" + std::string(path)).rfind("/specs/");
  return form == CriteriaForm::kOpenSpecChange && specs != std::string::npos ? path.substr(0, specs)
                                                                             : spec_folder(path);
}

class SpecsReader {
 public:
  Result<Specs> read(const SpecFiles& files) {
    std::size_t bytes = 0;
    for (const auto& [path, text] : files) bytes += text.size();
    if (files.size() > kMaxSpecFiles || bytes > kMaxSpecBytes) {
      return spec_error("a specification has at most " + std::to_string(kMaxSpecFiles) + " files and 4 MiB",
                        "Name the folder of one feature or change.");
    }
    const std::size_t others = files.size() - files.count(std::string(goals::kRequirementsPath));
    for (const auto& [path, text] : files) EZ_TRY(add_file(path, text, others == 1));
    find_specifications();
    EZ_ASSIGN(std::vector<Specification> specifications, read_specifications());
    Specs specs;
    specs.complete = !specifications.empty() || (others == 0 && !files.empty());
    if (specifications.empty()) {
      specs.description = others == 0 ? earlier_.description : plain_description();
      specs.edits = earlier_.edits;
    } else {
      specs.description = description_of(specifications);
      specs.edits = plan_specifications(std::move(specifications), earlier_, notes_);
      EZ_TRY(check_limits(specs.edits));
    }
    specs.notes = notes_.lines();
    return specs;
  }

 private:
  struct File {
    std::string text;  // valid UTF-8 with LF
    SpecDocument document;
    std::int64_t damaged_line = 0;
    bool is_list = false;
    CriteriaForm form = CriteriaForm::kNone;
  };

  Status add_file(const std::string& path, const std::string& text, bool alone) {
    if (path == goals::kRequirementsPath) {
      auto read = goals::read_requirements(text);
      if (!read.ok()) return read.error().in(path);
      earlier_ = std::move(*read);
      return {};
    }
    if (const std::string wrong = line_problem(path, kMaxSpecPathBytes); path.empty() || !wrong.empty())
      return spec_error("a file of the specification has an unusable path: " + shortened(path, 100),
                        "Rename it.");
    if (const std::int64_t line = goals::line_with_zero_byte(text); line != 0) {
      if (!alone && !is_named_task_list(path) && !is_describing(path)) return {};
      return spec_error(path + ":" + std::to_string(line) + ": the file is not UTF-8 text",
                        "Save it as UTF-8.");
    }
    File& file = files_.emplace_back();
    for (const SpecLine& line : goals::markdown_lines(text)) {
      if (file.damaged_line == 0 && shortened(line.text, line.text.size()) != line.text)
        file.damaged_line = line.number;
    }
    file.text = plain_spec_text(text);
    file.document = {path, goals::markdown_lines(file.text)};
    return {};
  }

  void find_specifications() {
    std::set<std::string_view> with_tasks;
    for (const bool by_name : {true, false}) {
      if (!with_tasks.empty()) break;
      for (File& file : files_) {
        const std::string_view path = file.document.path;
        if (is_named_task_list(path) != by_name) continue;
        file.is_list = is_task_list(file.document);
        if (file.is_list) with_tasks.insert(spec_folder(path));
        if (!file.is_list && spec_file_name(path) == "tasks.md")
          notes_.add(
              path, 1,
              "the file has no box `- [ ]`, so it is only a description and the planner makes the tasks");
      }
    }
    for (File& file : files_) {
      const std::string_view path = file.document.path;
      file.form = criteria_form(file.document, with_tasks.contains(spec_folder(path)));
      if (file.is_list || file.form != CriteriaForm::kNone)
        folders_[folder_of_specification(path, file.form)].push_back(&file);
    }
    leave_out_other_specifications();
  }

  // Those below the one that was named, and OpenSpec's archive beside what is under way.
  void leave_out_other_specifications() {
    const auto is_archived = [](const auto& folder) {
      return folder.first.find("changes/archive/") != std::string::npos;
    };
    const bool all_archived = std::ranges::all_of(folders_, is_archived);
    std::optional<std::string_view> outer;
    for (auto at = folders_.begin(); at != folders_.end();) {
      if ((outer && at->first.starts_with(*outer)) || (is_archived(*at) && !all_archived)) {
        notes_.add(at->second[0]->document.path, 1,
                   "this is another specification and is left out; name it to work on it");
        at = folders_.erase(at);
      } else {
        outer = (at++)->first;
      }
    }
  }

  Result<std::vector<Specification>> read_specifications() {
    std::vector<Specification> specifications;
    std::size_t count = 0;
    for (const auto& [folder, files] : folders_) {
      EZ_ASSIGN(Specification specification, read_specification(folder, files));
      const auto stated =
          static_cast<std::size_t>(std::ranges::count(specification.criteria, true, &Criterion::stated));
      const std::size_t own = specification.list.boxes.size() + specification.list.undecided.size() + stated;
      count += own;
      if (count >= goals::kMaxRequirements || specification.criteria.size() > 2 * goals::kMaxRequirements)
        return too_many_requirements(files[0]->document.path);
      if (own > 0) specifications.push_back(std::move(specification));
    }
    // What OpenSpec says of today comes before the changes to it.
    std::ranges::stable_partition(specifications, [&](const Specification& one) {
      return folders_.at(one.folder)[0]->form == CriteriaForm::kOpenSpec;
    });
    return specifications;
  }

  Result<Specification> read_specification(std::string_view folder, const std::vector<const File*>& files) {
    Specification specification{folder, {}, {}};
    const File* list = nullptr;
    for (const File* file : files) {
      if (file->is_list && (list == nullptr || spec_file_name(file->document.path) == "tasks.md"))
        list = file;
    }
    for (const File* file : files) {
      const std::string_view path = file->document.path;
      if (file->damaged_line != 0)
        notes_.add(path, file->damaged_line,
                   "some characters here are not UTF-8 text; save the file as UTF-8");
      if (file == list) {
        EZ_ASSIGN(specification.list, read_task_list(file->document, notes_));
      } else if (file->is_list) {
        notes_.add(
            path, 1,
            "only one list of tasks in a folder is read, which is " + std::string(list->document.path));
      }
      if (file->form == CriteriaForm::kNone) continue;
      const std::vector<Criterion> criteria = read_criteria(file->document, file->form, notes_);
      specification.criteria.insert(specification.criteria.end(), criteria.begin(), criteria.end());
      if (criteria.empty()) notes_.add(path, 1, std::string(kOnlyDescription));
    }
    for (const File& file : files_) {
      const std::string_view path = file.document.path;
      if (file.form == CriteriaForm::kNone && path.starts_with(folder) && spec_file_name(path) == "spec.md")
        notes_.add(path, 1, std::string(kOnlyDescription));
    }
    if (list == nullptr && files[0]->form != CriteriaForm::kOpenSpec && !specification.criteria.empty())
      notes_.add(files[0]->document.path, 1,
                 "there is no tasks.md beside it, so the planner makes the tasks");
    return specification;
  }

  [[nodiscard]] std::string plain_description() const {
    if (files_.size() == 1) return files_[0].text;
    std::string text;
    for (const File& file : files_) text += quoted_file(file);
    return std::string(strip(text));
  }

  static std::string quoted_file(const File& file) {
    return "\n\nThe file " + std::string(file.document.path) + ":\n\n" + std::string(strip(file.text));
  }

  // The files may not be committed, so agents get their texts, as far as there is room.
  [[nodiscard]] std::string description_of(const std::vector<Specification>& specifications) const {
    std::vector<std::string> paths;
    std::string texts;
    for (const Specification& one : specifications)
      paths.emplace_back(one.list.path.empty() ? one.criteria[0].path : one.list.path);
    const auto add_files = [&](const auto& is_wanted) {
      for (const Specification& one : specifications) {
        for (const File& file : files_) {
          const std::string_view path = file.document.path;
          if (path.starts_with(one.folder) && is_wanted(lower(path.substr(one.folder.size()))) &&
              texts.size() + path.size() + file.text.size() + 20 < kMaxSpecDescription)
            texts += quoted_file(file);
        }
      }
    };
    for (const std::string_view name : kDescribingFiles)
      add_files([&](const std::string& path) { return path == name; });
    add_files(
        [](const std::string& path) { return path.starts_with("contracts/") || path.starts_with("specs/"); });
    add_files([](const std::string& path) {
      return path.find('/') == std::string::npos && is_named_task_list(path);
    });
    return "Implement " + shortened(name_list(paths), 2'000) +
           "\n\nThe other files in its folder belong to it." + texts;
  }

  static Error too_many_requirements(std::string_view path) {
    return spec_error(std::string(path) + ":1: with this, the goal would have more than " +
                          std::to_string(goals::kMaxRequirements - 1) + " boxes and requirements",
                      "Name one feature or change at a time, or remove what no longer matters from " +
                          std::string(goals::kRequirementsPath) + ".");
  }

  [[nodiscard]] Status check_limits(const Value::List& edits) const {
    const std::string_view path = folders_.begin()->second[0]->document.path;
    const auto adds_one = [](const Value& edit) { return edit.string_or("edit", "") == "add_requirement"; };
    // One is kept for the project's own tests.
    if (static_cast<std::size_t>(std::ranges::count_if(edits, adds_one)) >= goals::kMaxRequirements)
      return too_many_requirements(path);
    goals::Goal goal;
    goal.agents.emplace_back("auto");
    for (const Value& edit : edits) {
      const auto taken = goals::apply_edit(goal, edit, {goals::Authority::kPerson, "", ""});
      if (!taken.ok()) {
        return spec_error(std::string(path) + ":1: at " + std::string(edit.string_or("id", "")) + ", " +
                              taken.error().message(),
                          "Split the specification into folders of their own, and start a goal for each.");
      }
    }
    return {};
  }

  std::deque<File> files_;  // which never move, because their documents point into them
  std::map<std::string_view, std::vector<const File*>> folders_;
  goals::RequirementsFile earlier_;
  SpecNotes notes_;
};

}  // namespace

bool is_specification(const std::string& path, const std::string& text) {
  static const RE2 kKnownFolder(
      R"((?:^|/)(?:\.kiro/specs/[^/]+|openspec/changes/.+|specs/\d{3,}-[^/]+)/[^/]+$)");
  if (path == goals::kRequirementsPath || (is_describing(path) && has_match(path, kKnownFolder))) return true;
  const std::string plain = plain_spec_text(text);
  const SpecDocument document{path, goals::markdown_lines(plain)};
  return is_task_list(document) || criteria_form(document, false) != CriteriaForm::kNone;
}

Result<Specs> read_specs(const SpecFiles& files) { return SpecsReader().read(files); }

}  // namespace ez::planning
