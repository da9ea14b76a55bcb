#include "worker/setup/broken_code.h"

#include <algorithm>
#include <map>
#include <set>

#include "checks/hunks/program_text.h"
#include "checks/plan/step_plan.h"
#include "checks/probes/control_trees.h"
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

// Null for types, and for functions that a build or the mere start of a program may run.
const languages::Node* breakable_body(const languages::Definition& function) {
  const auto name = function.captures.find("name");
  if (function.kind != languages::Definition::Kind::kFunction || name == function.captures.end() ||
      function.name == "main" || function.name == "init")
    return nullptr;
  for (const languages::Node* child : name->second->parent->named_children()) {
    if (child->kind == "function_modifiers" && languages::contains(child->text, "const")) break;
    if (child->kind == "body_statement" ||
        (child->text.starts_with('{') &&
         languages::is_listed("block compound_statement function_body", child->kind)))
      return child;
  }
  return nullptr;
}

std::string with_first_statements(const std::string& path, const std::string& text,
                                  const std::string& statement) {
  const checks::ProgramText program(path, text);
  const languages::Structure structure(path, text);
  std::set<std::size_t> places;
  for (const languages::Definition& function : structure.definitions()) {
    const languages::Node* body = breakable_body(function);
    if (body != nullptr && body->line < program.size() &&
        program.kind(body->line) != checks::ProgramText::Kind::kTest)
      places.insert(body->begin + (body->kind == "body_statement" ? 0 : 1));
  }
  std::string out;
  std::size_t copied = 0;
  for (const std::size_t place : places) {
    out.append(text, copied, place - copied) += statement;
    copied = place;
  }
  return places.empty() ? "" : out + text.substr(copied);
}

}  // namespace

std::string broken_text(const std::string& path, const std::string& text, Breakage how) {
  const languages::Syntax* syntax = languages::syntax_of(path);
  if (how != Breakage::kSyntaxError && syntax != nullptr && !syntax->crash.empty()) {
    constexpr std::string_view kCondition = "true";
    std::string statement(syntax->crash);
    if (how == Breakage::kHarmless) statement.replace(statement.find(kCondition), kCondition.size(), "false");
    return with_first_statements(path, text, statement);
  }
  if (how == Breakage::kFunctions) return with_early_returns(path, text);
  if (how == Breakage::kHarmless) return text + "\n\n\n";
  return checks::with_syntax_errors(text);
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
