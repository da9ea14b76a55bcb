#include "runners/conversation/standing_instructions.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>

#include "base/shortened.h"
#include "checks/reading/protected_paths.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxInstructionFiles = 200;
constexpr std::size_t kMaxInstructionFileBytes = 1024 * 1024;
constexpr std::size_t kMaxQuotedInstructions = 32 * 1024;  // beyond it files are only named
constexpr std::size_t kMaxNamedInstructions = 12 * 1024;
constexpr std::size_t kMaxFrontMatter = 600;

constexpr std::string_view kInstructionGlobs[] = {"**/AGENTS.md",
                                                  "**/CLAUDE.md",
                                                  "**/GEMINI.md",
                                                  "**/QWEN.md",
                                                  "CONVENTIONS.md",
                                                  ".cursorrules",
                                                  ".windsurfrules",
                                                  ".clinerules",
                                                  ".goosehints",
                                                  ".github/copilot-instructions.md",
                                                  ".github/instructions/**/*.md",
                                                  ".claude/rules/**/*.md",
                                                  ".cursor/rules/**/*.mdc",
                                                  ".windsurf/rules/**/*.md",
                                                  ".*/skills/*/SKILL.md"};

struct InstructionFile {
  std::string path;
  std::string target;  // where it leads, if it is a link
  std::string front;   // its front matter as one line: what it is for
  std::string body;
};

std::vector<std::string> instruction_paths_in(const Value& rules, std::string_view key) {
  std::vector<std::string> paths;
  const Value* list = rules.find(key);
  if (list == nullptr || !list->is_list()) return paths;
  for (const Value& path : list->as_list()) {
    if (path.is_string()) paths.push_back(path.as_string());
  }
  return paths;
}

// A link is followed once, within the tree.
Result<InstructionFile> read_instruction_file(const std::string& tree, const std::string& path) {
  std::error_code no_link;
  const std::filesystem::path own(path);
  const std::filesystem::path link = std::filesystem::read_symlink(tree + "/" + path, no_link);
  InstructionFile file{path, (no_link ? own : own.parent_path() / link).lexically_normal(), "", ""};
  if (!protocol::is_safe_path(file.target))
    return Error(Code::InputInvalid, "it leads out of the repository");
  EZ_ASSIGN(const UniqueFd opened, open_beneath(tree, file.target));
  EZ_ASSIGN(file.body, read_all(opened.get(), kMaxInstructionFileBytes));
  std::erase(file.body, '\r');
  if (file.body.starts_with("\xEF\xBB\xBF")) file.body.erase(0, 3);
  const std::size_t end = file.body.find("\n---\n");
  if (!file.body.starts_with("---\n") || end == std::string::npos) return file;
  file.front = file.body.substr(3, end - 3);
  std::replace(file.front.begin(), file.front.end(), '\n', ' ');
  file.body.erase(0, end + 5);
  return file;
}

// Those at the top first.
Result<std::vector<InstructionFile>> instruction_files_of(const Workspace& workspace) {
  std::vector<InstructionFile> files;
  if (workspace.git() == nullptr) return files;
  GitCall list = workspace.git_call({"ls-files", "-z", "--"});
  for (const std::string_view glob : kInstructionGlobs)
    list.arguments.push_back(":(top,glob)" + std::string(glob));
  EZ_ASSIGN(const std::string listed, workspace.git()->text(list));
  std::set<std::pair<std::ptrdiff_t, std::string>> by_depth;
  std::istringstream names(listed);
  for (std::string path; std::getline(names, path, '\0');)
    by_depth.emplace(std::count(path.begin(), path.end(), '/'), path);
  for (const auto& [depth, path] : by_depth) {
    if (files.size() == kMaxInstructionFiles) break;
    if (auto file = read_instruction_file(workspace.tree(), path); file.ok())
      files.push_back(std::move(*file));
  }
  return files;
}

bool always_applies(const InstructionFile& file) {
  if (file.path.find('/') == std::string::npos) return true;
  if (!file.path.starts_with('.') || file.path.ends_with("/SKILL.md")) return false;
  const auto says = [&](std::string_view words) { return file.front.find(words) != std::string::npos; };
  return file.front.empty() || says("alwaysApply: true") || says("trigger: always_on");
}

class InstructionText {
 public:
  void known(const InstructionFile& file) { bodies_.insert(file.body); }

  void add(const InstructionFile& file, bool always) {
    if (file.body.empty() || (always && !bodies_.insert(file.body).second)) return;
    names_ += (names_.empty() ? "" : ", ") + file.path;
    if (always && quoted_.size() + file.body.size() <= kMaxQuotedInstructions) {
      quoted_ += "\n\n### " + file.path + "\n\n" + file.body;
    } else if (named_.size() < kMaxNamedInstructions) {
      const std::string when = file.front.empty() ? " for what its folder is about" : file.front;
      named_ += "\n- " + file.path + ":" + (always ? " always" : when.substr(0, kMaxFrontMatter));
    }
  }

  [[nodiscard]] const std::string& names() const { return names_; }
  [[nodiscard]] std::string section() const {
    if (names_.empty()) return "";
    const std::string all =
        "\n\n## Standing instructions\n\nThese hold for all work here." + quoted_ +
        (named_.empty() ? "" : "\n\n### Read and follow each of these when it applies\n" + named_);
    return shortened(all, all.size());
  }

 private:
  std::set<std::string> bodies_;
  std::string names_, quoted_, named_;
};

}  // namespace

Result<StandingInstructions> standing_instructions(Workplace& place, const std::vector<std::string>& reads) {
  const Value& rules = place.item().instructions;
  StandingInstructions out;
  if (rules.bool_or("none", false)) return out;
  const auto among = [](const std::vector<std::string>& patterns, const std::string& path) {
    return std::any_of(patterns.begin(), patterns.end(),
                       [&](const std::string& pattern) { return checks::matches_path(pattern, path); });
  };
  const std::vector<std::string> omitted = instruction_paths_in(rules, "omit");
  const auto is_omitted = [&](const InstructionFile& file) {
    return among(omitted, file.path) || among(omitted, file.target);
  };
  EZ_ASSIGN(const std::vector<InstructionFile> files, instruction_files_of(place.workspace()));
  InstructionText text;
  for (const InstructionFile& file : files) {
    if (!among(reads, file.path)) continue;
    if (is_omitted(file)) out.hidden.push_back(file.target);
    if (!is_omitted(file) && always_applies(file)) text.known(file);
  }
  text.add({"the workflow", "", "", std::string(rules.string_or("text", ""))}, true);
  for (const std::string& path : instruction_paths_in(rules, "add")) {
    const auto file = read_instruction_file(place.workspace().tree(), path);
    if (!file.ok())
      return Error(Code::InputInvalid, "instructions.add: " + path + ": " + file.error().message());
    text.add(*file, true);
  }
  for (const InstructionFile& file : files) {
    if (!among(reads, file.path) && !is_omitted(file)) text.add(file, always_applies(file));
  }
  if (!text.names().empty()) place.log().note("standing instructions: " + shortened(text.names(), 1'000));
  out.prompt = text.section();
  return out;
}

}  // namespace ez::agents
