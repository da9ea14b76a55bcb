#include "worker/setup/broken_code.h"

#include <algorithm>
#include <map>
#include <set>

#include "checks/hunks/program_text.h"
#include "checks/steps/step_plan.h"
#include "languages/syntax/syntax.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMainLanguageRatio = 5;  // the largest has at most so many times its files

std::string with_early_returns(const std::string& path, const std::string& text) {
  const languages::Syntax* syntax = languages::syntax_of(path);
  if (syntax == nullptr || syntax->stub.empty()) return "";
  const checks::ProgramText program(path, text);
  std::set<std::size_t> bodies;
  for (const auto& block : program.blocks()) {
    if (block.body > 0) bodies.insert(block.body);
  }
  if (bodies.empty()) return "";
  std::string out;
  for (std::size_t line = 0; line < program.size(); ++line) {
    if (bodies.contains(line)) out += checks::early_return(path, program, line);
    out += program.text({line, line + 1});
  }
  return out;
}

}  // namespace

std::string broken_text(const std::string& path, const std::string& text, Breakage how) {
  if (how == Breakage::kEarlyReturns) return with_early_returns(path, text);
  if (how == Breakage::kHarmless) return text + "\n\n\n";
  // At both ends: a shell never reads past `exit`, and PHP prints what precedes its tag.
  const std::string error = "\n)]} broken on purpose by ez\n";
  return error + text + error;
}

std::vector<std::string> sources_of_part(const orchestration::ProjectPart& part,
                                         const std::vector<orchestration::ProjectPart>& parts,
                                         const std::vector<std::string>& sources) {
  const auto closeness = [](const orchestration::ProjectPart& one) {
    return std::pair(one.folder.size(), !one.paths.empty());
  };
  std::vector<std::string> own;
  std::ranges::copy_if(sources, std::back_inserter(own), [&](const std::string& path) {
    return checks::touches_part(part, path) && std::ranges::none_of(parts, [&](const auto& other) {
             return closeness(other) > closeness(part) && checks::touches_part(other, path);
           });
  });
  return own;
}

std::vector<std::vector<std::string>> main_languages(const std::vector<std::string>& sources) {
  std::map<std::string_view, std::vector<std::string>> by_folder;  // of languages/
  for (const std::string& path : sources) {
    const languages::Syntax* syntax = languages::syntax_of(path);
    const std::string_view queries = syntax == nullptr ? "" : syntax->queries;
    by_folder[queries.substr(0, queries.find('/'))].push_back(path);
  }
  // Beside a known language, these are the project's tools and templates.
  for (const std::string_view side : {"shell", ""}) {
    if (by_folder.size() > 1) by_folder.erase(side);
  }
  std::size_t most = 0;
  for (const auto& language : by_folder) most = std::max(most, language.second.size());
  std::vector<std::vector<std::string>> groups;
  for (auto& language : by_folder) {
    if (language.second.size() * kMainLanguageRatio >= most) groups.push_back(std::move(language.second));
  }
  return groups;
}

}  // namespace ez::agents
