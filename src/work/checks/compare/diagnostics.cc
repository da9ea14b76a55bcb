#include "checks/compare/diagnostics.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxDiagnosticLine = 1'000;

bool shows_pattern(std::string_view text, const RE2& pattern) {
  return RE2::PartialMatch(re2_text(text), pattern);
}

std::string diagnostic_key(std::string text) {
  static const RE2 kVarying(R"(/tmp/\S+|\b[0-9a-f]{7,}\b|\b\d[\w.]*|[^!-~]+|[-=.~^_]{3,})");
  RE2::GlobalReplace(&text, kVarying, "");
  return text;
}

std::size_t first_number_in(std::string_view text) {
  static const RE2 kNumber(R"((\d{1,9}))");
  std::size_t number = 0;
  RE2::PartialMatch(re2_text(text), kNumber, &number);
  return number;
}

// By file and key: how many more there are after the change.
using DiagnosticGrowth = std::map<std::pair<std::string_view, std::string_view>, int>;

void discount_moved(const Diagnostics& before, const Diagnostics& after, DiagnosticGrowth& growth) {
  using Line = std::pair<std::string_view, std::string_view>;     // key and source
  std::map<Line, std::multiset<std::string_view>> left, arrived;  // the files
  for (const Diagnostic& one : before.found) {
    if (!one.source.empty() && !one.of_whole_file) left[{one.key, one.source}].insert(one.file);
  }
  for (const Diagnostic& one : after.found) {
    const auto files = left.find({one.key, one.source});
    if (files != left.end() && files->second.extract(one.file).empty())
      arrived[files->first].insert(one.file);
  }
  for (const auto& [line, targets] : arrived) {
    auto from = left[line].begin();
    for (const std::string_view to : targets) {
      while (from != left[line].end() && growth[{*from, line.first}] >= 0) ++from;
      if (from == left[line].end()) break;
      ++growth[{*from++, line.first}];
      --growth[{to, line.first}];
    }
  }
}

class DiagnosticReader {
 public:
  DiagnosticReader(const PrintedPaths& paths, const std::string& folder) : paths_(paths), folder_(folder) {}

  void read(std::string_view line) {
    // Quoted source, frames of a stack, and hints that tools print once for all files.
    static const RE2 kContext(
        R"(^[\s>]*\d*\s*(?:\||│)|^\s*\d*\s[-+](?:\s|$)|^\s+at |^\s*(?:= )?(?:help|note):|: note: )"
        R"(|^\*+ Module )");
    static const RE2 kSummary(
        R"(\b\d+ (?:\w+ )?(?:error|problem|warning|issue|offense|file|fix)|Code style issues found)");
    static const RE2 kBelowHeader(R"(^\s+\d+(?::\d+)?\s\s+\S|^\d+:\d+\s)");
    if (read_diff(line) || strip(line).empty() || shows_pattern(line, kContext)) return;
    if (!header_.empty() && shows_pattern(line, kBelowHeader)) {
      if (std::exchange(header_is_last_, false)) out.found.pop_back();
      out.found.push_back({header_, diagnostic_key(std::string(line)),
                           header_ + ":" + std::string(strip(line)), false, first_number_in(line)});
      return;
    }
    // Linters print GitHub's annotations in CI.
    static const RE2 kAnnotation(R"(::\w+ (?:.*?,)?file=([^,:]+)(?:,line=(\d+))?.*?::(.*))");
    if (std::string file, number, message;
        RE2::FullMatch(re2_text(line), kAnnotation, &file, &number, &message) &&
        read_with_file(file + ":" + (number.empty() ? "" : number + ":") + " " + message))
      return;
    if (read_with_file(line)) return;
    previous_ = line;
    if (shows_pattern(line, kSummary)) {
      out.is_complete = out.is_complete || out.found.size() > 1;
    } else {
      out.other_lines.insert(diagnostic_key(previous_));
    }
  }

  Diagnostics out;

 private:
  bool read_diff(std::string_view line) {
    static const RE2 kHeader(R"(^(?:--- |\+\+\+ |Diff in )([^\t:]+?)(?:\.orig)?(?:[\t:]| at line |$))");
    if (std::string name; RE2::PartialMatch(re2_text(line), kHeader, &name)) {
      diffed_ = paths_.resolve(name, folder_);
      if (diffed_.empty()) diffed_ = paths_.resolve(name.substr(name.find('/') + 1), folder_);
      return !diffed_.empty();
    }
    if (line.starts_with("diff ") || line.starts_with("index ")) return true;
    if (!line.empty() && !contains("+-@ \\", line.substr(0, 1))) diffed_.clear();
    if (diffed_.empty()) return false;
    if (line.starts_with('+') || line.starts_with('-')) {
      add({diffed_, line.front() + diagnostic_key(std::string(line)), diffed_ + ": " + std::string(line)});
      out.is_complete = true;
    }
    return true;
  }

  // Names may hold blanks and brackets, so all that precedes a position is tried before single words.
  bool read_with_file(std::string_view line) {
    static const RE2 kLeading(R"(^\s*(?:--> |\[warn\] |[Ww]ould reformat:? )?(.+?)(?::|\(\d+,|$))");
    std::vector<std::string_view> words = words_of(line, " \t:()[]\"'`,");
    if (re2::StringPiece name; RE2::PartialMatch(re2_text(line), kLeading, &name))
      words.emplace(words.begin(), name.data(), name.size());
    return std::ranges::any_of(words, [&](std::string_view word) {
      const std::string file = paths_.resolve(word, folder_);
      return !file.empty() && read_about(file, line, word);
    });
  }

  bool read_about(const std::string& file, std::string_view line, std::string_view word) {
    static const RE2 kPosition(R"(^(?::\[?|\(|"?,? line )\d)");
    static const RE2 kListed(R"(^(?:|\[warn\]|[Ww]ould reformat:?|Line)$)");
    static const RE2 kMessage(R"(^: *\S+\s+\S)");  // one word may be a status, such as "ok"
    const auto at = static_cast<std::size_t>(word.data() - line.data());
    const std::string lead(strip(line.substr(0, at))), rest(line.substr(at + word.size()));
    if (lead == "-->") {
      out.other_lines.erase(diagnostic_key(previous_));
      add({file, diagnostic_key(previous_), file + rest + ": " + previous_,
           previous_.starts_with("unformatted"), first_number_in(rest)});
    } else if (shows_pattern(rest, kPosition)) {
      add({file, diagnostic_key(lead + " " + rest), std::string(line), contains(rest, " unformatted:"),
           first_number_in(rest)});
    } else if (lead.empty() && shows_pattern(rest, kMessage)) {
      add({file, diagnostic_key(rest), std::string(line), true});
    } else if (strip(rest).empty() && shows_pattern(lead, kListed)) {
      add({file, "", std::string(line), true});
      header_ = file;
      header_is_last_ = true;
    } else {
      return false;
    }
    return true;
  }

  void add(Diagnostic diagnostic) {
    out.found.push_back(std::move(diagnostic));
    header_.clear();
  }

  const PrintedPaths& paths_;
  const std::string& folder_;
  std::string previous_;  // rustc and ruff print the message above its place
  std::string diffed_;
  std::string header_;  // ESLint prints a file above its messages
  bool header_is_last_ = false;
};

}  // namespace

PrintedPaths::PrintedPaths(const std::vector<std::string>& paths, std::map<std::string, std::string> renamed)
    : renamed_(std::move(renamed)) {
  for (const std::string& path : paths) by_name_.emplace(file_name(path), path);
}

std::string PrintedPaths::resolve(std::string_view word, const std::string& folder) const {
  const auto [first, last] = by_name_.equal_range(file_name(word));
  if (first == last || word.find_first_of("./") == word.npos) return "";
  for (const std::string_view prefix : {"/workspace/", "./", "../"}) {
    while (word.starts_with(prefix)) word.remove_prefix(prefix.size());
  }
  const std::string end = "/" + std::string(word);
  const auto rank = [&](const auto& entry) {
    const std::string& path = entry.second;
    return path == folder + end ? 3 : path == word ? 2 : path.ends_with(end) ? 1 : 0;
  };
  const auto best = std::ranges::max_element(first, last, {}, rank);
  if (rank(*best) == 0) return "";
  const auto moved = renamed_.find(best->second);
  return moved == renamed_.end() ? best->second : moved->second;
}

Diagnostics read_diagnostics(std::string_view output, const PrintedPaths& paths, const std::string& folder) {
  // The summaries of tools that read all files. tsc prints none into a pipe; it checks no types after a
  // syntax error (TS1…) or a wrong option.
  static const RE2 kGoesOn(
      R"(error TS(?:[27]\d{3}|18\d{3}|6133):|Found \d+ error|\d problems? \(|\d offenses? detected|)"
      R"(Code style issues found|would be reformatted)");
  static const RE2 kGaveUp(
      R"((?m)error TS(?:[15]\d{3}|2688):|errors prevented further checking|could not compile|)"
      R"(^vet: |\(typecheck\)$|)"
      R"(too many errors|fatal error|RECURSIVE_RUN_FIRST_FAIL|^Traceback |Diagnostics not shown)");
  static const RE2 kUnparsed("Parsing error|invalid-syntax|SyntaxError");
  DiagnosticReader reader(paths, folder);
  for (const std::string_view line : lines_of(output)) reader.read(line.substr(0, kMaxDiagnosticLine));
  Diagnostics out = std::move(reader.out);
  for (Diagnostic& one : out.found) {
    out.is_complete = out.is_complete || one.file != out.found.front().file;
    one.of_whole_file = one.of_whole_file || shows_pattern(one.text, kUnparsed);
  }
  out.is_complete = (out.is_complete || shows_pattern(output, kGoesOn)) && !shows_pattern(output, kGaveUp);
  return out;
}

DiagnosticChange compare_diagnostics(const Diagnostics& before, const Diagnostics& after,
                                     const std::set<std::string>& changed) {
  DiagnosticGrowth growth;
  for (const Diagnostic& one : before.found) --growth[{one.file, one.key}];
  for (const Diagnostic& one : after.found) ++growth[{one.file, one.key}];
  discount_moved(before, after, growth);
  // Fixing the error at which a tool stopped shows those that it hid.
  const bool gets_further =
      !before.is_complete && std::ranges::any_of(growth, [](const auto& one) { return one.second < 0; });
  DiagnosticChange change;
  change.is_certain = after.is_complete && !after.found.empty() &&
                      std::ranges::includes(before.other_lines, after.other_lines);
  for (const Diagnostic& one : after.found) {
    const bool is_new = growth[{one.file, one.key}] > 0, in_change = changed.contains(one.file);
    if (is_new && (in_change || !gets_further)) change.added.push_back(one);
    if (is_new || (one.of_whole_file && in_change)) change.is_certain = false;
  }
  return change;
}

std::string obstacle_in(std::string_view output, int status) {
  static const RE2 kMissing(R"((?m)([\w.+-]{1,40}): (?:command )?not found$|)"
                            R"((?:make(?:\[\d+\])?|env|xargs): \W*([\w.+-]{1,40})\W*: No such file|)"
                            R"((?:python[\d.]*: No module named |Failed to spawn: `|no such command: `|)"
                            R"(Command not found: |Executable `)([\w.-]{1,40})|)"
                            R"((?:Command "|error: ')([\w.-]{1,40})(?:" not found|' is not installed))");
  static const RE2 kOffline(
      "Could not resolve host|failure in name resolution|EAI_AGAIN|ENOTFOUND|ENOTCACHED|dns error|dial tcp: "
      "lookup|"
      "Could not transfer artifact|[Nn]etwork is unreachable|UnknownHostException|Name or service not known|"
      "disabled by GOPROXY=off|in offline mode|network was disabled|Failed to fetch .*(?:Google Fonts|font)");
  if (std::string a, b, c, d; RE2::PartialMatch(re2_text(output), kMissing, &a, &b, &c, &d))
    return a + b + c + d + " is not installed";
  if (shows_pattern(output, kOffline)) return std::string(kNeedsNetwork);
  return status == 126 || status == 127 ? "its program cannot be started" : "";
}

}  // namespace ez::agents::checks
