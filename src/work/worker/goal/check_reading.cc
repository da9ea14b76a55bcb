#include "worker/goal/check_reading.h"

#include <re2/re2.h>

#include <algorithm>

#include "checks/reading/check_text.h"
#include "checks/reading/protected_paths.h"
#include "languages/ecosystem.h"
#include "languages/shell/script.h"
#include "protocol/work_item.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxMissingPaths = 20;

// The script may have changed its folder, and a submodule is listed without its files.
bool is_among(const std::vector<std::string>& files, std::string_view path) {
  return std::ranges::any_of(files, [&](std::string_view file) {
    if (file.size() < path.size()) return path.starts_with(file) && path[file.size()] == '/';
    return file.ends_with(path) && (file.size() == path.size() || file[file.size() - path.size() - 1] == '/');
  });
}

bool is_written_by(const std::string& script, const std::string& path) {
  return RE2::PartialMatch(script,
                           RE2(R"((?:>\s*|\b(?:tee|cp|mv)\s[^\n;&|]*|\bopen\(|\bwrite\w*\()["']?[^\s"']*)" +
                               RE2::QuoteMeta(std::string(checks::file_name(path)))));
}

std::vector<std::string> missing_paths(const std::string& script, const RE2& form,
                                       const std::vector<std::string>& files) {
  std::vector<std::string> paths;
  for (const std::string_view word : checks::words_of(script, " \t\n;&|\"'`():")) {
    const std::string path(word.starts_with("./") ? word.substr(2) : word);
    if (RE2::FullMatch(std::string(word), form) && protocol::is_safe_path(path) &&
        std::ranges::count(paths, path) == 0 && !is_among(files, path) && !is_written_by(script, path))
      paths.push_back(path);
    if (paths.size() == kMaxMissingPaths) break;
  }
  return paths;
}

std::string without_comments(std::string script) {
  static const RE2 kComment(R"((?m)^\s*#.*$)");
  RE2::GlobalReplace(&script, kComment, "");
  return script;
}

}  // namespace

std::string plain_script(std::string script) {
  static const RE2 kLineEnd("\r+\n");
  static const RE2 kFenced(R"((?s)\s*```\w*\n(.*\n)```\s*)");
  if (script.starts_with("\xef\xbb\xbf")) script.erase(0, 3);
  RE2::GlobalReplace(&script, kLineEnd, "\n");
  std::string inner;
  return RE2::FullMatch(script, kFenced, &inner) ? inner : script;
}

std::string foreign_interpreter(const std::string& script) {
  static const RE2 kFirstLine(R"(^\s*(#!.*))");
  static const RE2 kShell(R"(\b(?:ba|da|a)?sh\b)");
  std::string line;
  return RE2::PartialMatch(script, kFirstLine, &line) && !RE2::PartialMatch(line, kShell) ? line : "";
}

bool looks_at_nothing(const std::string& script) {
  namespace shell = languages::shell;
  const auto is_idle = [](const shell::Command& command) {
    return languages::is_listed("exit false true echo printf set sleep", command.program()) &&
           !command.reads_file && command.assignments.empty() &&
           std::ranges::none_of(command.words, &shell::Word::expands);
  };
  const std::optional<shell::Block> block = shell::parse_script(script);
  return block && std::ranges::all_of(*block, [&](const shell::List& list) {
           return std::ranges::all_of(
               list.pipelines, [&](const auto& one) { return std::ranges::all_of(one.commands, is_idle); });
         });
}

std::string missing_tests(const std::string& script, const std::string& printed,
                          const std::vector<std::string>& files) {
  static const RE2 kTestFile(R"((?:\./)?(?:[\w.-]+/)*(?:test_[\w-]+\.py|[\w-]+[._](?:test|spec)\.\w+|)"
                             R"((?:tests?|__tests__)/(?:[\w.-]+/)*[\w-]+\.(?:py|sh|[cm]?js|ts|rb|rs)))");
  static const RE2 kFoundNone("(?i)" + languages::pattern_of_all(&languages::Ecosystem::lacks_tests));
  static const RE2 kRunner(R"((?:^|\W)(?:)" +
                           languages::pattern_of_all(&languages::Ecosystem::test_commands) + R"()\b)");
  const std::string code = without_comments(script);
  if (const auto paths = missing_paths(code, kTestFile, files); !paths.empty()) return paths.front();
  if (!RE2::PartialMatch(code, kRunner)) return "";
  if (RE2::PartialMatch(printed, kFoundNone)) return "tests";
  if (checks::contains(code, "<<") || checks::contains(code, "mktemp")) return "";  // it brings its own
  const checks::ProtectedPaths paths({}, "", "");
  const auto is_test = [&](const std::string& file) {
    return paths.role_of(file) == checks::FileRole::kTest;
  };
  return std::ranges::any_of(files, is_test) ? "" : "tests";
}

std::vector<std::string> missing_programs(const std::string& script, const std::vector<std::string>& files) {
  static const RE2 kProgram(
      R"((?:\./|bin/|scripts/)[\w./-]*\w|(?:[\w.-]+/)*[\w-]+\.(?:py|sh|bash|[cm]?js|ts|rb|pl|php))");
  return missing_paths(without_comments(script), kProgram, files);
}

}  // namespace ez::agents
