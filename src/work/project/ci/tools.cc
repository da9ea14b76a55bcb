#include "project/ci/tools.h"
#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <set>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "languages/text.h"

namespace ez::project {
namespace {

using languages::contains;
using languages::Ecosystem;
using languages::is_listed;
using languages::ToolRole;

constexpr int kMaxLaunchers = 20;

// The patterns of the tables are literals, so each is compiled once, when it is first needed.
const RE2& table_pattern(std::string_view pattern, std::string_view before = "",
                         std::string_view after = "") {
  static std::mutex mutex;
  static std::map<std::pair<const char*, std::size_t>, RE2> compiled;
  const std::lock_guard lock(mutex);
  const std::pair key(pattern.data(), before.size() + after.size());
  if (const auto found = compiled.find(key); found != compiled.end()) return found->second;
  return compiled.try_emplace(key, std::string(before).append(pattern).append(after), RE2::Latin1)
      .first->second;
}

void apply_changes(const Ecosystem& ecosystem, ToolLine& line) {
  for (const languages::TextRule& rule : ecosystem.commands.changes) {
    if (RE2::GlobalReplace(&line.tool, table_pattern(rule.pattern), re2_text(rule.replacement)) > 0)
      line.changed = true;
  }
}

bool take_launcher(ToolLine& line) {
  static const RE2 kVariable(
      R"(^((?:(?:npx )?cross-env|env) |\w+=(?:'[^']*'|"[^"]*"|\$\([^()]*\)|[^\s'"(`])* ))");
  std::string taken;
  if (RE2::PartialMatch(line.tool, kVariable, &taken)) {
    if (contains(taken, "=") && !has_unknown_value(taken) && !taken.starts_with("PATH="))
      line.variables += taken;
    line.tool.erase(0, taken.size());
    return true;
  }
  for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
    for (const languages::TextRule& rule : ecosystem.commands.wrappers) {
      if (!RE2::Replace(&line.tool, table_pattern(rule.pattern, "^(", ")"), re2_text(rule.replacement)))
        continue;
      line.changed = true;
      return true;
    }
    const std::string_view launchers = ecosystem.commands.launchers;
    if (launchers.empty() || !RE2::PartialMatch(line.tool, table_pattern(launchers, "^(", ")"), &taken))
      continue;
    line.launchers += taken;
    line.tool.erase(0, taken.size());
    return true;
  }
  return false;
}

}  // namespace

std::string_view need_of(ToolRole role) {
  if (role == ToolRole::kNeedsBrowser) return "needs a browser";
  if (role == ToolRole::kNeedsDocker) return "needs Docker";
  if (role == ToolRole::kNeedsNetwork) return "needs the network";
  return role == ToolRole::kMeasures ? "is a benchmark or a fuzzer" : "";
}

std::string_view need_of_line(const std::string& line) {
  if (line.ends_with(" --version") || contains(line, " --notest")) return "";
  for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
    for (const languages::TextRule& rule : ecosystem.commands.needs) {
      if (RE2::PartialMatch(line, table_pattern(rule.pattern))) return rule.replacement;
    }
  }
  return "";
}

bool has_unknown_value(std::string_view text) {
  static const RE2 kKnown(R"('[^']*'|\$\{?(?:PWD|HOME|PATH)\b)"), kVariable(R"(\$[\w{@*])");
  if (!contains(text, "$")) return false;
  std::string rest(text);
  RE2::GlobalReplace(&rest, kKnown, "");
  return contains(text, "$EZ_CI_") || RE2::PartialMatch(rest, kVariable);
}

ToolLine split_tool_line(std::string line) {
  ToolLine out{.tool = std::move(line)};
  for (int taken = 0; taken < kMaxLaunchers && take_launcher(out);) ++taken;
  apply_changes(*any_ecosystem(), out);
  std::vector<std::string> words;
  for (const std::string& word : languages::command_words(out.tool)) {
    const bool is_value = words.size() > 1 && words.back().starts_with("--") && words.back() != "--" &&
                          !contains(words.back(), "=");
    if (words.empty() || !has_unknown_value(word) || !(is_value || word.starts_with('-'))) {
      words.push_back(word);
    } else if (!word.starts_with('-')) {
      words.pop_back();
    }
  }
  if (!words.empty() && !contains(words[0], "(")) {
    out.path = languages::without_quotes(words[0]);
    words[0] = languages::file_name(out.path);
    out.launchers += out.path.substr(0, out.path.size() - words[0].size());
    words[0].resize(std::min(words[0].size(), words[0].find('@')));  // the installed version serves
  }
  out.tool = join_texts(words, " ");
  return out;
}

KnownTool identify_tool(ToolLine& line) {
  static const RE2 kChecksNothing(" --(?:version|help|exit-zero)(?: |$)"),
      kNeverEnds(" --watch(?:All)?(?: [^f]|$)");
  static const RE2 kExtension(R"(^([\w-]+)\.(?:[cm]?js|phar)\b)");
  if (RE2::PartialMatch(line.tool, kChecksNothing)) return {ToolRole::kHarmless, any_ecosystem()};
  if (RE2::PartialMatch(line.tool, kNeverEnds)) return {ToolRole::kLeftOut, any_ecosystem()};
  std::string name = line.tool;
  RE2::Replace(&name, kExtension, R"(\1)");
  for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
    for (const languages::ToolRule& rule : ecosystem.commands.tools) {
      if (!RE2::PartialMatch(name, table_pattern(rule.pattern, "^(?:", ")(?: |$)"))) continue;
      if (rule.role == ToolRole::kHarmless && (name != line.tool || contains(line.path, "/")))
        continue;  // ./test
      if (rule.role == ToolRole::kLeftOut && contains(name, " --fail-under"))
        return {ToolRole::kUnknown, &ecosystem};
      if (is_check(rule.role)) apply_changes(ecosystem, line);
      return {rule.role, &ecosystem};
    }
  }
  return {ToolRole::kUnknown, any_ecosystem()};
}

bool uses_system_browser(const KnownTool& tool, const ToolLine& line, const languages::FileTree& top,
                         const std::string& folder) {
  if (tool.role != ToolRole::kNeedsBrowser) return false;
  const std::string stem = folder + line.tool.substr(0, line.tool.find(' ')) + ".config.";
  return std::ranges::any_of(std::array{"js", "ts", "mjs", "cjs", "mts"}, [&](const char* ending) {
    return top.says(stem + ending, R"(\bCHROMIUM_PATH\b)");
  });
}

std::string tool_identity(const languages::FileTree& top, const std::string& folder,
                          const std::string& tool) {
  static const RE2 kSubcommand(
      R"([\w.-]+:\S+|:\S+|\w+Test|makemigrations|credo|sobelow|compile|machete|--doc|--lib)");
  languages::Invocation call{top, folder, languages::command_words(tool)};
  if (call.words.empty()) return "";
  const std::vector<std::string> filters = call.take_values(
      "-m -k -run -tags --tag --project --selectProjects --package --test --testsuite --testPathPattern");
  std::set<std::string> selection(filters.begin(), filters.end());
  for (std::size_t i = 1; i < call.words.size(); ++i) {
    const std::string word = call.word(i), value = word.substr(word.find('=') + 1);
    const std::string path = languages::folder_after(folder, value);
    if (RE2::FullMatch(word, kSubcommand) || value.ends_with("...") || contains(value, "*") ||
        call.word(i - 1) == "-p" || call.word(0) == "nx") {
      selection.insert(value);
    } else if (path != folder && (top.has(path) || top.has(strip(path, "/")))) {
      selection.insert(path);
    }
  }
  // The same suite, with or without the wrapper and the later phases.
  const std::string program =
      is_listed("mvn mvnw gradle gradlew", call.word(0)) && is_listed("test verify", call.words.back())
          ? "mvn"
          : call.word(0);
  return folder + " " + program + " " + join_texts({selection.begin(), selection.end()}, " ");
}

}  // namespace ez::project
