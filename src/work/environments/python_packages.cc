#include "environments/python_packages.h"

#include <algorithm>
#include <set>
#include <sstream>
#include <string_view>

namespace ez::environments {
namespace {

constexpr const char* kTestListNames[] = {"test", "tests", "testing"};
constexpr const char* kDevListNames[] = {"dev", "develop", "development"};
constexpr std::size_t kMaxToxPackages = 50;

std::string without_margins(const std::string& text) {
  const std::size_t begin = text.find_first_not_of(" \t\r");
  return begin == std::string::npos ? "" : text.substr(begin, text.find_last_not_of(" \t\r") + 1 - begin);
}

// The full names of the tables and keys of a TOML or INI file: "project.optional-dependencies.test".
std::set<std::string> setting_names(const std::string& text) {
  std::set<std::string> names;
  std::string table;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    line = without_margins(line);
    const bool is_table = line.starts_with('[');
    const std::size_t end = line.find(is_table ? ']' : '=');
    if (end == std::string::npos) continue;
    std::string name = line.substr(0, end);
    const auto is_quote = [](char c) { return c == '"' || c == '\''; };
    if (std::ranges::count_if(name, is_quote) % 2 != 0) continue;  // "test==1.0" in a list
    std::erase_if(name, [&](char c) { return is_quote(c) || c == '[' || c == ' ' || c == '\t'; });
    if (is_table) table = name + ".";
    names.insert(is_table ? name : table + name);
  }
  return names;
}

std::vector<std::string> tox_packages(const std::string& text) {
  std::vector<std::string> packages;
  bool in_section = false;
  bool in_list = false;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line) && packages.size() < kMaxToxPackages;) {
    if (without_margins(line).empty()) continue;
    if (line[0] == '[') in_section = line.starts_with("[testenv]");
    if (line[0] != ' ' && line[0] != '\t' && line[0] != '#') {
      const std::size_t sign = line.find('=');
      in_list = in_section && sign != std::string::npos && without_margins(line.substr(0, sign)) == "deps";
      line.erase(0, sign + 1);
    }
    line = without_margins(line.substr(0, line.find('#')));
    if (in_list && !line.empty() && line[0] != '-' && line[0] != '.' &&
        line.find_first_of(":{'/") == std::string::npos)
      packages.push_back(line);
  }
  return packages;
}

std::string each_after(std::string_view before, const std::vector<std::string>& names) {
  std::string out;
  for (const std::string& name : names) out.append(before).append(name);
  return out;
}

}  // namespace

std::string PythonPackages::pip_project() const {
  if (!is_package) return "";
  return extras.empty() ? " -e ." : " -e '.[" + each_after(",", extras).substr(1) + "]'";
}

std::string PythonPackages::uv_options() const {
  return each_after(" --extra ", extras) + each_after(" --group ", groups);
}

std::string PythonPackages::poetry_options() const {
  return each_after(" --extras ", extras) + each_after(" --with ", poetry_groups);
}

std::vector<std::string> PythonPackages::pip_lists() const {
  std::vector<std::string> lists;
  for (const std::string& file : requirements) lists.push_back(" -r " + file);
  if (!groups.empty()) lists.push_back(each_after(" --group ", groups));
  std::string packages;
  for (const std::string& package : of_tox) packages += " '" + package + "'";
  if (!packages.empty()) lists.push_back(packages);
  return lists;
}

PythonPackages python_packages(const FolderFiles& files) {
  PythonPackages out;
  const std::string project = files.text("pyproject.toml");
  const std::string script = files.text("setup.py");
  const std::string settings = files.text("setup.cfg");
  const std::string tox = files.text("tox.ini");
  const std::set<std::string> names = setting_names(project + "\n" + settings);
  out.is_package = !script.empty() || names.contains("project") || names.contains("build-system");
  out.of_tox = tox_packages(tox);
  std::string all = project + script + settings + tox + files.text("requirements.txt");

  const auto take_files = [&](const std::string& name) {
    for (const std::string& file :
         {"requirements-" + name + ".txt", "requirements_" + name + ".txt", "requirements." + name + ".txt",
          name + "-requirements.txt", name + "_requirements.txt", name + ".requirements.txt",
          "requirements/" + name + ".txt", name + "/requirements.txt"}) {
      if (!files.has(file)) continue;
      out.requirements.push_back(file);
      all += files.text(file);
    }
  };
  const std::size_t extras_at = script.find("extras_require");
  const auto take_lists = [&](const std::string& name) {
    const bool in_script =
        extras_at != std::string::npos && (script.find("'" + name + "':") != std::string::npos ||
                                           script.find('"' + name + "\":") != std::string::npos);
    if (in_script || names.contains("project.optional-dependencies." + name) ||
        names.contains("tool.poetry.extras." + name) || names.contains("options.extras_require." + name))
      out.extras.push_back(name);
    if (names.contains("dependency-groups." + name)) out.groups.push_back(name);
    if (names.contains("tool.poetry.group." + name + ".dependencies")) out.poetry_groups.push_back(name);
  };
  for (const char* name : kTestListNames) {
    take_files(name);
    take_lists(name);
  }
  const bool named_for_tests = !out.extras.empty() || !out.groups.empty() || !out.poetry_groups.empty();
  for (const char* name : kDevListNames) {
    take_files(name);
    if (!named_for_tests) take_lists(name);
  }
  out.names_pytest = all.find("pytest") != std::string::npos || files.has("pytest.ini") ||
                     files.has("conftest.py") || files.has("tests/conftest.py");
  return out;
}

}  // namespace ez::environments
