#include "languages/javascript/scripts.h"
#include <algorithm>
#include "base/ascii.h"
#include "base/path_glob.h"
#include "base/shell_word.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/manifests.h"
#include "languages/text.h"

namespace ez::languages::javascript {
namespace {

constexpr std::size_t kMaxWorkspaceMembers = 200;

Value scripts_in(const FileTree& top, const std::string& folder) {
  return member_at(top.document(folder + "package.json"), "scripts");
}

std::string run_line(const FileTree& top, const std::string& folder, const std::string& name,
                     const std::string& arguments = "") {
  const std::string manager = package_manager(top, folder);
  return manager + " run " + pasteable_word(name) + (manager == "npm" && !arguments.empty() ? " --" : "") +
         arguments;
}

// Filters name packages or folders, and exclude with `!`. One by changes, in brackets, takes all.
bool passes_filters(const std::vector<std::string>& filters, std::string_view name, std::string_view path) {
  bool taken = std::ranges::all_of(filters, [](const std::string& one) { return one.starts_with('!'); });
  for (const std::string& filter : filters) {
    const std::string_view pattern = strip(filter, "!.^{}/");
    const bool fits = contains(filter, "[") || matches_glob(pattern, path) ||
                      (!name.empty() && (fits_any({pattern}, name) || pattern == file_name(name)));
    if (fits && filter.starts_with('!')) return false;
    taken = taken || fits;
  }
  return taken;
}

std::vector<std::string> workspace_members(const Invocation& call, const std::vector<std::string>& filters) {
  const std::string root =
      folder_with(call.top, call.folder, "pnpm-workspace.yaml yarn.lock package-lock.json bun.lock")
          .value_or(call.folder);
  const FileTree files = call.top.in(root);
  const Value manifest = files.document("package.json");
  std::vector<std::string> patterns = texts_at(manifest, "workspaces"), members;
  for (const Value& owner : {member_at(manifest, "workspaces"), files.document("lerna.json"),
                             parse_foreign_yaml(files.text("pnpm-workspace.yaml"))})
    std::ranges::move(texts_at(owner, "packages"), std::back_inserter(patterns));
  std::size_t seen = 0;
  for (const std::string& path : files.files("package.json", "package.json")) {
    const std::string folder = path.substr(0, path.rfind('/'));
    if (folder == path || !passes_filters(patterns, "", folder)) continue;
    if (++seen > kMaxWorkspaceMembers) break;
    if (filters.empty() || passes_filters(filters, files.document(path).string_or("name", ""), folder))
      members.push_back(root + folder + "/");
  }
  return members;
}

Expansion in_members(const Invocation& call, const std::vector<std::string>& filters,
                     const std::vector<std::string>& names, const std::string& arguments) {
  Expansion out{.workspace = true};
  for (const std::string& folder : workspace_members(call, filters)) {
    const Value scripts = scripts_in(call.top, folder);
    for (const std::string& name : names) {
      if (scripts.find(name) != nullptr)
        out.scripts.push_back({run_line(call.top, folder, name, arguments), folder});
    }
  }
  return out;
}

// Takes the manager's own options and subcommands out of `call`. Only npm reads them after the script's name.
Invocation manager_options(Invocation& call) {
  Invocation own{call.top, call.folder, {call.words[0]}};
  std::vector<std::string> rest = own.words;
  const bool is_npm = call.word(0) == "npm";
  bool reads = true;
  for (std::size_t i = 1; i < call.words.size(); ++i) {
    const std::string word = call.word(i);
    const bool is_own =
        reads &&
        (word.starts_with('-') ||
         (rest.size() == 1 && is_listed("run run-script exec recursive workspace workspaces foreach", word)));
    if (word != "--") (is_own ? own.words : rest).push_back(call.words[i]);
    reads = reads && word != "--" && (is_own || is_npm);
    const bool has_value = is_listed(
                               "--filter -F --workspace workspace --prefix -C --dir --cwd --include "
                               "--exclude --workspace-concurrency",
                               word) ||
                           (is_npm && word == "-w");
    if (is_own && has_value) own.words.push_back(pasteable_word(call.word(++i)));
  }
  call.words = rest;
  return own;
}

std::optional<Expansion> package_script(Invocation call) {
  const std::string manager = call.word(0);
  if (manager == "node" ? call.word(1) != "--run" : manager == "bun" && is_listed("test build", call.word(1)))
    return std::nullopt;
  Invocation own = manager_options(call);
  for (const std::string& path : own.take_values("--prefix -C --dir --cwd"))
    call.folder = folder_after(call.folder, path);
  const auto filters =
      own.take_values(manager == "npm" ? "-w --workspace" : "--filter -F workspace --include");
  const std::string name = call.word(1) == "t" ? "test" : call.word(1);
  const bool runs = own.take_flag("run run-script"), executes = own.take_flag("exec");
  if (name.empty() || (!runs && is_listed("ci i install add update config cache store link rebuild version "
                                          "rm ls pack publish audit outdated dedupe dlx npm focus",
                                          name)))
    return std::nullopt;
  if (own.take_flag("-r --recursive recursive --workspaces -ws --ws workspaces") || !filters.empty()) {
    Expansion out = in_members(call, filters, {name}, call.rest(2));
    out.workspace = filters.empty() || out.scripts.size() != 1;  // one member's step covers no other
    if (!out.scripts.empty() || runs || name == "test") return out;
    for (const std::string& folder : workspace_members(call, filters))
      out.scripts.push_back({call.rest(1), folder});
    return out;
  }
  const std::string folder = folder_with(call.top, call.folder, "package.json").value_or("");
  const Value scripts = scripts_in(call.top, folder);
  if (executes || scripts.find(name) == nullptr) {
    if (manager == "npm" || own.take_flag("--if-present")) return Expansion{};
    return Expansion{{{call.rest(1), call.folder}}};
  }
  Expansion out{.replaces = manager == "nr", .is_test = name == "test"};
  const bool hooks = !own.take_flag("--ignore-scripts");
  for (const std::string& one : {"pre" + name, name, "post" + name}) {
    if (scripts.find(one) != nullptr && (hooks || one == name))
      out.scripts.push_back(
          {std::string(scripts.string_or(one, "")) + (one == name ? call.rest(2) : ""), folder});
  }
  return out;
}

std::vector<std::string> package_scripts(const FileTree& folder) {
  const Value manifest = folder.document("package.json");
  std::vector<std::string> commands;
  for (const auto& script : entries_at(manifest, "scripts"))
    commands.push_back(run_line(folder, "", script.first));
  if (folder.has("pnpm-workspace.yaml")) commands.emplace_back("pnpm -r run test");
  if (manifest.find("workspaces") != nullptr) commands.emplace_back("npm run test --workspaces --if-present");
  return commands;
}

// Turborepo and Lerna. Which packages a change affects depends on branches that a sandbox lacks.
std::optional<Expansion> workspace_tasks(Invocation call) {
  if (call.word(1) == "publish") return std::nullopt;
  const bool by_changes = has_match(call.rest(1), R"(--affected|--since|\[)");
  const std::string arguments = call.take_passed_on();
  const auto filters = call.take_values("--filter -F --scope");
  Expansion out = in_members(call, filters, call.operands(), arguments);
  const std::string settings = call.files().text("turbo.json");
  for (const std::string& name : call.operands()) {
    if (contains(settings, "\"//#" + name + "\""))
      out.scripts.push_back({run_line(call.top, call.folder, name), call.folder});
  }
  out.replaces = by_changes;
  return out;
}

std::optional<Expansion> nx_targets(Invocation call) {
  const bool affected = call.word(1).starts_with("affected");
  call.take_values("--base --head --configuration -c --exclude");
  std::vector<std::string> filters = call.take_values("-p --projects"), names;
  std::vector<std::string> words = call.take_values("-t --target --targets");
  std::ranges::move(call.operands(), std::back_inserter(words));
  for (const std::string& word : words) {
    for (const std::string_view name : words_of(word, ",")) {
      if (!is_listed("run run-many affected", name) && !is_digit(name[0]))
        names.emplace_back(name.starts_with("affected:") ? name.substr(name.find(':') + 1) : name);
    }
  }
  if (affected || (call.word(1) == "run-many" && names.size() > 1)) {
    Expansion out{.replaces = true};
    for (const std::string& name : names)
      out.scripts.push_back({"nx run-many -t " + pasteable_word(name), call.folder});
    return out;
  }
  if (names.empty()) return std::nullopt;
  if (names.size() > 1) filters = {names[1]};
  if (const std::size_t colon = names[0].find(':'); call.word(1) == "run" && colon != std::string::npos) {
    filters = {names[0].substr(0, colon)};
    names[0].erase(0, colon + 1);
  }
  const Expansion out = in_members(call, filters, {names[0]}, "");
  return out.scripts.empty() ? std::nullopt : std::optional(out);
}

// npm-run-all and concurrently.
std::optional<Expansion> several_scripts(Invocation call) {
  const bool takes_commands = call.word(0) == "concurrently";
  if (takes_commands) call.take_values("-n --names -c --prefix-colors -p --prefix -s --success -m");
  const Value manifest = call.files().document("package.json");
  Expansion out;
  for (std::string pattern : call.operands()) {
    if (takes_commands && !is_listed("npm pnpm yarn bun", pattern.substr(0, pattern.find(':')))) {
      out.scripts.push_back({pattern, call.folder});
      continue;
    }
    if (takes_commands) pattern.erase(0, pattern.find(':') + 1);
    pattern.resize(std::min(pattern.size(), pattern.find_first_of(" (")));
    for (const auto& script : entries_at(manifest, "scripts")) {
      const bool at_level = contains(pattern, "**") ||
                            std::ranges::count(pattern, ':') == std::ranges::count(script.first, ':');
      if (at_level && fits_any({pattern}, script.first))
        out.scripts.push_back({run_line(call.top, call.folder, script.first), call.folder});
    }
  }
  return out;
}

std::optional<Expansion> deno_task(Invocation call) {
  const Value task = member_at(member_at(call.files().document("deno.json"), "tasks"), call.word(2));
  if (call.word(1) != "task" || task.is_null()) return std::nullopt;
  return Expansion{{{std::string(task.string_or("command", scalar_text(task))) + call.rest(3), call.folder}}};
}

// With `noEmit` in its settings, the compiler only checks.
std::optional<Expansion> checking_compiler(Invocation call) {
  const std::string line = call.rest(0);
  const auto named = call.take_values("-p --project");
  if (contains(line, "--noEmit") || !call.files().says(named.empty() ? "tsconfig.json" : named[0],
                                                       R"(^[^/\n]*"noEmit": *true|"files": *\[\])"))
    return std::nullopt;
  return Expansion{{{line + " --noEmit", call.folder}}};
}

}  // namespace

std::string package_manager(const FileTree& top, const std::string& folder) {
  constexpr std::string_view kFiles =
      "pnpm-lock.yaml yarn.lock package-lock.json bun.lock bun.lockb pnpm-workspace.yaml";
  const std::string file = top.in(folder_with(top, folder, kFiles).value_or("")).first(kFiles);
  return file.empty() || file == "package-lock.json" ? "npm" : file.substr(0, file.find_first_of("-."));
}

std::vector<TaskRunner> script_runners() {
  return {{"npm pnpm yarn bun node nr", package_script, package_scripts},
          {"turbo lerna", workspace_tasks},
          {"nx", nx_targets},
          {"npm-run-all npm-run-all2 run-s run-p concurrently", several_scripts},
          {"deno", deno_task},
          {"tsc tsgo", checking_compiler}};
}

}  // namespace ez::languages::javascript
