#include "worker/steps/outline.h"

#include <algorithm>

#include "base/ascii.h"
#include "checks/trials/changed_programs.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxOutlinedFiles = 64;
constexpr std::size_t kMaxSymbolsOfFile = 6;
constexpr std::size_t kMaxSymbolBytes = 64;

}  // namespace

std::vector<std::string> changed_symbols(const checks::ChangedProgram& file) {
  std::vector<std::string> symbols;
  const auto add = [&](const checks::ProgramText& text, checks::LineRange lines) {
    for (std::size_t at = lines.begin; at < lines.end && symbols.size() < kMaxSymbolsOfFile; ++at) {
      const checks::ProgramText::Block* block = text.block_around({at, at + 1});
      if (block == nullptr || strip(text.text({at, at + 1})).empty()) continue;
      const std::string name = block->name.substr(0, block->name.find('(', 1));
      if (name.size() <= kMaxSymbolBytes && std::ranges::count(symbols, name) == 0) symbols.push_back(name);
    }
  };
  for (const checks::LineEdit& edit : edits_of_patch(file)) {
    add(file.before, edit.before);
    add(file.after, edit.after);
  }
  return symbols;
}

Result<Value::List> outline_work(const std::string& repository, const std::string& from,
                                 const std::string& to,
                                 const std::function<std::string(std::string_view)>& mask) {
  EZ_ASSIGN(const Git git, Git::open(repository));
  EZ_ASSIGN(Changes changes, read_changes(git, from, to));
  std::stable_sort(changes.files.begin(), changes.files.end(), [](const FileChange& a, const FileChange& b) {
    return a.added + a.removed > b.added + b.removed;
  });
  changes.files.resize(std::min(changes.files.size(), kMaxOutlinedFiles));
  Value::List files;
  for (const FileChange& file : changes.files) {
    std::vector<std::string> symbols;
    if (const auto program = languages::syntax_of(file.path) != nullptr
                                 ? checks::read_changed_program(git, file)
                                 : std::nullopt) {
      symbols = changed_symbols(*program);
      const std::string shown = mask(program->before.text({0, program->before.size()})) +
                                mask(program->after.text({0, program->after.size()}));
      std::erase_if(symbols, [&](const std::string& name) { return shown.find(name) == shown.npos; });
    }
    files.emplace_back(Value::Map{{"path", mask(file.path)},
                                  {"added", file.added},
                                  {"removed", file.removed},
                                  {"symbols", Value::List(symbols.begin(), symbols.end())}});
  }
  return files;
}

}  // namespace ez::agents
