#include "project/needs/compose.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/commands.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/needs/settings.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxComposeEntries = 50;  // of containers, and of each list of one

// A list of NAME=VALUE or of names, as a map.
Value compose_map(const Value& value) {
  if (value.is_map()) return value;
  Value out = Value::Map();
  for (const Value& entry : languages::one_or_many(value)) {
    const std::string text = languages::scalar_text(entry);
    const std::size_t equals = text.find('=');
    add_missing_variables(out, Value::Map{{text.substr(0, equals),
                                           equals == text.npos ? Value() : Value(text.substr(equals + 1))}});
  }
  return out;
}

Value merged_containers(const languages::FileTree& tree, const std::vector<std::string>& files) {
  Value all = Value::Map();
  for (auto file = files.rbegin(); file != files.rend(); ++file) {  // the last one wins
    const Value document = languages::parse_foreign_yaml(tree.text(*file));
    for (const auto& [name, given] : languages::entries_at(document, "services")) {
      if (!given.is_map() || all.as_map().size() > kMaxComposeEntries) continue;
      Value one = compose_map(member_at(all, name));
      Value variables = compose_map(member_at(one, "environment"));
      add_missing_variables(variables, compose_map(member_at(given, "environment")));
      add_missing_variables(one, given);
      one.set("environment", std::move(variables));
      all.set(name, std::move(one));
    }
  }
  return all;
}

Value dotenv_or_example(const languages::FileTree& tree, const std::string& path) {
  return dotenv_variables(tree.text(tree.first(path + " " + path + ".example " + path + ".sample")));
}

ComposeContainer compose_container(const languages::FileTree& tree, const std::string& folder,
                                   const Value& given, const Value& variables) {
  static const RE2 kRequired(R"(\$\{(\w+):?\?[^}]*\})");
  const auto text_of = [&](const Value& value) {
    std::string text = languages::scalar_text(value);
    RE2::GlobalReplace(&text, kRequired, "${\\1}");
    return languages::fill_variables(text, variables);
  };
  const auto list_of = [&](std::string_view key, std::string_view left = "", std::string_view right = "") {
    std::vector<std::string> texts;
    for (const Value& one : languages::one_or_many(member_at(given, key))) {
      if (texts.size() == kMaxComposeEntries) break;
      texts.push_back(text_of(one.is_map() ? member_at(one, left) : one));
      if (one.is_map() && !right.empty()) texts.back() += ":" + text_of(member_at(one, right));
    }
    return texts;
  };
  ComposeContainer out;
  out.names = {text_of(member_at(given, "hostname")), text_of(member_at(given, "container_name"))};
  out.image = text_of(member_at(given, "image"));
  out.is_project = given.find("build") != nullptr;
  out.ports = list_of("ports", "published", "target");
  for (const std::string& word : list_of("command")) out.command += word + " ";
  for (const auto& [name, value] : languages::entries_at(given, "environment")) {
    const Value& said = value.is_null() ? member_at(variables, name) : value;
    if (!said.is_null() && !text_of(said).starts_with('$'))
      add_missing_variables(out.env, Value::Map{{name, text_of(said)}});
  }
  for (const std::string& file : list_of("env_file", "path"))
    add_missing_variables(out.env, dotenv_or_example(tree, path_from(folder, file)));
  for (const std::string& volume : list_of("volumes", "source", "target")) {
    const std::string source = path_from(folder, volume.substr(0, volume.find(':')));
    if (volume.starts_with('.') && (source.empty() || source == "..")) out.is_project = true;
    if (!languages::contains(volume, ":/docker-entrypoint-initdb.d") ||
        !languages::is_plain_path("x" + source))
      continue;
    if (source.ends_with(".sql") && tree.has(source)) out.first_sql.push_back(source);
    if (!tree.in(source + "/").files("", ".sql").empty()) out.first_sql.push_back(source + "/*.sql");
  }
  return out;
}

std::string compose_file_like(const languages::FileTree& tree, const std::string& folder,
                              const std::string& mark) {
  for (const char* name : {"compose", "docker-compose"}) {
    for (const char* extension : {".yaml", ".yml"}) {
      if (std::string path = folder + name + mark + extension; tree.has(path)) return path;
    }
  }
  return "";
}

}  // namespace

std::string path_from(const std::string& folder, std::string_view path) {
  return std::string(strip(languages::folder_after(folder, path), "/"));
}

std::vector<std::string> default_compose_files(const languages::FileTree& tree, const std::string& folder) {
  const std::string at =
      languages::folder_with(tree, folder, "compose.yaml compose.yml docker-compose.yaml docker-compose.yml")
          .value_or(folder);
  return {compose_file_like(tree, at, ""), compose_file_like(tree, at, ".override")};
}

std::vector<std::vector<std::string>> development_compose_files(const languages::FileTree& tree,
                                                                const std::string& folder) {
  std::vector<std::vector<std::string>> sets;
  for (const std::string& at : {folder, folder + ".devcontainer/", folder + "docker/"}) {
    for (const char* mark : {".test", "-test", ".dev", "-dev", ".local", ".override", ""})
      sets.push_back({compose_file_like(tree, at, mark)});
    sets[sets.size() - 2].insert(sets[sets.size() - 2].begin(),
                                 sets.back().front());  // it only adds to that one
  }
  const std::string named =
      languages::captured(tree.text(folder + ".devcontainer/devcontainer.json"),
                          R"(^[^/\n]*"dockerComposeFile"\s*:\s*(\[[^\]]{0,500}|"[^"]*))");
  sets.emplace_back();
  for (const std::string_view path : languages::words_of(named, "[\", \t\r\n"))
    sets.back().push_back(path_from(folder + ".devcontainer/", path));
  std::erase_if(sets, [](const auto& files) { return files.empty() || files.back().empty(); });
  return sets;
}

std::vector<ComposeContainer> read_compose(const languages::FileTree& tree,
                                           const std::vector<std::string>& files, Value variables,
                                           std::vector<std::string> wanted) {
  const std::string folder = files.front().substr(0, files.front().rfind('/') + 1);
  add_missing_variables(variables, dotenv_or_example(tree, folder + ".env"));
  const Value all = merged_containers(tree, files);
  std::erase_if(wanted, [&](const std::string& name) { return all.find(name) == nullptr; });
  if (wanted.empty()) {
    for (const auto& [name, given] : all.as_map()) {
      if (given.find("profiles") == nullptr) wanted.push_back(name);
    }
  }
  std::vector<ComposeContainer> out;
  for (std::size_t i = 0; i < wanted.size() && i < kMaxComposeEntries; ++i) {
    const Value& given = member_at(all, wanted[i]);
    out.push_back(compose_container(tree, folder, given, variables));
    out.back().names.insert(out.back().names.begin(), wanted[i]);
    if (out.back().is_project && !server_kind_named(wanted[i]).empty()) out.back().image = wanted[i];
    if (!server_kind_named(out.back().image).empty()) out.back().is_project = false;
    const Value needed = compose_map(member_at(given, "depends_on"));
    for (const auto& other : needed.as_map()) {
      if (all.find(other.first) != nullptr && std::ranges::count(wanted, other.first) == 0)
        wanted.push_back(other.first);
    }
  }
  return out;
}

}  // namespace ez::project
