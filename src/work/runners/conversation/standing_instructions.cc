#include "runners/conversation/standing_instructions.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "runners/instructions/imports.h"
#include "runners/instructions/steering_files.h"
#include "runners/instructions/tool_settings.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxInstructionFiles = 200;
constexpr std::size_t kMaxQuotedInstructions = 32 * 1024;  // beyond it files are only named
constexpr std::size_t kMaxNamedInstructions = 12 * 1024;
constexpr std::size_t kMaxFrontMatter = 600;

// Where repositories have links to folders, into which git does not look.
constexpr std::string_view kLinkedFolderGlobs[] = {".*/rules", ".*/rules/*", ".*/skills", ".*/skills/*"};

// Those at the top first.
Result<std::vector<std::string>> committed_paths(const Workspace& workspace,
                                                 const std::vector<std::string>& globs) {
  GitCall list = workspace.git_call({"ls-files", "-z", "--"});
  for (const std::string& glob : globs) list.arguments.push_back(":(top,glob)" + glob);
  EZ_ASSIGN(const std::string listed, workspace.git()->text(list));
  std::vector<std::string> paths = split_ended(listed, '\0');
  paths.erase(std::unique(paths.begin(), paths.end()), paths.end());  // a conflict lists its file thrice
  std::ranges::stable_sort(paths, {}, [](const std::string& path) { return std::ranges::count(path, '/'); });
  return paths;
}

// Of instructions and of the settings of tools.
Result<std::vector<std::string>> paths_for_agents(const Workspace& workspace) {
  std::vector<std::string> paths, wanted, globs = tool_settings_globs();
  if (workspace.git() == nullptr) return paths;
  globs.insert(globs.end(), instruction_globs().begin(), instruction_globs().end());
  for (const std::string& glob : globs) wanted.push_back("/" + glob);
  globs.insert(globs.end(), std::begin(kLinkedFolderGlobs), std::end(kLinkedFolderGlobs));
  EZ_ASSIGN(const auto listed, committed_paths(workspace, globs));
  std::vector<std::pair<std::string, std::string>> links;
  globs.clear();
  for (const std::string& path : listed) {
    if (is_among_paths(wanted, path)) {
      paths.push_back(path);
    } else if (const auto target = resolve_in_tree(workspace.tree(), path);
               target.ok() && *target != path && links.size() < kMaxInstructionFiles) {
      links.emplace_back(path + "/", *target + "/");
      globs.push_back(*target + "/**/*.md*");
    }
  }
  if (links.empty()) return paths;
  EZ_ASSIGN(const auto behind_links, committed_paths(workspace, globs));
  for (const std::string& path : behind_links) {
    for (const auto& [link, target] : links) {
      if (path.starts_with(target) && is_among_paths(wanted, link + path.substr(target.size())))
        paths.push_back(link + path.substr(target.size()));
    }
  }
  return paths;
}

// Notes what cannot be passed on.
Result<std::vector<InstructionFile>> instruction_files_of(Workplace& place,
                                                          const std::vector<std::string>& reads) {
  EZ_ASSIGN(const auto paths, paths_for_agents(place.workspace()));
  const auto omitted = instruction_paths_in(place.item().instructions, "omit");
  const auto added = instruction_paths_in(place.item().instructions, "add");
  std::vector<InstructionFile> files;
  std::vector<std::string> settings, unreadable, surplus;
  for (const std::string& path : paths) {
    const bool missed = !is_among_paths(omitted, path) && std::ranges::count(added, path) == 0;
    if (is_tool_setting(path)) {
      if (missed && !is_among_paths(reads, path) && !is_own_tool_file(reads, path)) settings.push_back(path);
    } else if (!missed && !is_among_paths(reads, path)) {
      continue;
    } else if (files.size() == kMaxInstructionFiles) {
      if (!is_among_paths(reads, path)) surplus.push_back(path);
    } else if (auto file = read_instruction_file(place.workspace().tree(), path); file.ok()) {
      files.push_back(std::move(*file));
    } else if (missed) {
      unreadable.push_back(path + " (" + file.error().message() + ")");
    }
  }
  if (!unreadable.empty())
    place.note_not_given(name_list(unreadable) + ". Commit each as text of up to 1 MiB");
  if (!surplus.empty())
    place.note_not_given(name_list(surplus) +
                         ": over the limit of 200 files. Make room with `instructions.omit`");
  note_tool_settings(place, settings);
  return files;
}

bool always_applies(const InstructionFile& file) {
  if (file.path.find('/') == std::string::npos) return true;
  if (!file.path.starts_with('.') || file.path.find("/skills/") != std::string::npos) return false;
  const auto says = [&](std::string_view words) { return file.front.find(words) != std::string::npos; };
  if (file.path.starts_with(".claude/")) return !says(" paths:");
  return file.front.empty() || says("alwaysApply: true") || says("trigger: always_on") ||
         says("inclusion: always") || says("applyTo: \"**\"") || says("applyTo: '**'");
}

class InstructionText {
 public:
  // The agent reads it by itself. False: it has that text already.
  bool known(const InstructionFile& file, bool always) {
    return always ? bodies_.insert(file.body).second : targets_.insert(file.target).second;
  }

  void quote(const InstructionFile& file) {
    if (file.body.empty() || !known(file, true)) return;
    if (quoted_.size() + file.path.size() + file.body.size() > kMaxQuotedInstructions)
      return name(file, " always");
    names_ += (names_.empty() ? "" : ", ") + file.path;
    quoted_ += "\n\n### " + file.path + "\n\n" + file.body;
  }

  void mention(const InstructionFile& file, const std::string& when) {
    if (!file.body.empty() && known(file, false)) name(file, when);
  }

  [[nodiscard]] const std::vector<std::string>& surplus() const { return surplus_; }
  [[nodiscard]] const std::string& names() const { return names_; }
  [[nodiscard]] std::string section() const {
    if (names_.empty()) return "";
    const std::string all =
        "\n\n## Standing instructions\n\nThese hold for all work here." + quoted_ +
        (named_.empty() ? "" : "\n\n### Read and follow each of these when it applies\n" + named_);
    return shortened(all, all.size());
  }

 private:
  // Descriptions end before paths do.
  void name(const InstructionFile& file, const std::string& when) {
    if (named_.size() >= 2 * kMaxNamedInstructions) return surplus_.push_back(file.path);
    names_ += (names_.empty() ? "" : ", ") + file.path;
    named_ += "\n- " + file.path +
              (named_.size() < kMaxNamedInstructions ? ":" + when.substr(0, kMaxFrontMatter) : "");
  }

  std::set<std::string> bodies_, targets_;
  std::string names_, quoted_, named_;
  std::vector<std::string> surplus_;
};

// Of a file that the agent reads by itself and whose imports it follows. They are named all the same, because
// its rules for imports are stricter than ours.
void add_own_imports(const InstructionFile& file, InstructionImports& imports, InstructionText& text,
                     std::vector<std::string>& hidden) {
  for (const InstructionFile& imported : imports.of(file)) {
    if (imports.is_omitted(imported)) {
      hidden.push_back(imported.target);
    } else if (always_applies(file) && text.known(imported, true)) {
      text.mention(imported, " always, unless you have it already through " + file.path);
    }
  }
}

// What always applies comes first, and a file before any import, so that it finds room.
void add_with_imports(const std::vector<InstructionFile>& always,
                      const std::vector<InstructionFile>& at_times, InstructionImports& imports,
                      InstructionText& text) {
  for (const InstructionFile& file : always) text.quote(file);
  for (const InstructionFile& file : always) {
    for (const InstructionFile& imported : imports.of(file)) text.quote(imported);
  }
  for (const InstructionFile& file : at_times)
    text.mention(file, file.front.empty() ? " for what its folder is about" : file.front);
  for (const InstructionFile& file : at_times) {
    if (file.path.ends_with("/SKILL.md")) continue;
    for (const InstructionFile& imported : imports.of(file)) text.mention(imported, " with " + file.path);
  }
}

}  // namespace

Result<StandingInstructions> standing_instructions(Workplace& place, const std::vector<std::string>& reads) {
  const Value& rules = place.item().instructions;
  StandingInstructions out;
  if (rules.bool_or("none", false)) return out;
  std::vector<InstructionFile> always, at_times;
  for (const std::string& path : instruction_paths_in(rules, "add")) {
    auto file = read_instruction_file(place.workspace().tree(), path);
    if (!file.ok())
      return Error(Code::InputInvalid, "instructions.add: " + path + ": " + file.error().message());
    always.push_back(std::move(*file));
  }
  EZ_ASSIGN(std::vector<InstructionFile> files, instruction_files_of(place, reads));
  InstructionImports imports(place.workspace().tree(), instruction_paths_in(rules, "omit"));
  InstructionText text;
  for (InstructionFile& file : files) {
    const bool read_by_agent = is_among_paths(reads, file.path), applies = always_applies(file);
    if (imports.is_omitted(file)) {
      if (read_by_agent) out.hidden.push_back(file.target);
      continue;
    }
    if (read_by_agent) text.known(file, applies);
    if (read_by_agent && is_own_tool_file(reads, file.path) && !file.path.ends_with("/SKILL.md")) {
      add_own_imports(file, imports, text, out.hidden);
    } else {
      (applies ? always : at_times).push_back(std::move(file));
    }
  }
  std::ranges::sort(out.hidden);
  out.hidden.erase(std::unique(out.hidden.begin(), out.hidden.end()), out.hidden.end());
  text.quote({"the workflow", "", "", std::string(rules.string_or("text", ""))});
  add_with_imports(always, at_times, imports, text);
  if (!imports.failures().empty())
    place.note_not_given(name_list(imports.failures()) + ". Import committed text files, by relative paths");
  if (!text.surplus().empty())
    place.note_not_given(name_list(text.surplus()) +
                         ": the prompt is full. Make room with `instructions.omit`");
  if (!text.names().empty()) place.log().note("standing instructions: " + shortened(text.names(), 1'000));
  out.prompt = imports.unmarked(text.section());
  return out;
}

}  // namespace ez::agents
