// Whether a virtual environment has what a tree asks for. It usually has more, so the tree must not come to
// depend on that.
#include <algorithm>
#include <set>
#include "base/as_text.h"
#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/python/installed.h"
#include "languages/python/packages.h"
#include "languages/python/parts.h"
#include "languages/text.h"
#include "languages/version_range.h"

namespace ez::languages::python {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxRequirementLists = 40;

std::string normal_name(std::string_view name) {
  static const RE2 kSeparators("[-_.]+");
  std::string out = lower(name);
  RE2::GlobalReplace(&out, kSeparators, "-");
  return out;
}

struct Requirement {
  std::string text;
  bool is_needed = false;
  std::string name = "";  // empty: it is an address or a path
  std::string extras = "";
  std::string range = "";
  std::string marker = "";
};

Requirement read_requirement(std::string_view text, bool is_needed) {
  static const RE2 kNamed(
      R"(([A-Za-z0-9][\w.-]*) *(?:\[([^\]]*)\])? *((?:[(<>=!~^*\d@][^;]*?)?) *(?:; *(.*))?)");
  Requirement out{std::string(strip(text)), is_needed};
  if (!RE2::FullMatch(out.text, kNamed, &out.name, &out.extras, &out.range, &out.marker)) out.name.clear();
  out.name = normal_name(out.name);
  out.is_needed = is_needed && out.marker.empty() && !out.name.empty();
  return out;
}

struct Distribution {
  std::string version;
  std::vector<Requirement> requirements;
  std::set<std::string> modules;
  std::string source;  // the folder from which it was installed; empty: an index
  bool is_editable = false;
  fs::path record;
};

std::set<std::string> modules_in(const fs::path& record) {
  static const RE2 kTop(R"((?m)^([A-Za-z]\w*)(?:/|\.py,|\.[\w-]+\.so,).*)");
  std::set<std::string> modules;
  const std::string text = text_of_file(record / "RECORD");
  re2::StringPiece rest(text);
  for (std::string name; RE2::FindAndConsume(&rest, kTop, &name);) modules.insert(name);
  for (const std::string& name : lines_without_comments(text_of_file(record / "top_level.txt"))) {
    if (text.empty() && is_alphanumeric_or(name, "_")) modules.insert(name);
  }
  for (const char* common : {"test", "tests", "docs", "examples", "scripts"}) modules.erase(common);
  return modules;
}

void add_distribution(const fs::path& record, const std::string& linked,
                      std::map<std::string, Distribution>& out) {
  const std::string text = text_of_file(record / "METADATA") + text_of_file(record / "PKG-INFO");
  const std::string_view head =
      std::string_view(text).substr(0, std::min(text.find("\n\n"), text.find("\r\n\r\n")));
  Distribution one{"", {}, modules_in(record), linked, !linked.empty(), record};
  std::string name;
  for (std::string_view line : lines_of(head)) {
    const std::string_view key = take_until(line, ':');
    if (key == "Name") name = normal_name(strip(line));
    if (key == "Version") one.version = strip(line);
    if (key == "Requires-Dist") one.requirements.push_back(read_requirement(line, false));
  }
  for (const std::string& line : lines_without_comments(text_of_file(record / "requires.txt")))
    one.requirements.push_back(read_requirement(line, false));
  const Value origin = parsed_or_null(text_of_file(record / "direct_url.json"));
  if (const std::string_view url = origin.string_or("url", ""); url.starts_with("file://")) {
    one.source = without_escapes(url.substr(std::string_view("file://").size()));
    one.is_editable = member_at(origin, "dir_info").bool_or("editable", false);
  }
  if (!name.empty()) out[name] = std::move(one);
}

std::map<std::string, Distribution> distributions_in(const fs::path& folder) {
  std::map<std::string, Distribution> out;
  for (const fs::path& entry : entries_of_folder(folder)) {
    if (is_listed(".dist-info .egg-info", entry.extension().string())) add_distribution(entry, "", out);
    if (entry.extension() != ".egg-link") continue;
    const std::string linked = captured(text_of_file(entry), R"(\A(/.*?)\s*$)");
    for (const fs::path& record : entries_of_folder(linked)) {
      if (record.extension() == ".egg-info") add_distribution(record, linked, out);
    }
  }
  return out;
}

void add_poetry_table(const Value& table, bool is_needed, std::vector<Requirement>& out) {
  if (!table.is_map()) return;
  for (const auto& [name, entry] : table.as_map()) {
    if (name == "python") continue;
    const bool is_plain = entry.is_string() || settings_text(entry, "optional markers python platform") ==
                                                   settings_text({}, "optional markers python platform");
    out.push_back({name + to_json(entry), is_needed && is_plain && !entry.is_list(), normal_name(name),
                   join_texts(texts_at(entry, "extras"), ","),
                   entry.is_string() ? entry.as_string() : std::string(entry.string_or("version", ""))});
  }
}

// What is named for development is needed only where the tests' runner would be missing without it.
std::vector<Requirement> requirements_of(const FileTree& tree, bool has_runner) {
  const PythonPackages chosen = python_packages(tree);
  const auto is_needed = [&](const std::vector<std::string>& lists, const std::string& name) {
    return std::ranges::count(lists, name) > 0 &&
           (contains(name, "test") || (chosen.names_pytest && !has_runner) ||
            (!chosen.is_package && !tree.has("requirements.txt")));
  };
  std::vector<Requirement> out;
  std::vector<std::string> needed = chosen.requirements, all = tree.files("", ".txt");
  std::erase_if(needed, [&](const std::string& file) { return !is_needed(chosen.requirements, file); });
  if (tree.has("requirements.txt")) needed.emplace_back("requirements.txt");
  needed = with_included_lists(tree, needed).value_or(needed);
  std::erase_if(all, [&](const std::string& file) {
    return !contains(file.substr(0, file.find('/')), "requirements") &&
           std::ranges::count(needed, file) == 0 && std::ranges::count(chosen.requirements, file) == 0;
  });
  all.resize(std::min(all.size(), kMaxRequirementLists));
  for (const std::string& file : all) {
    for (const std::string& line : lines_without_comments(as_text(tree.text(file)))) {
      if (line.starts_with("--hash") || line.starts_with("-r") || line.starts_with("-e .")) continue;
      out.push_back(read_requirement(strip(line.substr(0, line.find(" --")), "\\ "),
                                     std::ranges::count(needed, file) > 0));
    }
  }
  const Value project = tree.document("pyproject.toml");
  for (const std::string& text : texts_at(member_at(project, "project"), "dependencies"))
    out.push_back(read_requirement(text, true));
  for (const auto& [table, lists] :
       {std::pair(setting_at(project, "project.optional-dependencies"), chosen.extras),
        std::pair(setting_at(project, "dependency-groups"), chosen.groups)}) {
    for (const auto& list : table.is_map() ? table.as_map() : Value::Map()) {
      for (const std::string& text : texts_at(table, list.first))
        out.push_back(read_requirement(text, is_needed(lists, list.first)));
    }
  }
  const Value poetry = setting_at(project, "tool.poetry");
  add_poetry_table(member_at(poetry, "dependencies"), true, out);
  add_poetry_table(member_at(poetry, "dev-dependencies"), !has_runner, out);
  for (const auto& [name, group] : entries_at(poetry, "group"))
    add_poetry_table(member_at(group, "dependencies"), is_needed(chosen.poetry_groups, name), out);
  return out;
}

std::map<std::string, std::set<std::string>> locked_versions(const FileTree& tree) {
  static const RE2 kPackage(R"re((?m)^name = "([^"]+)"\r?\nversion = "([^"]+)")re");
  std::map<std::string, std::set<std::string>> locked;
  const std::string text = tree.text(tree.first("uv.lock poetry.lock pdm.lock"));
  re2::StringPiece rest(text);
  for (std::string name, version; RE2::FindAndConsume(&rest, kPackage, &name, &version);)
    locked[normal_name(name)].insert(version);
  const Value pipenv = parsed_or_null(tree.text("Pipfile.lock"));
  for (const char* list : {"default", "develop"}) {
    for (const auto& [name, entry] : entries_at(pipenv, list))
      locked[normal_name(name)].emplace(strip(entry.string_or("version", ""), "="));
  }
  return locked;
}

class VenvComparison {
 public:
  VenvComparison(const Checkout& checkout, const ComparedTrees& trees, const fs::path& venv)
      : checkout_(checkout),
        trees_(trees),
        site_(site_packages_of(venv)),
        installed_(distributions_in(site_)) {}

  PackageMatch compare() {
    find_other_copies();
    const std::vector<Requirement> wanted = requirements_of(trees_.tree, installed_.contains("pytest"));
    const std::vector<Requirement> before = requirements_of(trees_.base, true);
    const auto locked = locked_versions(trees_.tree);
    for (const Requirement& one : wanted) {
      const bool is_new = std::ranges::count(before, one.text, &Requirement::text) == 0;
      if ((one.is_needed || is_new) && !is_met(one, is_new))
        say(PackageFit::kIncomplete, one.text + " is not installed");
    }
    for (const auto& [name, one] : installed_) {
      const auto versions = locked.find(name);
      if (!one.is_editable && versions != locked.end() && !versions->second.contains(one.version))
        say(PackageFit::kIncomplete, name + " is " + one.version + ", not " + *versions->second.begin());
    }
    compare_project();
    find_undeclared(wanted, before);
    return match_;
  }

 private:
  void say(PackageFit fit, const std::string& why) {
    if (fit > match_.fit) match_ = {fit, why};
  }

  [[nodiscard]] bool is_met(const Requirement& one, bool is_new) const {
    const auto found = installed_.find(one.name);
    if (found == installed_.end() || (is_new && !one.extras.empty())) return false;
    return found->second.is_editable || is_in_range(found->second.version, one.range).value_or(!is_new);
  }

  void find_other_copies() {
    const auto mislead = [this](const std::string& why) { say(PackageFit::kMisleading, why); };
    for (const auto& [name, one] : installed_) {
      const bool is_inside = lies_within(one.source, checkout_.top);
      if (one.is_editable && !is_inside) mislead(name + " is installed from " + short_path(one.source));
      const auto is_of_tree = [&](const std::string& module) {
        return trees_.tree.has_any(module + "/__init__.py src/" + module + "/ lib/" + module + "/ " + module +
                                   ".py src/" + module + ".py");
      };
      if ((is_inside && !one.is_editable) || std::ranges::any_of(one.modules, is_of_tree)) {
        if (!one.is_editable || !one.modules.empty()) mislead(name + " is installed as a copy");
      }
    }
    for (const fs::path& file : entries_of_folder(site_)) {
      if (file.extension() == ".pth" && contains(text_of_file(file), "/__editable__."))
        mislead("the project is installed as a tree of links");
    }
    for (const std::string& path : trees_.ignored) {
      if (path.ends_with(".so")) mislead(path + " was compiled from other sources");
    }
  }

  // Its metadata and its scripts follow these files.
  void compare_project() {
    const bool is_installed =
        std::ranges::any_of(installed_, [](const auto& one) { return one.second.is_editable; });
    if (!python_packages(trees_.tree).is_package) return;
    if (!is_installed && trees_.tree.has("src/"))
      say(PackageFit::kIncomplete, "the project is not installed");
    for (const char* name : {"pyproject.toml", "setup.py", "setup.cfg"}) {
      if (without_tool_tables(name, trees_.tree.text(name)) !=
              without_tool_tables(name, trees_.base.text(name)) &&
          !is_installed_from(name))
        say(PackageFit::kIncomplete, std::string(name) + " has changed");
    }
  }

  // Whether the project's metadata was written from the tree's form of that file.
  [[nodiscard]] bool is_installed_from(const char* name) const {
    std::error_code failed;
    const auto edited = fs::last_write_time(checkout_.path(name), failed);
    return !failed && trees_.tree.text(name) == checkout_.text(name) &&
           std::ranges::any_of(installed_, [&](const auto& one) {
             return one.second.is_editable && lies_within(checkout_.path(name), one.second.source) &&
                    fs::last_write_time(one.second.record, failed) > edited;
           });
  }

  // The packages that a fresh installation of that tree would have.
  [[nodiscard]] std::set<std::string> declared_packages(bool in_base, std::vector<Requirement> open) const {
    std::set<std::string> declared, seen;
    for (const auto& one : locked_versions(in_base ? trees_.base : trees_.tree)) declared.insert(one.first);
    for (const auto& [name, one] : installed_) {
      if (one.is_editable) declared.insert(name);
      // Its metadata has what setup.py computes, but also what the tree no longer asks for.
      for (const Requirement& need : one.requirements) {
        const FileTree& tree = in_base ? trees_.base : trees_.tree;
        const auto names = [&](const char* file) {
          return contains(normal_name(tree.text(file)), need.name);
        };
        if (one.is_editable && (names("setup.py") || names("setup.cfg"))) open.push_back(need);
      }
    }
    for (std::size_t i = 0; i < open.size(); ++i) {
      const Requirement one = open[i];
      const auto found = installed_.find(one.name);
      declared.insert(one.name);
      if (found == installed_.end() || found->second.is_editable ||
          !seen.insert(one.name + " " + one.extras).second)
        continue;
      for (const Requirement& need : found->second.requirements) {
        const std::string extra =
            contains(need.marker, "extra") ? captured(need.marker, R"(extra *== *["']([^"']*))") : "";
        if (contains(normal_name(one.extras), normal_name(extra))) open.push_back(need);
      }
    }
    return declared;
  }

  // The modules of the other packages that the tree imports.
  [[nodiscard]] std::set<std::string> undeclared_imports(bool in_base,
                                                         const std::set<std::string>& declared) const {
    std::set<std::string> modules;
    for (const auto& [name, one] : installed_) {
      if (!declared.contains(name)) modules.insert(one.modules.begin(), one.modules.end());
    }
    for (const std::string& name : declared) {
      if (const auto found = installed_.find(name); found != installed_.end())
        std::erase_if(modules,
                      [&](const std::string& module) { return found->second.modules.contains(module); });
    }
    if (modules.empty()) return {};
    const std::string lines =
        trees_.search(in_base,
                      "^[[:space:]]*(lazy +)?(import|from) +(" +
                          join_texts({modules.begin(), modules.end()}, "|") + ")([^[:alnum:]_]|$)",
                      "*.py");
    std::set<std::string> imported;
    for (const std::string_view word : words_of(lines, " \t\r\n.,;")) {
      if (modules.contains(std::string(word))) imported.emplace(word);
    }
    return imported;
  }

  void find_undeclared(const std::vector<Requirement>& wanted, const std::vector<Requirement>& before) {
    const std::set<std::string> declared = declared_packages(false, wanted),
                                earlier = declared_packages(true, before);
    const std::set<std::string> now = undeclared_imports(false, declared);
    const std::set<std::string> then = now.empty() ? now : undeclared_imports(true, earlier);
    for (const std::string& module : now) {
      if (!then.contains(module)) say(PackageFit::kMisleading, module + " is imported, but not declared");
    }
    // Code may load it by its name, which no search for imports finds.
    for (const std::string& name : earlier) {
      if (!declared.contains(name) && installed_.contains(name))
        say(PackageFit::kMisleading, name + " is installed, but no longer declared");
    }
  }

  const Checkout& checkout_;
  const ComparedTrees& trees_;
  const fs::path site_;
  const std::map<std::string, Distribution> installed_;
  PackageMatch match_;
};

}  // namespace

PackageMatch compare_venv(const Checkout& checkout, const ComparedTrees& trees, const fs::path& venv) {
  return VenvComparison(checkout, trees, venv).compare();
}

}  // namespace ez::languages::python
