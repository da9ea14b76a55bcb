// How uv, Poetry and pip install the packages of a folder.
#include "languages/python/packages.h"
#include "languages/python/parts.h"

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

// `python3 -m` without -I lists the current folder, which would make each new file in it an input.
std::optional<Installer> pip_installer(const InstallPlace& place, const PythonPackages& packages) {
  const FileTree& files = place.files;
  const bool listed = files.has("requirements.txt");
  const std::vector<std::string> lists = packages.pip_lists();
  if (!listed && !packages.is_package && lists.empty()) return std::nullopt;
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
  out.setup = "python3 -I -m venv " + venv;
  const std::size_t after_venv = out.setup.size();
  if (listed) out.setup += " &&\n" + pip + " -r requirements.txt";
  if (packages.is_package) {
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
  if (packages.names_pytest || !files.files("test_", ".py").empty() || !files.files("", "_test.py").empty())
    out.setup += " &&\n" + or_pass_over("test -x " + venv + "/bin/pytest || " + pip + " pytest", "pytest");
  if (listed) out.key.emplace_back("requirements.txt");
  if (auto all = with_included_lists(files, out.key); all && owns_venv) {
    out.key = std::move(*all);
    out.renewal = venv_renewal(files, "true" + out.setup.substr(after_venv), packages.is_package);
  }
  if (listed) return out;
  out.setup += " &&\n" + python + std::string(kMachinePackages);
  if (owns_venv) out.setup = "{ " + out.setup + " || { rm -rf " + venv + "; false; }; }";
  return out;
}

std::optional<Installer> python_installer(const InstallPlace& place) {
  const FileTree& files = place.files;
  const PythonPackages packages = python_packages(files);
  const Value project = files.document("pyproject.toml");
  const auto by = [&](const std::string& program, const std::string& command, const std::string& options) {
    const bool locked = files.has(program + ".lock");
    Installer out{locked ? program + ".lock" : "pyproject.toml", locked, program, "pypi"};
    out.title = program + (program == "uv" ? " sync" : " install") + options;
    out.setup = command;
    if (!options.empty()) {
      out.setup = "{ " + command + options + " || { echo '[ez] could not be installed:" + options + "'; " +
                  command + "; }; }";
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
    const bool workspace = has_setting(project, "tool.uv.workspace");
    return by("uv", files.has("uv.lock") ? "uv sync --frozen" : "uv sync",
              (workspace ? " --all-packages" : "") + packages.uv_options());
  };
  if (files.has("uv.lock")) return by_uv();
  if (files.has("poetry.lock") || is_set_up_for("poetry")) {
    return by("poetry", "POETRY_VIRTUALENVS_IN_PROJECT=1 poetry install --no-interaction",
              packages.poetry_options());
  }
  return is_set_up_for("uv") ? by_uv() : pip_installer(place, packages);
}

}  // namespace

void add_installer(Ecosystem& out) {
  out.installer = python_installer;
  out.lock_files = "uv.lock poetry.lock requirements.txt";
  out.install_settings = ".python-version requirements-dev.txt";
  out.without_installer = "Pipfile.lock pdm.lock environment.yml";
  out.needs_network = R"(uv sync|[ \t]tox|\tnox)";
  out.lock_tools = {{"uv.lock", "uv lock"}};
  out.few_retries = {{"PIP_RETRIES", "1"}};
  out.authority_variables = "REQUESTS_CA_BUNDLE PIP_CERT";
  out.installed = ".venv venv __pycache__ *.egg-info";
  out.caches = ".venv venv __pycache__ .pytest_cache .mypy_cache .ruff_cache";
}

}  // namespace ez::languages::python
