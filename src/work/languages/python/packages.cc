#include "languages/python/packages.h"
#include "base/ascii.h"
#include "languages/manifests.h"
#include "languages/text.h"

namespace ez::languages::python {
namespace {

constexpr const char* kTestListNames[] = {"test", "tests", "testing"};
constexpr const char* kDevListNames[] = {"dev", "develop", "development"};
constexpr std::size_t kMaxToxPackages = 50;

std::vector<std::string> tox_packages(const std::string& text) {
  const std::string value = ini_value(text, "testenv", "deps");
  std::vector<std::string> packages;
  for (std::string_view line : lines_of(value)) {
    line = strip(line.substr(0, line.find('#')), "= \t");
    if (!line.empty() && line[0] != '-' && line[0] != '.' &&
        line.find_first_of(":{'/") == std::string_view::npos && packages.size() < kMaxToxPackages)
      packages.emplace_back(line);
  }
  return packages;
}

std::string each_after(std::string_view before, const std::vector<std::string>& names) {
  std::string out;
  for (const std::string& name : names) out.append(before).append(name);
  return out;
}

}  // namespace

std::string ini_value(const std::string& text, const std::string& section, const std::string& key) {
  const std::string lines = captured(text, R"((?s)^\[)" + section + R"(\](.*?)(?:^\[|\z))");
  return captured(lines, "^" + key + R"([ \t]*(=.*(?:\n(?:[ \t\r#].*|$))*))");
}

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

PythonPackages python_packages(const FileTree& files) {
  PythonPackages out;
  const Value project = files.document("pyproject.toml");
  const std::string script = files.text("setup.py");
  const std::string settings = files.text("setup.cfg");
  const std::string tox = files.text("tox.ini");
  out.is_package = !script.empty() || has_setting(project, "project") || has_setting(project, "build-system");
  out.of_tox = tox_packages(tox);
  std::string all = files.text("pyproject.toml") + script + settings + tox + files.text("requirements.txt");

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
    if (in_script || has_setting(project, "project.optional-dependencies." + name) ||
        has_setting(project, "tool.poetry.extras." + name) ||
        !ini_value(settings, "options.extras_require", name).empty())
      out.extras.push_back(name);
    if (has_setting(project, "dependency-groups." + name)) out.groups.push_back(name);
    if (has_setting(project, "tool.poetry.group." + name + ".dependencies"))
      out.poetry_groups.push_back(name);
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
  for (const char* name : {"local", "base"}) {
    if (out.requirements.empty() && !out.is_package && !files.has("requirements.txt")) take_files(name);
  }
  out.pytest_loads_django = has_match(all, "pytest[-_]django") || files.says("pytest.ini", "DJANGO_|--ds") ||
                            (contains(all, "pytest") && has_match(all, "DJANGO_SETTINGS_MODULE|--ds"));
  out.names_pytest = all.find("pytest") != std::string::npos || files.has("pytest.ini") ||
                     files.has("conftest.py") || files.has("tests/conftest.py");
  return out;
}

}  // namespace ez::languages::python
