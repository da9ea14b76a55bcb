#include "checks/hunks/mutation_report.h"

#include <expat.h>

#include <algorithm>
#include <memory>

#include "base/json.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/hunks/hunk_set.h"
#include "checks/reading/check_text.h"
#include "languages/ecosystem.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxMutationReportBytes = 16 << 20;
constexpr std::size_t kMaxMutantText = 100;

// The first has the schema of mutation-testing-elements, which tools of many languages write.
std::vector<languages::MutationTool> all_mutation_tools() {
  auto tools = languages::list_of_all(&languages::Ecosystem::mutation_tools);
  tools.insert(tools.begin(), {"reports/mutation/mutation.json mutation-report.json", "files"});
  return tools;
}

Error unusable_mutants(const std::string& why) { return Error(Code::InvalidArgument, why); }

// Gives each child of the root as its attributes and the texts of its children, by name.
class XmlEntries {
 public:
  XmlEntries(std::string_view root, std::function<Status(const Value&)> take)
      : root_(root), take_(std::move(take)) {}

  Status read(std::string_view text) {
    if (!parser_ || contains(text, "<!DOCTYPE")) return unusable_mutants("it is not its tool's XML");
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(
        parser_.get(),
        [](void* self, const char* name, const char** attributes) {
          static_cast<XmlEntries*>(self)->begin(name, attributes);
        },
        [](void* self, const char* name) { static_cast<XmlEntries*>(self)->end(name); });
    XML_SetCharacterDataHandler(parser_.get(), [](void* self, const char* bytes, int size) {
      static_cast<XmlEntries*>(self)->text_.append(bytes, static_cast<std::size_t>(size));
    });
    if (XML_Parse(parser_.get(), text.data(), static_cast<int>(text.size()), XML_TRUE) == XML_STATUS_OK)
      return status_;
    return unusable_mutants("it is not complete, or not its tool's XML");
  }

 private:
  void begin(std::string_view name, const char** attributes) {
    constexpr std::size_t kMaxParts = 64;
    if (++depth_ + mutation_.size() > kMaxParts || (depth_ == 1 && name != root_))
      XML_StopParser(parser_.get(), XML_FALSE);
    text_.clear();
    for (; depth_ == 2 && *attributes != nullptr && mutation_.size() < kMaxParts; attributes += 2)
      mutation_[attributes[0]] = attributes[1];
  }
  void end(const std::string& name) {
    --depth_;
    mutation_[name] = std::exchange(text_, {});
    if (depth_ != 1) return;
    Value entry = Value::Map{};
    for (const auto& [key, text] : mutation_) entry.set(key, text);
    if (status_.ok()) status_ = take_(entry);
    mutation_.clear();
  }

  const std::string_view root_;
  const std::function<Status(const Value&)> take_;
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{XML_ParserCreate("UTF-8"),
                                                                        XML_ParserFree};
  std::map<std::string, std::string> mutation_;
  std::string text_;
  std::size_t depth_ = 0;
  Status status_;
};

class MutantCounter {
 public:
  explicit MutantCounter(const std::vector<ChangedProgram>& files) {
    for (const ChangedProgram& file : files) changed_[file.path] = {&file.after, edits_of_patch(file)};
  }

  Result<MutantCount> count(const languages::MutationTool& tool, const std::string& name,
                            std::string_view text) {
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    if (name.ends_with(".xml")) {
      EZ_TRY(XmlEntries(tool.entries, std::bind_front(&MutantCounter::add_entry, this, tool)).read(text));
    } else {
      EZ_ASSIGN(const Value report, parse_json(text, {kMaxMutationReportBytes}));
      EZ_TRY(tool.read != nullptr ? read_entries(tool, report) : read_elements(report));
    }
    return std::move(count_);
  }

 private:
  struct Lines {
    const ProgramText* text = nullptr;
    std::vector<LineEdit> edits;
  };

  Status add(const std::string& path, std::int64_t line, bool killed, std::string_view what) {
    const auto found = changed_.find(path);
    if (found == changed_.end()) return {};
    if (line < 1) return unusable_mutants("a mutant has no line");
    const auto at = static_cast<std::size_t>(line - 1);
    if (at >= found->second.text->size()) return unusable_mutants("it is of another version of " + path);
    const auto holds = [&](const LineEdit& edit) { return edit.after.begin <= at && at < edit.after.end; };
    if (std::ranges::none_of(found->second.edits, holds)) return {};
    if (killed) {
      ++count_.killed;
    } else {
      count_.survived.push_back(path + ":" + std::to_string(line) + " (" +
                                shortened(what.substr(0, what.find('\n')), kMaxMutantText) + ")");
    }
    return {};
  }

  Status read_elements(const Value& report) {
    const Value& files = member_at(report, "files");
    if (!files.is_map()) return unusable_mutants("it has no `files`");
    for (const auto& [path, lines] : changed_) {
      const Value* file = files.find(path);
      if (file == nullptr) file = files.find("/workspace/" + path);
      if (file == nullptr) continue;
      if (lines_of(file->string_or("source", "")) != lines_of(lines.text->text({0, lines.text->size()})))
        return unusable_mutants("it is of another version of " + path);
      const Value& mutants = member_at(*file, "mutants");
      if (!mutants.is_list()) return unusable_mutants("a file has no `mutants`");
      for (const Value& mutant : mutants.as_list()) {
        const std::string_view status = mutant.string_or("status", "");
        const bool killed = status == "Killed" || status == "Timeout";
        if (!killed && status != "Survived" && status != "NoCoverage") continue;
        std::string what(mutant.string_or("mutatorName", ""));
        if (mutant.find("replacement") != nullptr)
          what.append(": ").append(mutant.string_or("replacement", ""));
        EZ_TRY(add(path, member_at(member_at(mutant, "location"), "start").int_or("line", 0), killed, what));
      }
    }
    return {};
  }

  Status read_entries(const languages::MutationTool& tool, const Value& report) {
    const Value& entries = member_at(report, tool.entries);
    if (!entries.is_list()) return unusable_mutants("it has no `" + std::string(tool.entries) + "`");
    for (const Value& entry : entries.as_list()) EZ_TRY(add_entry(tool, entry));
    return {};
  }

  Status add_entry(const languages::MutationTool& tool, const Value& entry) {
    const std::optional<languages::Mutant> mutant = tool.read(entry);
    if (!mutant) return {};
    for (const auto& file : changed_) {
      if (file.first == mutant->path || (mutant->lacks_folder && file.first.ends_with("/" + mutant->path)))
        EZ_TRY(add(file.first, mutant->line, mutant->killed, mutant->change));
    }
    return {};
  }

  std::map<std::string, Lines> changed_;
  MutantCount count_;
};

}  // namespace

std::vector<MutationReport> mutation_reports_in(const std::string& tree,
                                                const std::vector<MutationReport>& earlier) {
  std::vector<MutationReport> reports;
  for (const languages::MutationTool& tool : all_mutation_tools()) {
    for (const std::string_view path : words_of(tool.reports, " ")) {
      const std::string name(path);
      if (std::ranges::any_of(earlier, [&](const MutationReport& one) { return one.name == name; })) {
        reports.push_back({name, unusable_mutants("it was there before the check ran")});
      } else if (const auto file = open_beneath(tree, name); file.ok()) {
        reports.push_back({name, read_all(file->get(), kMaxMutationReportBytes)});
      }
    }
  }
  return reports;
}

Result<MutantCount> count_mutants(const MutationReport& report, const std::vector<ChangedProgram>& files) {
  if (!report.text.ok()) return report.text.error();
  for (const languages::MutationTool& tool : all_mutation_tools()) {
    if (languages::is_listed(tool.reports, report.name))
      return MutantCounter(files).count(tool, report.name, *report.text);
  }
  return unusable_mutants("no known tool writes it");
}

}  // namespace ez::agents::checks
