#include "sandbox/tool_versions.h"

#include <algorithm>
#include <cstdlib>

#include "base/ascii.h"
#include "base/value_members.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "sandbox/process.h"

namespace ez::agents {
namespace {

using languages::Ecosystem;
using languages::folder_named_by;
using languages::is_present;
using languages::lines_without_comments;
using languages::ManagedTool;
using ManagedPath = std::filesystem::path;

constexpr std::size_t kMaxWishBytes = 64;
constexpr std::size_t kMaxKnownVersions = 200;
constexpr std::chrono::seconds kVersionPatience{10};
constexpr std::string_view kVersionCharacters = "0123456789.";
constexpr std::string_view kFilesOfAllTools = "mise.toml .mise.toml .tool-versions .sdkmanrc";

const ManagedTool* managed_tool(std::string_view name) {
  for (const ManagedTool& tool : managed_tools()) {
    if (tool.program == name || std::ranges::count(words_between(tool.names, " "), name) > 0) return &tool;
  }
  return nullptr;
}

// The folders that hold one folder for each installed version of that tool.
std::vector<ManagedPath> stores_of(const ManagedTool& tool) {
  std::vector<ManagedPath> stores = tool.stores == nullptr ? languages::Paths() : tool.stores();
  std::vector<ManagedPath> general = {
      folder_named_by("ASDF_DATA_DIR", ".asdf") / "installs",
      folder_named_by("MISE_DATA_DIR", languages::user_data_folder() / "mise") / "installs",
      folder_named_by("SDKMAN_DIR", ".sdkman") / "candidates"};
  for (const ManagedPath& root : languages::roots_of_shims()) general.push_back(root / "installs");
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

using NamedVersions = std::vector<std::pair<std::string, std::string>>;

// Of .tool-versions and .sdkmanrc.
NamedVersions versions_in_lines(std::string_view text) {
  NamedVersions pairs;
  for (const std::string& line : lines_without_comments(text)) {
    const std::vector<std::string> words = words_between(line, " \t=");
    if (words.size() > 1) pairs.emplace_back(words[0], words[1]);
  }
  return pairs;
}

// `node = { version = "22" }` and `node = ["22", "20"]` give 22.
NamedVersions versions_of_mise(std::string_view text) {
  const Value tools = member_at(languages::parse_manifest("mise.toml", text), "tools");
  if (!tools.is_map()) return {};
  NamedVersions pairs;
  for (const auto& [name, entry] : tools.as_map()) {
    const Value& first = entry.is_list() && !entry.as_list().empty() ? entry.as_list().front() : entry;
    const Value& version = first.is_map() ? member_at(first, "version") : first;
    if (version.is_string()) pairs.emplace_back(name, version.as_string());
    if (version.is_int()) pairs.emplace_back(name, std::to_string(version.as_int()));
  }
  return pairs;
}

NamedVersions versions_in_file(const std::string& file, std::string_view text) {
  const std::vector<std::string> lines = lines_without_comments(text);
  if (lines.empty()) return {};
  for (const ManagedTool& tool : managed_tools()) {
    if (!languages::is_listed(tool.version_files, file)) continue;
    const std::string version = tool.version_in_file == nullptr ? "" : tool.version_in_file(text);
    return {{std::string(tool.program), version.empty() && lines[0][0] != '[' ? lines[0] : version}};
  }
  return file.ends_with(".toml") ? versions_of_mise(text) : versions_in_lines(text);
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
  NamedVersions wanted = versions_of_mise(head_of_file(mise / "config.toml"));
  for (auto& one : versions_in_lines(head_of_file(own_variable("HOME") + "/.tool-versions")))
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

void add_behind_proxies(const ManagedPath& folder_of_path, std::vector<ManagedPath>& folders) {
  for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
    if (ecosystem.behind_proxies == nullptr) continue;
    for (const auto& [store, version] : ecosystem.behind_proxies(folder_of_path)) {
      const ManagedPath folder = version_in(newest_first({store}), version);
      if (!folder.empty()) folders.push_back(folder / "bin");
    }
  }
}

}  // namespace

const std::vector<ManagedTool>& managed_tools() {
  static const std::vector<ManagedTool> tools = languages::list_of_all(&Ecosystem::tools);
  return tools;
}

std::vector<std::string> words_between(std::string_view text, std::string_view separators) {
  const std::vector<std::string_view> words = languages::words_of(text, separators);
  return {words.begin(), words.end()};
}

const std::vector<std::string>& version_file_names() {
  static const std::vector<std::string> names = [] {
    std::string all(kFilesOfAllTools);
    for (const ManagedTool& tool : managed_tools()) all.append(" ").append(tool.version_files);
    return words_between(all, " ");
  }();
  return names;
}

std::vector<VersionWish> version_wishes(const TreeReader& tree) {
  std::vector<VersionWish> wishes;
  if (!tree) return wishes;
  for (const std::string& file : version_file_names()) {
    for (const auto& [name, version] : versions_in_file(file, tree(file).value_or(""))) {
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
  static const auto proxies = languages::list_of_all(&Ecosystem::proxies);
  const auto is_same_file = [&](std::string_view proxy) {
    return std::filesystem::equivalent(real, real.parent_path() / proxy, failed);
  };
  return real.parent_path().filename() == "shims" || std::ranges::any_of(proxies, is_same_file);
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
    add_behind_proxies(folder, folders);
    if (!folder.empty()) folders.push_back(folder);
  }
  return folders;
}

ManagedPath managed_folder_of(const ManagedPath& file) {
  for (const ManagedTool& tool : managed_tools()) {
    for (const ManagedPath& store : stores_of(tool)) {
      const ManagedPath real = real_path_of(store);
      const auto [rest, below] = std::mismatch(real.begin(), real.end(), file.begin(), file.end());
      if (!real.empty() && rest == real.end() && below != file.end()) return real / *below;
    }
  }
  return {};
}

std::vector<ManagedPath> interpreters_of(std::string_view program) {
  std::vector<ManagedPath> all;
  for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
    if (ecosystem.interpreters_of != nullptr)
      std::ranges::move(ecosystem.interpreters_of(program), std::back_inserter(all));
  }
  std::ranges::stable_sort(all, std::greater(), [](const ManagedPath& file) {
    return version_parts(file.parent_path().parent_path().filename().string());
  });
  return all;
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
  const std::string wanted = tool.resolve_alias != nullptr ? tool.resolve_alias(wish.version) : wish.version;
  std::vector<ManagedPath> all = newest_first(stores_of(tool));
  std::erase_if(all, [&](const ManagedPath& one) { return program_in_version(one, tool.program).empty(); });
  for (const ManagedPath& folder : all) {
    if (is_version_named(folder, wanted)) return {program_in_version(folder, tool.program), true};
  }
  for (const std::string_view any : {"system", "latest", "stable"}) {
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
