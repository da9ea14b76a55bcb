#include "sandbox/tool_versions.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "base/ascii.h"
#include "base/json.h"
#include "sandbox/process.h"

namespace ez::agents {
namespace {

using ManagedPath = std::filesystem::path;

constexpr std::size_t kMaxHeadBytes = 32 * 1024;
constexpr std::size_t kMaxFolderEntries = 2'000;
constexpr std::size_t kMaxWishBytes = 64;
constexpr std::size_t kMaxKnownVersions = 200;
constexpr int kMaxAliasSteps = 4;
constexpr std::chrono::seconds kVersionPatience{10};
constexpr std::string_view kVersionCharacters = "0123456789.";

struct ManagedTool {
  std::string_view program;
  std::string_view names;           // in asdf, mise and SDKMAN
  std::string_view version_option;  // empty: it is not asked
  std::size_t series;               // so many numbers of a version decide about compatibility
};
constexpr ManagedTool kManagedTools[] = {{"node", "node nodejs", "--version", 1},
                                         {"python3", "python", "--version", 2},
                                         {"rustc", "rust", "--version", 2},
                                         {"go", "go golang", "version", 2},
                                         {"java", "java", "-version", 1},
                                         {"ruby", "ruby", "--version", 2},
                                         {"mvn", "maven", "", 1},
                                         {"gradle", "gradle", "", 1},
                                         {"bun", "bun", "--version", 1},
                                         {"deno", "deno", "--version", 1},
                                         {"uv", "uv", "--version", 1},
                                         {"poetry", "poetry", "", 1},
                                         {"pnpm", "pnpm", "", 1},
                                         {"yarn", "yarn", "", 1}};

const ManagedTool* managed_tool(std::string_view name) {
  for (const ManagedTool& tool : kManagedTools) {
    if (tool.program == name || std::ranges::count(words_between(tool.names, " "), name) > 0) return &tool;
  }
  return nullptr;
}

bool is_present(const ManagedPath& path) { return ::access(path.c_str(), F_OK) == 0; }

ManagedPath folder_named_by(const char* variable, const ManagedPath& usual) {
  const std::string named = own_variable(variable);
  return named.starts_with('/') ? ManagedPath(named) : own_variable("HOME") / usual;
}

ManagedPath user_data_folder() { return folder_named_by("XDG_DATA_HOME", ".local/share"); }
ManagedPath rustup_folder() { return folder_named_by("RUSTUP_HOME", ".rustup"); }
ManagedPath nvm_folder() { return folder_named_by("NVM_DIR", ".nvm"); }
ManagedPath volta_folder() { return folder_named_by("VOLTA_HOME", ".volta") / "tools"; }
ManagedPath uv_python_folder() {
  return folder_named_by("UV_PYTHON_INSTALL_DIR", user_data_folder() / "uv/python");
}

// The folders that hold one folder for each installed version of that tool.
std::vector<ManagedPath> stores_of(const ManagedTool& tool) {
  const ManagedPath home = own_variable("HOME");
  std::vector<ManagedPath> stores;
  std::vector<ManagedPath> general = {
      folder_named_by("ASDF_DATA_DIR", ".asdf") / "installs",
      folder_named_by("MISE_DATA_DIR", user_data_folder() / "mise") / "installs",
      folder_named_by("SDKMAN_DIR", ".sdkman") / "candidates", volta_folder() / "image"};
  for (const ManagedPath folder : words_between(own_variable("PATH"), ":")) {
    if (!folder.is_absolute() || folder.filename() != "shims") continue;
    general.push_back(folder.parent_path() / "installs");
    if (tool.program == "python3" && folder.parent_path().string().ends_with("pyenv"))
      stores.push_back(folder.parent_path() / "versions");
  }
  if (tool.program == "node") {
    stores = {nvm_folder() / "versions/node", home / ".config/nvm/versions/node", home / ".nodenv/versions",
              folder_named_by("FNM_DIR", user_data_folder() / "fnm") / "node-versions"};
  }
  if (tool.program == "python3")
    stores.insert(stores.end(), {folder_named_by("PYENV_ROOT", ".pyenv") / "versions", uv_python_folder()});
  if (tool.program == "rustc") stores = {rustup_folder() / "toolchains"};
  if (tool.program == "go") stores = {home / ".goenv/versions"};
  if (tool.program == "java") stores = {home / ".jdks", "/usr/lib/jvm"};
  if (tool.program == "ruby") stores = {folder_named_by("RBENV_ROOT", ".rbenv") / "versions"};
  for (const ManagedPath& folder : general) {
    for (const std::string& name : words_between(tool.names, " ")) stores.push_back(folder / name);
  }
  std::erase_if(stores, [](const ManagedPath& store) { return !store.is_absolute() || !is_present(store); });
  return stores;
}

// "22.3.0" of "v22.3.0", "cpython-3.12.1-linux" or "temurin-21.0.2+13". Empty for "nightly-2026-01-01".
std::string numbers_of_version(std::string_view name) {
  const std::size_t first = name.find_first_of("0123456789");
  if (first == std::string_view::npos) return "";
  for (const std::string_view other :
       {"nightly", "beta", "stable", "pypy", "graalpy", "jruby", "mini", "ana"}) {
    if (name.starts_with(other)) return "";
  }
  name.remove_prefix(first);
  return std::string(strip(name.substr(0, name.find_first_not_of(kVersionCharacters)), "."));
}

std::vector<long> version_parts(std::string_view name) {
  std::vector<long> parts;
  for (const std::string& word : words_between(numbers_of_version(name), "."))
    parts.push_back(std::strtol(word.c_str(), nullptr, 10));
  return parts;
}

// Whether `have` agrees with the first `most` numbers of `wanted`.
bool version_fits(std::string_view wanted, std::string_view have, std::size_t most = 4) {
  std::vector<long> asked = version_parts(wanted);
  const std::vector<long> parts = version_parts(have);
  asked.resize(std::min(asked.size(), most));
  return !asked.empty() && asked.size() <= parts.size() &&
         std::equal(asked.begin(), asked.end(), parts.begin());
}

// A tool chain of rustup has its platform behind its name.
bool is_version_named(const ManagedPath& folder, const std::string& wanted) {
  const std::string name = folder.filename();
  return name == wanted ||
         (name.starts_with(wanted + "-") && name.ends_with("-linux-gnu") && name[wanted.size() + 1] > '9');
}

std::vector<ManagedPath> newest_first(const std::vector<ManagedPath>& stores) {
  std::vector<ManagedPath> all;
  for (const ManagedPath& store : stores) {
    for (const ManagedPath& folder : entries_of_folder(store)) {
      if (!folder.filename().string().starts_with('.')) all.push_back(folder);
    }
  }
  std::ranges::stable_sort(all, [](const ManagedPath& a, const ManagedPath& b) {
    return version_parts(a.filename().string()) > version_parts(b.filename().string());
  });
  return all;
}

// Archives are unpacked with or without their top folder, and have their programs at the top or in `bin`.
ManagedPath program_in_version(const ManagedPath& folder, std::string_view program) {
  std::vector<ManagedPath> tops = entries_of_folder(folder);
  tops.insert(tops.begin(), folder);
  for (const ManagedPath& top : tops) {
    for (const ManagedPath& file : {top / "bin" / program, top / program}) {
      if (is_program_file(file) && !is_manager_proxy(file)) return file;
    }
  }
  return program == "python3" && is_program_file(folder / "bin/python2") ? folder / "bin/python"
                                                                         : ManagedPath();
}

// The folder of that name, or else the newest whose numbers fit.
ManagedPath version_in(const std::vector<ManagedPath>& all, const std::string& wanted, std::size_t most = 4) {
  auto found = std::ranges::find_if(all, [&](const auto& one) { return is_version_named(one, wanted); });
  if (found == all.end()) {
    found = std::ranges::find_if(
        all, [&](const ManagedPath& one) { return version_fits(wanted, one.filename().string(), most); });
  }
  return found == all.end() ? ManagedPath() : *found;
}

std::vector<std::string> lines_without_comments(std::string_view text) {
  std::vector<std::string> lines;
  for (const std::string& line : words_between(text, "\r\n")) {
    const std::string_view kept = strip(std::string_view(line).substr(0, line.find('#')));
    if (!kept.empty()) lines.emplace_back(kept);
  }
  return lines;
}

using NamedVersions = std::vector<std::pair<std::string, std::string>>;

// The first two words of each line of that section of a TOML file. With an empty `section`, also of
// .tool-versions and .sdkmanrc. `node = { version = "22" }` and `node = ["22", "20"]` give 22.
NamedVersions pairs_in_section(std::string_view text, std::string_view section) {
  NamedVersions pairs;
  std::string present;
  for (const std::string& line : lines_without_comments(text)) {
    if (line[0] == '[') present = strip(line, "[] ");
    if (line[0] == '[' || present != section) continue;
    const std::vector<std::string> words = words_between(line, " \t=\"'[]{},");
    const auto key = std::ranges::find(words, "version");
    const auto value = key == words.end() ? 1 : static_cast<std::size_t>(key - words.begin()) + 1;
    if (value < words.size()) pairs.emplace_back(words[0], words[value]);
  }
  return pairs;
}

std::string value_in_section(std::string_view text, std::string_view section, std::string_view key) {
  for (const auto& [name, value] : pairs_in_section(text, section)) {
    if (name == key) return value;
  }
  return "";
}

// pyenv, rbenv, nodenv, goenv and jenv have `versions`; asdf and mise have `installs`.
void add_behind_shims(const ManagedPath& root, std::vector<ManagedPath>& folders) {
  const std::string manager(strip(root.filename().string(), "."));
  std::string chosen = manager == "pyenv" ? own_variable("PYENV_VERSION") : "";
  if (chosen.empty()) chosen = head_of_file(root / "version");
  for (const std::string& version : words_between(chosen, ": \r\n")) {
    const ManagedPath folder = version_in(newest_first({root / "versions"}), version);
    if (!folder.empty()) folders.push_back(folder / "bin");
  }
  if (!is_present(root / "installs")) return;
  const ManagedPath mise =
      folder_named_by("MISE_CONFIG_DIR", folder_named_by("XDG_CONFIG_HOME", ".config") / "mise");
  NamedVersions wanted = pairs_in_section(head_of_file(mise / "config.toml"), "tools");
  for (auto& one : pairs_in_section(head_of_file(own_variable("HOME") + "/.tool-versions"), ""))
    wanted.push_back(std::move(one));
  for (const auto& [name, version] : wanted) {
    const ManagedTool* tool = managed_tool(name);
    std::vector<ManagedPath> stores;
    for (const std::string& each : words_between(tool == nullptr ? name : tool->names, " "))
      stores.push_back(root / "installs" / each);
    const std::vector<ManagedPath> all = newest_first(stores);
    ManagedPath folder = version_in(all, version);
    if (folder.empty() && !all.empty() && (version == "latest" || version == "lts")) folder = all[0];
    if (folder.empty()) continue;
    const ManagedPath program = program_in_version(folder, tool == nullptr ? name : tool->program);
    folders.push_back(program.empty() ? folder / "bin" : program.parent_path());
  }
}

void add_behind_rustup(std::vector<ManagedPath>& folders) {
  std::string chosen = own_variable("RUSTUP_TOOLCHAIN");
  if (chosen.empty())
    chosen = value_in_section(head_of_file(rustup_folder() / "settings.toml"), "", "default_toolchain");
  const ManagedPath folder = version_in(newest_first({rustup_folder() / "toolchains"}), chosen);
  if (!folder.empty()) folders.push_back(folder / "bin");
}

void add_behind_volta(std::vector<ManagedPath>& folders) {
  const auto platform = parse_json(head_of_file(volta_folder() / "user/platform.json"));
  if (!platform.ok() || !platform->is_map()) return;
  for (const char* name : {"yarn", "pnpm"}) {
    if (const std::string_view version = platform->string_or(name, ""); !version.empty())
      folders.push_back(volta_folder() / "image" / name / version / "bin");
  }
  if (const Value* node = platform->find("node"); node != nullptr && node->is_map())
    folders.push_back(volta_folder() / "image/node" / node->string_or("runtime", "") / "bin");
}

// "lts/*" leads to "lts/jod", and that to a version.
std::string behind_nvm_alias(std::string version) {
  for (int step = 0; step < kMaxAliasSteps && version.find("..") == std::string::npos; ++step) {
    const auto lines = lines_without_comments(head_of_file(nvm_folder().string() + "/alias/" + version));
    if (lines.empty()) break;
    version = lines[0];
  }
  return version;
}

}  // namespace

std::string own_variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets these
  return value == nullptr ? "" : value;
}

ManagedPath real_path_of(const ManagedPath& path) {
  std::error_code failed;
  return std::filesystem::canonical(path, failed);
}

bool is_program_file(const ManagedPath& path) {
  std::error_code failed;
  return ::access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path, failed);
}

std::string head_of_file(const ManagedPath& path) {
  std::error_code failed;
  if (!std::filesystem::is_regular_file(path, failed)) return "";
  std::string text(kMaxHeadBytes, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return text;
}

std::vector<ManagedPath> entries_of_folder(const ManagedPath& folder) {
  std::vector<ManagedPath> entries;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end;
       !failed && at != end && entries.size() < kMaxFolderEntries; at.increment(failed))
    entries.push_back(at->path());
  std::ranges::sort(entries);
  return entries;
}

std::vector<std::string> words_between(std::string_view text, std::string_view separators) {
  std::vector<std::string> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) words.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

const std::vector<std::string>& version_file_names() {
  static const std::vector<std::string> names = {"mise.toml",     ".mise.toml",          ".tool-versions",
                                                 ".nvmrc",        ".node-version",       ".python-version",
                                                 ".ruby-version", "rust-toolchain.toml", "rust-toolchain",
                                                 ".sdkmanrc",     ".java-version",       ".go-version"};
  return names;
}

std::vector<VersionWish> version_wishes(const TreeReader& tree) {
  std::vector<VersionWish> wishes;
  if (!tree) return wishes;
  for (const std::string& file : version_file_names()) {
    const std::string text = tree(file).value_or("");
    const std::vector<std::string> lines = lines_without_comments(text);
    if (lines.empty()) continue;
    NamedVersions named;
    if (file.starts_with("rust")) {
      named = {{"rust", lines[0][0] == '[' ? value_in_section(text, "toolchain", "channel") : lines[0]}};
    } else if (file == ".nvmrc" || file.ends_with("-version")) {
      named = {{file == ".nvmrc" ? "node" : file.substr(1, file.find('-') - 1), lines[0]}};
    } else {
      named = pairs_in_section(text, file.ends_with(".toml") ? "tools" : "");
    }
    for (const auto& [name, version] : named) {
      const ManagedTool* tool = managed_tool(name);
      const bool is_word = !version.empty() && version.size() <= kMaxWishBytes &&
                           std::ranges::all_of(version, [](char c) { return c > ' ' && c <= '~'; });
      if (tool != nullptr && is_word && std::ranges::count(wishes, tool->program, &VersionWish::program) == 0)
        wishes.push_back({std::string(tool->program), version, file});
    }
  }
  return wishes;
}

bool is_manager_proxy(const ManagedPath& program) {
  std::error_code failed;
  const ManagedPath real = real_path_of(program);
  const ManagedPath name = real.filename();
  return name == "rustup" || name == "volta-shim" || name == "mise" || name == "snap" ||
         real.parent_path().filename() == "shims" ||
         std::filesystem::equivalent(real, real.parent_path() / "rustup", failed);
}

std::vector<ManagedPath> folders_of_path() {
  std::vector<ManagedPath> folders;
  for (const std::string& word : words_between(own_variable("PATH"), ":")) {
    if (word[0] != '/') continue;
    const ManagedPath folder = word.substr(0, word.find_last_not_of('/') + 1);
    if (folder.filename() == "shims" && !is_present(folder / "../package.json")) {
      add_behind_shims(folder.parent_path(), folders);
      continue;
    }
    if (is_present(folder / "cargo") && is_manager_proxy(folder / "cargo")) add_behind_rustup(folders);
    if (is_present(folder / "volta-shim")) add_behind_volta(folders);
    if (!folder.empty()) folders.push_back(folder);
  }
  return folders;
}

ManagedPath managed_folder_of(const ManagedPath& file) {
  for (const ManagedTool& tool : kManagedTools) {
    for (const ManagedPath& store : stores_of(tool)) {
      const ManagedPath real = real_path_of(store);
      const auto [rest, below] = std::mismatch(real.begin(), real.end(), file.begin(), file.end());
      if (!real.empty() && rest == real.end() && below != file.end()) return real / *below;
    }
  }
  return {};
}

std::vector<ManagedPath> pythons_of_uv() {
  std::vector<ManagedPath> pythons;
  for (const ManagedPath& folder : newest_first({uv_python_folder()})) {
    std::error_code failed;
    if (!std::filesystem::is_symlink(folder, failed) && is_program_file(folder / "bin/python3"))
      pythons.push_back(folder / "bin/python3");
  }
  return pythons;
}

std::string version_of_program(const ManagedPath& program) {
  const std::string name = program.filename();
  const ManagedTool* tool = managed_tool(name.starts_with("python") ? "python3" : name);
  if (tool == nullptr) return "";
  const ManagedPath real = real_path_of(program);
  const std::string of_folder = numbers_of_version(managed_folder_of(real).filename().string());
  if (version_parts(of_folder).size() >= 3 || tool->version_option.empty()) return of_folder;
  static std::mutex mutex;
  static std::map<std::pair<ManagedPath, std::filesystem::file_time_type>, std::string> known;
  std::error_code failed;
  const std::pair key(real, std::filesystem::last_write_time(real, failed));
  const std::lock_guard lock(mutex);
  if (const auto found = known.find(key); found != known.end()) return found->second;
  ProcessSpec spec;
  spec.argv = {program, std::string(tool->version_option)};
  spec.environment = {"PATH=" + std::string(kSystemPath)};
  spec.directory = "/";
  spec.timeout = kVersionPatience;
  spec.join_streams = true;
  const auto told = run_process(spec);
  if (!told.ok() || !told->succeeded()) return of_folder;
  if (known.size() >= kMaxKnownVersions) known.clear();
  std::string version = numbers_of_version(told->out);
  if (tool->program == "java" && version.starts_with("1.")) version.erase(0, 2);
  return known[key] = version;
}

VersionChoice choose_version(const VersionWish& wish, const ManagedPath& usual) {
  const ManagedTool& tool = *managed_tool(wish.program);
  const std::string wanted = tool.program == "node" ? behind_nvm_alias(wish.version) : wish.version;
  std::vector<ManagedPath> all = newest_first(stores_of(tool));
  std::erase_if(all, [&](const ManagedPath& one) { return program_in_version(one, tool.program).empty(); });
  for (const ManagedPath& folder : all) {
    if (is_version_named(folder, wanted)) return {program_in_version(folder, tool.program), true};
  }
  for (const std::string_view any : {"system", "latest", "stable", "node"}) {
    if (wanted != any) continue;
    if (!usual.empty() || all.empty()) return {usual, !usual.empty()};
    return {program_in_version(all[0], tool.program), true};
  }
  std::vector<ManagedPath> others;
  const std::vector<std::string> parts = words_between(numbers_of_version(wanted), ".");
  for (const ManagedPath& folder : folders_of_path()) {
    others.push_back(folder / tool.program);
    if (tool.program == "python3" && parts.size() >= 2)
      others.push_back(folder / ("python" + parts[0] + "." + parts[1]));
  }
  std::erase_if(others,
                [](const ManagedPath& one) { return !is_program_file(one) || is_manager_proxy(one); });
  for (const std::size_t most : {std::size_t{4}, tool.series}) {
    const auto fits = [&](const ManagedPath& one) {
      return version_fits(wanted, version_of_program(one), most);
    };
    const bool exact = most != tool.series;
    if (!usual.empty() && fits(usual)) return {usual, exact};
    if (const ManagedPath folder = version_in(all, wanted, most); !folder.empty())
      return {program_in_version(folder, tool.program), exact};
    if (const auto other = std::ranges::find_if(others, fits); other != others.end()) return {*other, exact};
  }
  return {usual.empty() && !all.empty() ? program_in_version(all[0], tool.program) : usual, false};
}

}  // namespace ez::agents
