#include "environments/installers.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <sstream>

#include "base/json.h"

namespace ez::environments {
namespace {

using MaybeInstaller = std::optional<Installer>;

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

std::string first_present(const FolderFiles& files, std::initializer_list<const char*> names) {
  const auto found = std::find_if(names.begin(), names.end(), files.has);
  return found == names.end() ? "" : *found;
}

bool file_says(const FolderFiles& files, const std::string& name, std::string_view word) {
  return files.text(name).find(word) != std::string::npos;
}

// Whether a line of the commands starts that program with one of these goals.
bool asks_for_goal(std::string_view commands, std::string_view program,
                   std::initializer_list<const char*> goals) {
  std::istringstream lines{std::string(commands)};
  for (std::string line; std::getline(lines, line);) {
    const std::size_t at = line.find(program);
    const auto follows = [&](const char* goal) { return line.find(goal, at) != std::string::npos; };
    if (std::any_of(goals.begin(), goals.end(), follows)) return true;
  }
  return false;
}

MaybeInstaller javascript_installer(const InstallPlace& place) {
  const FolderFiles& files = place.files;
  const auto by = [](const std::string& file, const std::string& program, const std::string& command) {
    Installer out{"JavaScript", file, file != "package.json", program, "npm"};
    out.setup = command;
    out.title = command.substr(0, command.find(" -"));
    return out;
  };
  if (files.has("pnpm-lock.yaml")) return by("pnpm-lock.yaml", "pnpm", "pnpm install --frozen-lockfile");
  if (files.has("yarn.lock")) {
    return by("yarn.lock", "yarn",
              files.has(".yarnrc.yml") ? "yarn install --immutable" : "yarn install --frozen-lockfile");
  }
  if (const std::string lock = first_present(files, {"package-lock.json", "npm-shrinkwrap.json"});
      !lock.empty())
    return by(lock, "npm", "npm ci --no-audit --no-fund");
  if (const std::string lock = first_present(files, {"bun.lock", "bun.lockb"}); !lock.empty())
    return by(lock, "bun", "bun install --frozen-lockfile");
  if (!files.has("package.json")) return std::nullopt;
  const auto manifest = parse_json(files.text("package.json"));
  if (!manifest.ok() || !manifest->is_map()) return std::nullopt;
  const auto lists = [&](const char* name) {
    const Value* list = manifest->find(name);
    return list != nullptr && (list->is_list() || (list->is_map() && !list->as_map().empty()));
  };
  if (files.has("pnpm-workspace.yaml")) return by("package.json", "pnpm", "pnpm install --no-lockfile");
  if (!lists("dependencies") && !lists("devDependencies") && !lists("workspaces")) return std::nullopt;
  if (std::string(manifest->string_or("packageManager", "")).starts_with("pnpm@") &&
      place.has_program("pnpm"))
    return by("package.json", "pnpm", "pnpm install --no-lockfile");
  return by("package.json", "npm", "npm install --no-package-lock --no-audit --no-fund");
}

// `python3 -m` without -I lists the current folder, which would make each new file in it an input.
MaybeInstaller pip_installer(const InstallPlace& place, const PythonPackages& packages) {
  const FolderFiles& files = place.files;
  const bool listed = files.has("requirements.txt");
  const std::vector<std::string> lists = packages.pip_lists();
  if (!listed && !packages.is_package && lists.empty()) return std::nullopt;
  std::string file = first_present(files, {"requirements.txt", "pyproject.toml", "setup.py", "tox.ini"});
  if (file.empty()) file = packages.requirements.empty() ? "setup.cfg" : packages.requirements.front();
  Installer out{"Python", file, listed, "python3", "pypi"};
  out.key = packages.requirements;
  const std::string python = place.venv + "/bin/python";
  const std::string pip = place.venv + "/bin/pip install";
  out.title = std::string("pip install") + (listed ? " -r requirements.txt" : "") + packages.pip_project();
  out.setup = "python3 -I -m venv " + place.venv;
  if (listed) out.setup += " &&\n" + pip + " -r requirements.txt";
  if (packages.is_package) {
    std::string install = pip + packages.pip_project();
    if (!files.has("setup.py") && !file_says(files, "pyproject.toml", "[build-system]")) {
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
  if (packages.names_pytest || place.has_python_tests)
    out.setup +=
        " &&\n" + or_pass_over("test -x " + place.venv + "/bin/pytest || " + pip + " pytest", "pytest");
  if (listed) return out;
  out.setup += " &&\n" + python + std::string(kMachinePackages);
  if (place.owns_venv) out.setup = "{ " + out.setup + " || { rm -rf " + place.venv + "; false; }; }";
  return out;
}

MaybeInstaller python_installer(const InstallPlace& place) {
  const FolderFiles& files = place.files;
  const PythonPackages packages = python_packages(files);
  const auto by = [&](const std::string& program, const std::string& command, const std::string& options) {
    const bool locked = files.has(program + ".lock");
    Installer out{"Python", locked ? program + ".lock" : "pyproject.toml", locked, program, "pypi"};
    out.title = program + (program == "uv" ? " sync" : " install") + options;
    out.setup = command;
    if (!options.empty()) {
      out.setup = "{ " + command + options + " || { echo '[ez] could not be installed:" + options + "'; " +
                  command + "; }; }";
    }
    // `uv run` would build the project again, for which it asks the registry.
    if (program == "uv") out.offline = {{"UV_NO_SYNC", "1"}};
    return out;
  };
  const auto is_set_up_for = [&](const std::string& program) {
    return !files.has("requirements.txt") && file_says(files, "pyproject.toml", "[tool." + program) &&
           place.has_program(program);
  };
  const auto by_uv = [&] {
    const bool workspace = file_says(files, "pyproject.toml", "[tool.uv.workspace]");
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

// What compiles the project itself may fail: an agent may be there to fix just that.
MaybeInstaller rust_installer(const InstallPlace& place) {
  const bool locked = place.files.has("Cargo.lock");
  if (!locked && !file_says(place.files, "Cargo.toml", "dependencies") &&
      !file_says(place.files, "Cargo.toml", "members"))
    return std::nullopt;
  Installer out{"Rust", locked ? "Cargo.lock" : "Cargo.toml", locked, "cargo", "crates", "cargo fetch"};
  out.setup = locked ? "cargo fetch --locked" : "cargo fetch";
  if (locked) out.build = "cargo build --locked --offline --all-targets || true";
  out.leaves_programs = locked;
  out.offline = {{"CARGO_NET_OFFLINE", "true"}};
  return out;
}

// Go's build cache is addressed by content. With what the tests import in it, a check compiles only the
// project's changed packages. Other flags or variables would need other entries.
MaybeInstaller go_installer(const InstallPlace& place) {
  const std::string commands = "\n" + std::string(place.commands);
  const bool tests = commands.find("\ngo test ./...") != std::string::npos ||
                     commands.find("&& go test ./...") != std::string::npos;
  const bool locked = place.files.has("go.sum");
  if (!locked && !(tests && place.files.has("go.mod"))) return std::nullopt;
  Installer out{"Go",
                locked ? "go.sum" : "go.mod",
                locked,
                "go",
                "go",
                locked ? "go mod download" : "the build cache of Go",
                locked ? "go mod download" : "go version"};
  out.build =
      tests ? "go test -count=1 -exec true ./... > /dev/null || true" : "go build -o /dev/null ./... || true";
  return out;
}

// Maven and Gradle load plugins and test runners only when they use them, so the tests run once. What was
// compiled is removed again: the environment then holds for every tree with the same build files.
MaybeInstaller java_installer(const InstallPlace& place) {
  const FolderFiles& files = place.files;
  if (files.has("pom.xml")) {
    const bool wrapper = files.has("mvnw");
    const std::string goal = asks_for_goal(place.commands, "mvn", {" package", " verify", " install"})
                                 ? "verify -Dgpg.skip -Dmaven.javadoc.skip"
                                 : "test";
    Installer out{"Java", "pom.xml", false, wrapper ? "java" : "mvn", "maven", "the packages of Maven"};
    // Their default plugins differ, so `mvn` gets its own where the commands use it beside a wrapper.
    std::vector<std::string> programs = {wrapper ? "sh mvnw" : "mvn"};
    if (wrapper && place.commands.find("mvn ") != std::string_view::npos) programs.emplace_back("mvn");
    out.setup = "{ " + programs[0] + " -B -q validate || true; }";
    for (const std::string& program : programs) {
      out.build += (out.build.empty() ? "" : "\n") + program + " -B " + goal +
                   " -Dmaven.test.failure.ignore=true || true\n" + program + " -B -q clean || true";
    }
    // A `target` that the setup leaves is kept out of commits, also where .gitignore does not name it.
    out.build += R"sh(
find . -name pom.xml ! -path '*/src/*' -exec sh -c 'mkdir -p "${1%/*}/target"' sh {} ';')sh";
    return out;
  }
  const std::string file =
      first_present(files, {"build.gradle.kts", "build.gradle", "settings.gradle.kts", "settings.gradle"});
  if (file.empty()) return std::nullopt;
  const bool wrapper = files.has("gradlew") && place.commands.find("gradle ") == std::string_view::npos;
  const std::string gradle =
      std::string(wrapper ? "bash gradlew" : "gradle") + " --no-daemon --console=plain";
  const char* goal = asks_for_goal(place.commands, "gradle", {" build", " check"}) ? " build" : " test";
  Installer out{"Java", file, false, wrapper ? "java" : "gradle", "maven", "the packages of Gradle"};
  out.setup = gradle + " -q help > /dev/null";
  out.build = gradle + " --continue" + goal + " || true\n" + gradle + " -q clean || true";
  return out;
}

}  // namespace

std::string or_pass_over(const std::string& command, const std::string& what) {
  std::string name = what;
  std::erase(name, '\'');
  return "{ " + command + " || echo '[ez] could not be installed: " + name +
         "; `ez env rebuild` tries again'; }";
}

std::vector<Installer> installers_of(const InstallPlace& place) {
  std::vector<Installer> out;
  for (const auto find :
       {javascript_installer, python_installer, rust_installer, go_installer, java_installer}) {
    if (MaybeInstaller found = find(place)) out.push_back(std::move(*found));
  }
  return out;
}

}  // namespace ez::environments
