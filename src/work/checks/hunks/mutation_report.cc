#include "checks/hunks/mutation_report.h"

#include <expat.h>

#include <algorithm>
#include <charconv>
#include <memory>

#include "base/json.h"
#include "base/shortened.h"
#include "checks/hunks/hunk_set.h"
#include "checks/reading/check_text.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxMutationReportBytes = 16 << 20;
constexpr std::size_t kMaxMutantText = 100;
constexpr const char* kMutationReports[] = {
    "reports/mutation/mutation.json", "mutation-report.json", "target/pit-reports/mutations.xml",
    "build/reports/pitest/mutations.xml", "mutants.out/outcomes.json"};

Error unusable_mutants(const std::string& why) { return Error(Code::InvalidArgument, why); }

// Null where there is none.
const Value& nested_member(const Value& value, std::initializer_list<std::string_view> keys) {
  static const Value kAbsent;
  const Value* found = &value;
  for (const std::string_view key : keys) found = found == nullptr ? nullptr : found->find(key);
  return found == nullptr ? kAbsent : *found;
}

// Gives each <mutation> as its attributes and the texts of its children, by name.
class PitReader {
 public:
  using Mutation = std::map<std::string, std::string>;
  explicit PitReader(std::function<Status(Mutation&)> take) : take_(std::move(take)) {}

  Status read(std::string_view text) {
    if (!parser_ || contains(text, "<!DOCTYPE")) return unusable_mutants("it is not PIT's XML");
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(
        parser_.get(),
        [](void* self, const char* name, const char** attributes) {
          static_cast<PitReader*>(self)->begin(name, attributes);
        },
        [](void* self, const char* name) { static_cast<PitReader*>(self)->end(name); });
    XML_SetCharacterDataHandler(parser_.get(), [](void* self, const char* bytes, int size) {
      static_cast<PitReader*>(self)->text_.append(bytes, static_cast<std::size_t>(size));
    });
    if (XML_Parse(parser_.get(), text.data(), static_cast<int>(text.size()), XML_TRUE) == XML_STATUS_OK)
      return status_;
    return unusable_mutants("it is not complete, or not PIT's XML");
  }

 private:
  void begin(std::string_view name, const char** attributes) {
    constexpr std::size_t kMaxParts = 64;
    if (++depth_ + mutation_.size() > kMaxParts || (depth_ == 1 && name != "mutations"))
      XML_StopParser(parser_.get(), XML_FALSE);
    text_.clear();
    for (; name == "mutation" && *attributes != nullptr; attributes += 2)
      mutation_[attributes[0]] = attributes[1];
  }
  void end(const std::string& name) {
    --depth_;
    mutation_[name] = std::exchange(text_, {});
    if (name != "mutation") return;
    if (status_.ok()) status_ = take_(mutation_);
    mutation_.clear();
  }

  const std::function<Status(Mutation&)> take_;
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{XML_ParserCreate("UTF-8"),
                                                                        XML_ParserFree};
  Mutation mutation_;
  std::string text_;
  std::size_t depth_ = 0;
  Status status_;
};

class MutantCounter {
 public:
  explicit MutantCounter(const std::vector<ChangedProgram>& files) {
    for (const ChangedProgram& file : files) changed_[file.path] = {&file.after, edits_of_patch(file)};
  }

  Result<MutantCount> count(const std::string& name, std::string_view text) {
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    if (name.ends_with(".xml")) {
      EZ_TRY(PitReader(std::bind_front(&MutantCounter::add_of_pit, this)).read(text));
    } else {
      EZ_ASSIGN(const Value report, parse_json(text, {kMaxMutationReportBytes}));
      EZ_TRY(name.ends_with("outcomes.json") ? read_cargo(report) : read_elements(report));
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
    const Value& files = nested_member(report, {"files"});
    if (!files.is_map()) return unusable_mutants("it has no `files`");
    for (const auto& [path, lines] : changed_) {
      const Value* file = files.find(path);
      if (file == nullptr) file = files.find("/workspace/" + path);
      if (file == nullptr) continue;
      if (lines_of(file->string_or("source", "")) != lines_of(lines.text->text({0, lines.text->size()})))
        return unusable_mutants("it is of another version of " + path);
      const Value& mutants = nested_member(*file, {"mutants"});
      if (!mutants.is_list()) return unusable_mutants("a file has no `mutants`");
      for (const Value& mutant : mutants.as_list()) {
        const std::string_view status = mutant.string_or("status", "");
        const bool killed = status == "Killed" || status == "Timeout";
        if (!killed && status != "Survived" && status != "NoCoverage") continue;
        std::string what(mutant.string_or("mutatorName", ""));
        if (mutant.find("replacement") != nullptr)
          what.append(": ").append(mutant.string_or("replacement", ""));
        EZ_TRY(add(path, nested_member(mutant, {"location", "start"}).int_or("line", 0), killed, what));
      }
    }
    return {};
  }

  Status read_cargo(const Value& report) {
    const Value& outcomes = nested_member(report, {"outcomes"});
    if (!outcomes.is_list()) return unusable_mutants("it has no `outcomes`");
    for (const Value& outcome : outcomes.as_list()) {
      const Value& mutant = nested_member(outcome, {"scenario", "Mutant"});
      const std::string_view summary = outcome.string_or("summary", "");
      const bool killed = summary == "CaughtMutant" || summary == "Timeout";
      if (!killed && summary != "MissedMutant") continue;
      const std::string replacement(mutant.string_or("replacement", ""));
      EZ_TRY(add(std::string(mutant.string_or("file", "")),
                 nested_member(mutant, {"span", "start"}).int_or("line", 0), killed,
                 replacement.empty() ? "deleted" : "replaced with " + replacement));
    }
    return {};
  }

  Status add_of_pit(PitReader::Mutation& mutation) {
    const std::string& status = mutation["status"];
    const bool killed = status == "KILLED" || status == "TIMED_OUT";
    if (!killed && status != "SURVIVED" && status != "NO_COVERAGE") return {};
    // PIT names the class and the file, but not the folder.
    std::string tail = "/" + mutation["mutatedClass"];
    std::ranges::replace(tail, '.', '/');
    tail.erase(tail.rfind('/') + 1).append(mutation["sourceFile"]);
    const std::string& number = mutation["lineNumber"];
    std::int64_t line = 0;
    std::from_chars(number.data(), number.data() + number.size(), line);
    for (const auto& file : changed_) {
      if (file.first.ends_with(tail) || file.first == std::string_view(tail).substr(1))
        EZ_TRY(add(file.first, line, killed, mutation["description"]));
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
  for (const char* name : kMutationReports) {
    if (std::ranges::any_of(earlier, [&](const MutationReport& one) { return one.name == name; })) {
      reports.push_back({name, unusable_mutants("it was there before the check ran")});
    } else if (const auto file = open_beneath(tree, name); file.ok()) {
      reports.push_back({name, read_all(file->get(), kMaxMutationReportBytes)});
    }
  }
  return reports;
}

Result<MutantCount> count_mutants(const MutationReport& report, const std::vector<ChangedProgram>& files) {
  if (!report.text.ok()) return report.text.error();
  return MutantCounter(files).count(report.name, *report.text);
}

}  // namespace ez::agents::checks
