// How uv, Poetry and pip install the packages of a folder.
#include <re2/re2.h>
#include <algorithm>
#include "languages/python/packages.h"
#include "languages/python/parts.h"
#include "languages/python/step_tools.h"
#include "languages/text.h"

namespace ez::languages::python {
namespace {

// A project without requirements.txt or a lock file may count on packages of the machine. They stay
// importable after its own, but are not listed, so pytest loads none of the machine's plugins.
constexpr std::string_view kMachinePackages = R"sh( -I -c '
import site, sys, sysconfig
folder = sysconfig.get_path("purelib")
open(folder + "/ez_machine.pth", "w").write("import ez_machine\n")
open(folder + "/ez_machine.py", "w").write("""import sys
class Finder:
    def find_spec(name, path=None, target=None):
        from importlib.machinery import PathFinder
        return None if path else PathFinder.find_spec(name, %r)
sys.meta_path.append(Finder)
""" % site.getsitepackages([sys.base_prefix]))')sh";

// For an application with a pyproject.toml that is not meant to be built.
constexpr std::string_view kPrintDependencies = R"sh( -I -c '
import sys, tomllib
project = tomllib.load(open("pyproject.toml", "rb"))["project"]
extras = [project.get("optional-dependencies", {}).get(name, []) for name in sys.argv[1:]]
print(*sum(extras, project.get("dependencies", [])), sep="\n")')sh";

// For a virtual environment that may have come without pip. Empty: the steps need nothing more.
std::string missing_tools(const StepTools& tools, const std::string& venv) {
  std::string present = "true";
  for (const std::string& name : tools.programs) present += " && test -x " + venv + "/bin/" + name;
  if (!tools.isolated.empty()) present = "false";
  if (present == "true") return "";
  const std::string python = venv + "/bin/python -I -m ";
  return "{ " + present + " || { { " + python + "pip --version || " + python + "ensurepip || true; }" +
         tools.additions(python + "pip", venv, tools.lists.pip_lists()) + "; }; }";
}

// `python3 -m` without -I lists the current folder, which would make each new file in it an input.
std::optional<Installer> pip_installer(const InstallPlace& place, const PythonPackages& packages,
                                       const StepTools& tools) {
  const FileTree& files = place.files;
  const bool listed = files.has("requirements.txt");
  const std::vector<std::string> lists = packages.pip_lists();
  const bool is_declared = listed || packages.is_package || !lists.empty();
  if (!is_declared && (!place.has_packages || files.files("", ".py").empty())) return std::nullopt;
  std::string file = files.first("requirements.txt pyproject.toml setup.py tox.ini");
  if (file.empty()) file = packages.requirements.empty() ? "setup.cfg" : packages.requirements.front();
  Installer out{file, listed, "python3", "pypi"};
  out.key = packages.requirements;
  // The virtual environment at the top is the active one; folders share it unless the top has its own.
  const bool owns_venv = files.is_top() || place.installed_at_top;
  const std::string venv = owns_venv ? ".venv" : "/workspace/.venv";
  const std::string python = venv + "/bin/python";
  const std::string pip = venv + "/bin/pip install";
  out.title = std::string("pip install") + (listed ? " -r requirements.txt" : "") + packages.pip_project();
  out.package_folder = owns_venv ? ".venv" : "/.venv";
  out.with_packages = missing_tools(tools, venv);
  out.setup = "python3 -I -m venv " + venv;
  const std::size_t after_venv = out.setup.size();
  if (listed) out.setup += " &&\n" + pip + " -r requirements.txt";
  if (packages.is_package) {
    // Debian 11's pip 20 cannot make an editable installation from pyproject.toml.
    out.setup += " &&\n{ ! ls " + venv + "/lib/*/site-packages | grep -q '^pip-2[01]\\.' || " + pip;
    out.setup += " 'pip>=22'; }";
    std::string install = pip + packages.pip_project();
    if (!files.has("setup.py") && !has_setting(files.document("pyproject.toml"), "build-system")) {
      install = "{ " + install + " || { " + python + std::string(kPrintDependencies);
      for (const std::string& extra : packages.extras) install += " " + extra;
      install += " > /tmp/dependencies.txt && " + pip + " -r /tmp/dependencies.txt; }; }";
    }
    out.setup += " &&\n" + (listed ? or_pass_over(install, "the project itself") : install);
  }
  for (const std::string& list : lists) {
    const std::string upgrade = list.starts_with(" --group") ? pip + " 'pip>=25.1' && " : "";
    out.setup += " &&\n" + or_pass_over(upgrade + pip + list, list.substr(1));
    out.title += list;
  }
  if (packages.names_pytest || files.has_any("test.py tests.py") || !files.files("test_", ".py").empty() ||
      !files.files("", "_test.py").empty())
    out.setup += " &&\n" + or_pass_over("test -x " + venv + "/bin/pytest || " + pip + " pytest", "pytest");
  std::vector<std::string> for_steps = tools.lists.pip_lists();
  if (tools.lists.is_package) for_steps.push_back(tools.lists.pip_project());
  out.setup += tools.additions(venv + "/bin/pip", venv, for_steps);
  out.key.insert(out.key.end(), tools.lists.requirements.begin(), tools.lists.requirements.end());
  if (listed) out.key.emplace_back("requirements.txt");
  if (auto all = with_included_lists(files, out.key); all && owns_venv) {
    out.key = std::move(*all);
    out.renewal = venv_renewal(files, "true" + out.setup.substr(after_venv), packages.is_package);
    if (files.has("setup.py")) out.setup += " &&\n" + note_linked_requirements();
  }
  if (listed) return out;
  out.setup += " &&\n" + python + std::string(kMachinePackages);
  if (owns_venv) out.setup = "{ " + out.setup + " || { rm -rf " + venv + "; false; }; }";
  return out;
}

std::optional<Installer> tools_installer(const StepTools& tools) {
  const std::string additions = tools.additions(".venv/bin/pip", ".venv", tools.lists.pip_lists());
  if (additions.empty()) return std::nullopt;
  return Installer{"",
                   false,
                   "python3",
                   "pypi",
                   "the Python tools of the steps",
                   "{ test -d .venv || { python3 -I -m venv .venv && .venv/bin/python" +
                       std::string(kMachinePackages) + "; }; }" + additions};
}

// After `command` of uv or Poetry has installed `packages`.
std::string locked_tools(bool by_uv, const std::string& command, PythonPackages packages,
                         const StepTools& tools) {
  const auto options_of = by_uv ? &PythonPackages::uv_options : &PythonPackages::poetry_options;
  const std::string more = (tools.lists.*options_of)() + tools.all_options;
  for (const auto list : {&PythonPackages::extras, &PythonPackages::groups, &PythonPackages::poetry_groups}) {
    std::ranges::copy(tools.lists.*list, std::back_inserter(packages.*list));
    // Both refuse a name beside the option for all.
    if (contains(tools.all_options, list == &PythonPackages::extras ? "extras" : "groups"))
      (packages.*list).clear();
  }
  const std::string again = command + (packages.*options_of)() + tools.all_options;
  return (more.empty() ? "" : " &&\n" + or_pass_over(again, more.substr(1))) +
         tools.additions(by_uv ? "VIRTUAL_ENV=.venv uv pip" : ".venv/bin/python -I -m pip", ".venv", {});
}

std::optional<Installer> python_installer(const InstallPlace& place) {
  const FileTree& files = place.files;
  const PythonPackages packages = python_packages(files);
  const StepTools tools = step_tools(place, packages);
  if (place.only_tools) return tools_installer(tools);
  const Value project = files.document("pyproject.toml");
  const std::string members = has_setting(project, "tool.uv.workspace") ? " --all-packages" : "";
  const auto by = [&](const std::string& program, const std::string& command, const std::string& options) {
    const bool locked = files.has(program + ".lock");
    Installer out{locked ? program + ".lock" : "pyproject.toml", locked, program, "pypi"};
    out.title = program + (program == "uv" ? " sync" : " install") + options;
    out.setup = command;
    out.package_folder = ".venv";
    out.with_packages = missing_tools(tools, ".venv");
    if (!options.empty()) {
      out.setup = "{ " + command + options + " || { echo '[ez] could not be installed:" + options + "'; " +
                  command + "; }; }";
    }
    out.setup += locked_tools(program == "uv", command + (program == "uv" ? members : ""), packages, tools);
    if (!has_setting(project, "tool.uv.link-mode") && !files.has("uv.toml")) {
      out.build = without_cache(
          place, "uv (sync|pip|build)|--isolated|poetry (install|sync)",
          program == "uv" ? "~/.cache/uv" : "~/.cache/pypoetry/artifacts ~/.cache/pypoetry/cache");
    }
    // `uv run` would build the project again, for which it asks the registry.
    if (program == "uv") out.offline = {{"UV_NO_SYNC", "1"}};
    if (program == "uv") out.renewal = venv_renewal(files, out.setup, false);
    return out;
  };
  const auto is_set_up_for = [&](const std::string& program) {
    return !files.has("requirements.txt") && has_setting(project, "tool." + program) &&
           place.has_program(program);
  };
  const auto by_uv = [&] {
    return by("uv", files.has("uv.lock") ? "uv sync --frozen" : "uv sync", members + packages.uv_options());
  };
  if (files.has("uv.lock")) return by_uv();
  if (files.has("poetry.lock") || is_set_up_for("poetry")) {
    return by("poetry", "POETRY_VIRTUALENVS_IN_PROJECT=1 poetry install --no-interaction",
              packages.poetry_options());
  }
  const auto synced = [](const char* lock, const std::string& program, const char* command) {
    Installer out{lock, true, program, "pypi", program + " sync", command};
    out.package_folder = ".venv";
    return out;
  };
  if (files.has("Pipfile.lock") && contains(place.steps, "pipenv run"))
    return synced("Pipfile.lock", "pipenv", "PIPENV_VENV_IN_PROJECT=1 pipenv sync --dev");
  if (files.has("pdm.lock") && contains(place.steps, "pdm run")) return synced("pdm.lock", "pdm", "pdm sync");
  return is_set_up_for("uv") ? by_uv() : pip_installer(place, packages, tools);
}

}  // namespace

std::string without_tool_tables(std::string_view name, std::string text) {
  static const RE2 kOfCheck(
      R"((?m)^\[+tool\.(?:ruff|black|isort|mypy|pyright|basedpyright|ty|pytest|coverage|pylint|flake8)"
      R"(|bandit|codespell|deptry|vulture|djlint|tox)[.\]].*\n(?:(?:[^\[\n].*)?\n)*)",
      RE2::Latin1);
  text += '\n';
  if (name == "pyproject.toml") RE2::GlobalReplace(&text, kOfCheck, "");
  return text;
}

void add_installer(Ecosystem& out) {
  out.installer = python_installer;
  out.lock_files = "uv.lock poetry.lock requirements.txt";
  out.install_settings = ".python-version requirements-dev.txt";
  out.without_installer = "Pipfile.lock pdm.lock environment.yml";
  out.needs_network = R"(uv sync|[ \t]tox|\tnox)";
  out.lock_tools = {{"uv.lock", "uv lock"}};
  out.lock_checks = {{"uv.lock", "uv lock --locked --offline"}};
  out.installer_text = without_tool_tables;
  out.few_retries = {{"PIP_RETRIES", "1"}};
  out.authority_variables = "REQUESTS_CA_BUNDLE PIP_CERT";
  out.installed = ".venv venv __pycache__ *.egg-info";
  out.caches = ".venv venv __pycache__ .pytest_cache .mypy_cache .ruff_cache";
}

}  // namespace ez::languages::python
