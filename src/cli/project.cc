#include "cli/project.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <initializer_list>

#include "base/json.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;
constexpr std::size_t kMaxRead = 1024 * 1024;
constexpr int kMaxLooked = 5'000;  // files, for tests in them
constexpr const char* kRequirementFiles[] = {
    "requirements.txt",       "requirements-dev.txt",  "requirements-test.txt", "requirements_dev.txt",
    "requirements_test.txt",  "dev-requirements.txt",  "test-requirements.txt", "requirements/test.txt",
    "requirements/tests.txt", "tests/requirements.txt"};

class Look {
 public:
  explicit Look(std::string folder) : folder_(std::move(folder)) {}

  Project look() {
    Project found = by_language();
    // A Makefile with such a target says how this project wants to be tested, whatever it is written in.
    for (const char* target : {"test", "check"}) {
      if (!has_target(target)) continue;
      const std::string command = std::string("make ") + target;
      if (!found.test.empty()) found.test.pop_back();  // what installs packages stays
      if (found.manager == "cmake") found.test.clear();
      found.test.push_back(command);
      found.test_name = found.verify = command;
      found.passes_empty = true;
      found.only_builds = false;
      found.programs.insert(found.programs.begin(), "make");
      if (found.language.empty()) found.known_by = "Makefile";
      break;
    }
    return found;
  }

 private:
  [[nodiscard]] bool has(const std::string& name) const {
    std::error_code failed;
    return fs::exists(folder_ + "/" + name, failed);
  }
  [[nodiscard]] std::string first(std::initializer_list<const char*> names) const {
    for (const char* name : names) {
      if (has(name)) return name;
    }
    return {};
  }
  [[nodiscard]] std::string text(const std::string& name) const {
    std::ifstream in(folder_ + "/" + name, std::ios::binary);
    std::string out(kMaxRead, '\0');
    in.read(out.data(), static_cast<std::streamsize>(out.size()));
    out.resize(static_cast<std::size_t>(in.gcount()));
    return out;
  }
  [[nodiscard]] bool says(const std::string& name, std::string_view word) const {
    return has(name) && text(name).find(word) != std::string::npos;
  }
  [[nodiscard]] bool has_target(const std::string& target) const {
    const std::string file = first({"GNUmakefile", "makefile", "Makefile"});
    if (file.empty()) return false;
    const std::string all = "\n" + text(file);
    const std::size_t at = all.find("\n" + target + ":");
    return at != std::string::npos && all.compare(at + target.size() + 2, 1, "=") != 0;
  }
  [[nodiscard]] bool any_file(std::string_view begin, std::string_view end) const {
    return !files(begin, end).empty();
  }
  // The files with such an ending, or beginning, not deep below.
  [[nodiscard]] std::vector<fs::path> files(std::string_view begin, std::string_view end) const {
    std::vector<fs::path> found;
    std::error_code failed;
    int looked = 0;
    fs::recursive_directory_iterator at(folder_, fs::directory_options::skip_permission_denied, failed), last;
    for (; !failed && at != last && looked < kMaxLooked; at.increment(failed), ++looked) {
      const std::string name = at->path().filename().string();
      std::error_code inner;
      if (at->is_directory(inner)) {
        if (name.starts_with('.') || name == "node_modules" || name == "target" || at.depth() > 3)
          at.disable_recursion_pending();
      } else if (name.starts_with(begin) && name.ends_with(end)) {
        found.push_back(at->path().lexically_relative(folder_));
      }
    }
    return found;
  }

  Project by_language() {
    if (has("package.json")) return node();
    if (has("deno.json") || has("deno.jsonc"))
      return simple("JavaScript", "deno.json", "deno", {"deno test"}, true);
    if (has("Cargo.toml")) return rust();
    if (has("go.mod")) return go();
    const std::string python =
        first({"pyproject.toml", "setup.py", "setup.cfg", "requirements.txt", "tox.ini"});
    if (!python.empty() || any_file("test_", ".py")) return of_python(python);
    if (has("pom.xml"))
      return simple("Java", "pom.xml", "mvn", {has("mvnw") ? "./mvnw -q test" : "mvn -q test"}, true);
    if (const std::string gradle = first({"build.gradle.kts", "build.gradle"}); !gradle.empty())
      return simple("Java", gradle, "gradle", {has("gradlew") ? "./gradlew test" : "gradle test"}, true);
    if (has("Gemfile")) {
      return installed_from(
          "rubygems", simple("Ruby", "Gemfile", "bundle",
                             {"bundle config set --global path \"$HOME/gems\"", "bundle install --quiet",
                              has("spec") ? "bundle exec rspec" : "bundle exec rake test"},
                             true));
    }
    if (has("composer.json")) {
      return installed_from("packagist, github",
                            simple("PHP", "composer.json", "composer",
                                   {"composer install --quiet", "vendor/bin/phpunit"}, true));
    }
    if (has("mix.exs"))
      return installed_from("hex", simple("Elixir", "mix.exs", "mix", {"mix deps.get", "mix test"}, true));
    if (has("Package.swift")) return simple("Swift", "Package.swift", "swift", {"swift test"}, true);
    if (has("build.zig")) return simple("Zig", "build.zig", "zig", {"zig build test"}, false);
    if (any_file("", ".csproj") || any_file("", ".sln"))
      return simple("C#", ".csproj", "dotnet", {"dotnet test"}, true);
    if (has("CMakeLists.txt")) return cmake();
    if (any_file("", ".sh")) {
      Project shell;
      shell.language = "shell";
      shell.known_by = "*.sh";
      shell.programs = {"bash"};
      shell.test = {"git ls-files -z '*.sh' | xargs -0 -r -n 1 bash -n"};
      shell.test_name = "bash -n";
      shell.verify = shell.test[0];
      return shell;
    }
    return {};
  }

  static Project simple(const char* language, const std::string& known_by, const char* program,
                        std::vector<std::string> test, bool network) {
    Project out;
    out.language = language;
    out.known_by = known_by;
    out.manager = program;
    out.programs = {test.back().starts_with("./") ? "java" : program};
    out.test_name = out.verify = test.back();
    out.test = std::move(test);
    out.network = network;
    return out;
  }

  // All lines of the tests but the last install packages from that registry.
  static Project installed_from(const char* registry, Project project) {
    project.registry = registry;
    project.setup.assign(project.test.begin(), project.test.end() - 1);
    project.passes_empty = true;
    return project;
  }

  [[nodiscard]] Project rust() const {
    const bool locked = has("Cargo.lock");
    Project out = simple("Rust", "Cargo.toml", "cargo", {"cargo test"},
                         locked ? says("Cargo.lock", "source = ") : says("Cargo.toml", "dependencies"));
    if (locked || !out.network) return out;
    out.registry = "crates";
    out.setup = {"cargo fetch"};
    out.verify = "cargo test --offline";
    return out;
  }

  [[nodiscard]] Project go() const {
    Project out = simple("Go", "go.mod", "go", {"go test ./..."}, has("go.sum") && !has("vendor"));
    out.only_builds = !any_file("", "_test.go");
    return out;
  }

  static Project cmake() {
    Project out = simple("C or C++", "CMakeLists.txt", "cmake",
                         {"cmake -S . -B \"$HOME/build\"", "cmake --build \"$HOME/build\" -j 2",
                          "ctest --test-dir \"$HOME/build\" --output-on-failure --no-tests=error"},
                         false);
    out.verify = out.test[0] + " && " + out.test[1] + " && " + out.test[2];
    return out;
  }

  [[nodiscard]] Project node() const {
    Project out;
    out.language = has("tsconfig.json") ? "TypeScript" : "JavaScript";
    out.known_by = "package.json";
    out.manager = has("pnpm-lock.yaml")                 ? "pnpm"
                  : has("yarn.lock")                    ? "yarn"
                  : has("bun.lock") || has("bun.lockb") ? "bun"
                                                        : "npm";
    out.programs = {out.manager};
    if (out.manager != "bun") out.programs.emplace_back("node");
    const auto file = parse_json(text("package.json"));
    if (!file.ok() || !file->is_map()) return out;
    const Value* scripts = file->find("scripts");
    const std::string test(scripts == nullptr ? "" : scripts->string_or("test", ""));
    if (test.empty() || test.find("no test specified") != std::string::npos) return out;
    const auto any = [&](const char* name) {
      const Value* packages = file->find(name);
      return packages != nullptr && packages->is_map() && !packages->as_map().empty();
    };
    if (any("dependencies") || any("devDependencies")) {
      out.network = true;
      out.test.push_back(out.manager == "npm"
                             ? has("package-lock.json") ? "npm ci" : "npm install --no-package-lock"
                         : out.manager == "yarn" ? "yarn install --frozen-lockfile"
                                                 : out.manager + " install --frozen-lockfile");
    }
    if (out.manager == "bun" || (out.manager == "npm" && !has("package-lock.json"))) out.setup = out.test;
    out.registry = "npm";
    out.test_name = out.verify = out.manager == "bun" ? "bun run test" : out.manager + " test";
    out.test.push_back(out.test_name);
    out.passes_empty = true;
    return out;
  }

  // The name of a list in that table of pyproject.toml which holds what the tests need; empty: there is none.
  [[nodiscard]] std::string test_list(const std::string& table) const {
    const std::string all = "\n" + text("pyproject.toml");
    const std::size_t begin = all.find("\n[" + table + "]");
    if (begin == std::string::npos) return {};
    const std::string lists = all.substr(begin, all.find("\n[", begin + 1) - begin);
    for (const std::string name : {"test", "tests", "testing", "dev"}) {
      if (lists.find("\n" + name + " ") != std::string::npos ||
          lists.find("\n" + name + "=") != std::string::npos)
        return name;
    }
    return {};
  }

  // Whether `unittest discover`, begun in `top`, runs this file's tests. What it does not find, it passes.
  [[nodiscard]] bool discovered(const fs::path& file, const fs::path& top) const {
    for (fs::path at = file.parent_path(); at != top; at = at.parent_path()) {
      if (at.empty() || !has(at / "__init__.py")) return false;
    }
    return ("\n" + text(file)).find("\ndef test") == std::string::npos;
  }

  // How unittest finds all the tests; empty: it does not.
  [[nodiscard]] std::string unittest_command() const {
    const std::vector<fs::path> tests = files("test_", ".py");
    if (tests.empty()) return {};
    for (const std::string top : {"", "tests", "test", "src"}) {
      if (std::ranges::all_of(tests, [&](const fs::path& file) { return discovered(file, top); }))
        return "-m unittest discover" + (top.empty() ? "" : " -s " + top);
    }
    return {};
  }

  [[nodiscard]] Project of_python(const std::string& known_by) const {
    Project out;
    out.language = "Python";
    out.known_by = known_by.empty() ? "test_*.py" : known_by;
    out.programs = {"python3"};
    if (!any_file("test_", ".py") && !any_file("", "_test.py")) return out;
    const std::string unittest = unittest_command();
    bool pytest = unittest.empty() || has("conftest.py") || has("pytest.ini") || has("tests/conftest.py");
    for (const char* name : {"pyproject.toml", "setup.cfg", "tox.ini"})
      pytest = pytest || says(name, "pytest");
    for (const char* name : kRequirementFiles) pytest = pytest || says(name, "pytest");
    out.passes_empty = !pytest;
    const std::string runner = pytest ? "pytest" : "python " + unittest;
    const std::string extra = test_list("project.optional-dependencies");
    const std::string group = test_list("dependency-groups");
    out.registry = "pypi";
    out.manager = has("uv.lock") ? "uv" : has("poetry.lock") ? "poetry" : "pip";
    if (out.manager == "pip") {
      with_pip(out, pytest, extra, group);
      out.test_name = out.verify = pytest ? "python3 -m pytest" : "python3 " + unittest;
    } else if (out.manager == "uv") {
      const std::string more = (extra.empty() ? "" : " --extra " + extra) +
                               (group.empty() || group == "dev" ? "" : " --group " + group);
      if (!more.empty()) out.setup = {"uv sync --frozen" + more};
      out.test_name = "uv run" + more + " " + runner;
      out.verify = "uv run --no-sync " + runner;  // it would build the project again, from the network
    } else {
      out.test = {"poetry install --quiet" + (extra.empty() ? "" : " --extras " + extra)};
      if (!extra.empty()) out.setup = {"POETRY_VIRTUALENVS_IN_PROJECT=1 " + out.test[0]};
      out.test_name = out.verify = "poetry run " + runner;
    }
    if (out.manager != "pip") out.programs = {out.manager};
    out.network = out.manager != "pip" || !out.test.empty();
    out.test.push_back(out.test_name);
    return out;
  }

  // The lines that install what the tests import, if anything.
  void with_pip(Project& out, bool pytest, const std::string& extra, const std::string& group) const {
    std::string packages = pytest ? " pytest" : "";
    for (const char* name : kRequirementFiles) {
      if (has(name)) packages += std::string(" -r ") + name;
    }
    if (!group.empty()) packages += " --group " + group;
    // Editable, so that the tests import the work and no copy of it.
    if (has("setup.py") || says("pyproject.toml", "[build-system]") ||
        says("pyproject.toml", "\ndependencies") || !extra.empty())
      packages += extra.empty() ? " -e ." : " -e '.[" + extra + "]'";
    if (packages.empty()) return;
    out.test = {"python3 -m venv .venv", ". .venv/bin/activate"};
    if (!group.empty()) out.test.emplace_back("pip install --quiet --upgrade pip");  // --group is of 25.1
    out.test.push_back("pip install --quiet" + packages);
    out.setup = out.test;
  }

  const std::string folder_;
};

}  // namespace

Project look_at_project(const std::string& folder) { return Look(folder).look(); }

}  // namespace ez::cli
