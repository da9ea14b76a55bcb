#include "checks/probes/callers.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "base/as_text.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/reading/check_text.h"
#include "checks/trials/changed_programs.h"
#include "git/workspace/object_cache.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxSearchedNames = 12;
constexpr std::size_t kMaxCallersOfName = 12;
constexpr std::size_t kChangeMargin = 15;  // lines, in a function that is too long
constexpr std::size_t kMaxCallerBytes = 3'000;
constexpr std::size_t kMaxWholeCallersBytes = 7 * 1024;
constexpr std::size_t kMaxCallersBytes = 10 * 1024;

struct NameUse {
  std::string path;
  std::size_t line = 0;  // from 0
};

// With its definition. Empty for a name that is too common to tell anything.
std::vector<NameUse> uses_of(const Git& git, const ProtectedPaths& paths, const std::string& commit,
                             const std::string& name) {
  const Result<std::string> found = git.text({"grep", "-nwIF", "-e", name, commit, "--"});
  std::vector<NameUse> uses;
  for (std::string_view line : found.ok() ? lines_of(*found) : std::vector<std::string_view>()) {
    line.remove_prefix(std::min(line.size(), commit.size() + 1));
    NameUse use{std::string(take_until(line, ':'))};
    std::from_chars(line.data(), line.data() + line.size(), use.line);
    if (use.line-- > 0 && languages::is_program(use.path) && paths.role_of(use.path) == FileRole::kSource)
      uses.push_back(std::move(use));
  }
  uses.resize(uses.size() > 3 * kMaxCallersOfName ? 0 : std::min(uses.size(), kMaxCallersOfName));
  return uses;
}

class CodeExcerpts {
 public:
  // The function around that line, or else the line with a margin. Each line comes once, behind its number.
  void add(const std::string& path, const ProgramText& program, std::size_t line, std::size_t margin) {
    if (out_.size() > kMaxCallersBytes || line >= program.size() || shown_.contains({path, line})) return;
    const ProgramText::Block* block = program.block_around({line, line + 1});
    LineRange lines{line - std::min(line, margin), std::min(line + margin + 1, program.size())};
    if (block != nullptr)
      lines = {std::max(lines.begin, block->lines.begin), std::min(lines.end, block->lines.end)};
    if (block != nullptr && program.text(block->lines).size() <= kMaxCallerBytes &&
        out_.size() < kMaxWholeCallersBytes)
      lines = block->lines;
    out_ += "--- " + path + (block == nullptr ? "" : ", in " + block->name) + "\n";
    for (std::size_t at = lines.begin; at < lines.end; ++at) {
      if (!shown_.emplace(path, at).second || program.kind(at) == ProgramText::Kind::kInert) continue;
      const std::string_view text = program.text({at, at + 1});
      out_ += std::to_string(at + 1) + " " +
              shortened(as_text(std::string(text.substr(0, text.find_last_not_of("\r\n") + 1))), 200) + "\n";
    }
  }

  [[nodiscard]] std::string text() const { return shortened(out_, kMaxCallersBytes); }

 private:
  std::set<std::pair<std::string, std::size_t>> shown_;
  std::string out_;
};

}  // namespace

std::string functions_and_callers(const Git& git, const ProtectedPaths& paths, const std::string& commit,
                                  const std::vector<FileChange>& files) {
  std::vector<ChangedProgram> changed;
  for (const FileChange& file : files) {
    if (changed.size() == kMaxSearchedNames) break;
    if (auto program = read_changed_program(git, file)) changed.push_back(std::move(*program));
  }
  const HunkSet set(std::move(changed));
  CodeExcerpts excerpts;
  std::set<std::string> names;
  for (std::size_t i = 0; i < set.hunks().size(); ++i) {
    const CodeHunk& hunk = set.hunks()[i];
    const std::string name = hunk.function.substr(hunk.function.find_last_of(".:") + 1);
    if (name.empty()) continue;
    const ChangedProgram& file = set.files()[hunk.file];
    excerpts.add(file.path, file.after, set.lines(i).first - 1, kChangeMargin);
    // The language calls a special method, so its name finds only its namesakes.
    if (names.size() < kMaxSearchedNames && !name.starts_with("__")) names.insert(name);
  }
  std::map<std::string, ProgramText> programs;
  for (const std::string& name : names) {
    for (const auto& [path, line] : uses_of(git, paths, commit, name)) {
      if (!programs.contains(path))
        programs.try_emplace(path, path,
                             read_blob(git, commit + ":" + path, languages::kMaxSourceBytes).value_or(""));
      const ProgramText& program = programs.at(path);
      if (line < program.size() && program.kind(line) == ProgramText::Kind::kCode)
        excerpts.add(path, program, line, 0);
    }
  }
  return excerpts.text();
}

}  // namespace ez::agents::checks
