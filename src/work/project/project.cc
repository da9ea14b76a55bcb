#include "project/project.h"

#include <algorithm>
#include <filesystem>
#include <initializer_list>

#include "base/json.h"
#include "base/tree_file.h"
#include "environments/guess.h"
#include "environments/python_packages.h"
#include "orchestration/file/environment.h"

namespace ez::planning {
namespace {

namespace fs = std::filesystem;
constexpr std::size_t kMaxRead = 1024 * 1024;
constexpr int kMaxLooked = 5'000;     // files, for tests in them
constexpr std::size_t kMaxParts = 8;  // projects in folders of one that has no manifest of its own

class Look {
 public:
  explicit Look(const std::string& top, const std::string& part = "")
      : top_(fs::absolute(top.empty() ? "." : top)), folder_(part.empty() ? top_ : part) {}

  Project look(bool is_top) {
    Project found = by_language();
    if (is_top && (found.test.empty() || found.known_by.find('*') != std::string::npos ||
                   (found.known_by == ".csproj" && !has_at_top(".csproj") && !has_at_top(".sln")))) {
      if (Project parts = of_parts(); !parts.test.empty()) found = std::move(parts);
    }
    // A Makefile with such a target says how this project wants to be tested, whatever it is written in.
    for (const char* target : {"test", "check"}) {
      if (!has_target(target) || (!found.test.empty() && needs_network(target))) continue;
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
    if (const std::string file = first({"justfile", "Justfile", ".justfile"});
        found.check().empty() && !file.empty()) {
      const std::string recipes = "\n" + text(file);
      const auto has_recipe = [&](const char* head) { return recipes.find(head) != std::string::npos; };
      if (has_recipe("\ntest:") || has_recipe("\n@test:") || has_recipe("\ntest *")) {
        found.test = {found.test_name = found.verify = "just test"};
        found.programs = {"just"};
        found.passes_empty = true;
        if (found.language.empty()) found.known_by = file;
      }
    }
    if (describes_environment()) found.setup.clear();  // a workflow's own would take its place
    return found;
  }

  std::vector<Project> plainer() {
    const Project own = by_language();
    if (own.test.empty() || own.only_builds || own.language == "shell") return {};
    std::vector<Project> all{own};
    if (own.known_by == "package.json") {
      for (const std::string& command : node_test_commands(own.manager))
        all.emplace_back(own).verify = command;
    } else if (own.language == "Python") {
      Project& plain = all.emplace_back(own);
      plain.verify = "python3 -m pytest -o addopts=";  // these often need plugins, or demand coverage
      if (own.manager != "pip") {
        with_pip(plain, true, python_lists());
        plain.setup = plain.test;
      }
    }
    if (describes_environment()) {
      for (Project& one : all) one.setup.clear();
    }
    return all;
  }

 private:
  [[nodiscard]] bool has(const std::string& name) const {
    std::error_code failed;
    return fs::exists(folder_ + "/" + name, failed) && resolve_in_tree(top_, folder_ + "/" + name).ok();
  }
  [[nodiscard]] std::string first(std::initializer_list<const char*> names) const {
    for (const char* name : names) {
      if (has(name)) return name;
    }
    return {};
  }
  [[nodiscard]] std::string text(const std::string& name) const {
    return read_in_tree(top_, folder_ + "/" + name, kMaxRead);
  }
  [[nodiscard]] bool says(const std::string& name, std::string_view word) const {
    return has(name) && text(name).find(word) != std::string::npos;
  }
  [[nodiscard]] bool describes_environment() const {
    const std::string file(orchestration::kEnvironmentFile);
    if (!has(file)) return false;
    const auto written = orchestration::parse_environment_file(text(file));
    return !written.ok() || !written->only_product;
  }
  [[nodiscard]] bool has_target(const std::string& target) const {
    const std::string file = first({"GNUmakefile", "makefile", "Makefile"});
    if (file.empty()) return false;
    const std::string all = "\n" + text(file);
    const std::size_t at = all.find("\n" + target + ":");
    return at != std::string::npos && all.compare(at + target.size() + 2, 1, "=") != 0;
  }
  // Whether the recipe of that target installs packages or starts containers, which a check cannot.
  [[nodiscard]] bool needs_network(const std::string& target) const {
    const std::string all = "\n" + text(first({"GNUmakefile", "makefile", "Makefile"}));
    const std::size_t begin = all.find("\n" + target + ":");
    std::size_t end = all.find('\n', begin + 1);
    while (end != std::string::npos && all.compare(end, 2, "\n\t") == 0) end = all.find('\n', end + 1);
    const std::string recipe = all.substr(begin, end - begin);
    const auto words = {" install", "npm ci", "uv sync", "go get", "\ttox", " tox", "\tnox", "docker"};
    return std::ranges::any_of(words,
                               [&](const char* word) { return recipe.find(word) != std::string::npos; });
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

  [[nodiscard]] bool has_at_top(std::string_view end) const {
    return std::ranges::any_of(files("", end), [](const fs::path& file) { return !file.has_parent_path(); });
  }

  // The folders with a manifest in `below`, which is empty or ends with a slash.
  void find_parts(const std::string& below, int depth, std::vector<std::string>& out) const {
    std::error_code failed;
    for (fs::directory_iterator at(folder_ + "/" + below, failed), last; !failed && at != last;
         at.increment(failed)) {
      const std::string name = below + at->path().filename().string();
      std::error_code inner;
      if (!environments::is_project_folder(name + "/") || !at->is_directory(inner)) continue;
      const std::string manifest =
          Look(top_, folder_ + "/" + name)
              .first({"package.json", "Cargo.toml", "go.mod", "pyproject.toml", "setup.py",
                      "requirements.txt", "pom.xml", "build.gradle", "build.gradle.kts"});
      if (!manifest.empty())
        out.push_back(name);
      else if (depth > 1)
        find_parts(name + "/", depth - 1, out);
    }
  }

  // The tests of the projects in its folders, such as backend/ and apps/web/.
  [[nodiscard]] Project of_parts() const {
    // Beside Python tests of the top itself, a project further down is a tool.
    const bool has_own_tests = std::ranges::any_of(files("test_", ".py"), [](const fs::path& file) {
      return !file.has_parent_path() || *file.begin() == "tests" || *file.begin() == "test";
    });
    std::vector<std::string> names;
    find_parts("", has_own_tests ? 1 : environments::kGuessDepth, names);
    std::ranges::sort(names);
    Project out;
    for (const std::string& name : names) {
      if (out.test.size() == kMaxParts) break;
      const Project part = Look(top_, folder_ + "/" + name).look(false);
      if (part.check().empty() || !part.setup.empty()) continue;
      out.test.push_back("(cd './" + name + "' && " + part.verify + ")");
      out.verify += (out.verify.empty() ? "" : " && ") + out.test.back();
      out.known_by += (out.known_by.empty() ? "" : ", ") + name + "/" + part.known_by;
      if (out.language.empty())
        out.language = part.language;
      else if (out.language != part.language)
        out.language = "several languages";
      for (const std::string& program : part.programs) {
        if (std::ranges::count(out.programs, program) == 0) out.programs.push_back(program);
      }
    }
    out.test_name = "the tests of each folder";
    return out;
  }

  Project by_language() {
    if (!has("package.json")) return by_other_language();
    // Without tests of its own, it may hold only the tools of a project in another language.
    Project script = node();
    if (!script.test.empty()) return script;
    Project other = by_other_language();
    return other.test.empty() || other.language == "shell" ? script : other;
  }

  Project by_other_language() {
    if (has("deno.json") || has("deno.jsonc"))
      return simple("JavaScript", "deno.json", "deno", {"deno test"}, true);
    if (has("Cargo.toml")) return rust();
    if (has("go.mod")) return go();
    const std::string python =
        first({"pyproject.toml", "setup.py", "setup.cfg", "requirements.txt", "tox.ini"});
    const std::string gradle =
        first({"build.gradle.kts", "build.gradle", "settings.gradle.kts", "settings.gradle"});
    if (!python.empty() || (!has("pom.xml") && gradle.empty() && any_file("test_", ".py")))
      return of_python(python);
    if (has("pom.xml")) return java("pom.xml", "mvn", " -q test");
    if (!gradle.empty()) return java(gradle, "gradle", " test");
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
      return shell;  // without `verify`: the syntax of scripts says nothing about a change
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

  [[nodiscard]] Project java(const std::string& known_by, const char* program, const char* goal) const {
    const std::string wrapper = program + std::string("w");
    const std::string start = has(wrapper) ? "./" + wrapper : program;
    Project out = simple("Java", known_by, program, {start + goal}, true);
    out.verify = start + (known_by == "pom.xml" ? " -B --offline" : " --offline --no-daemon") + goal;
    return out;
  }

  [[nodiscard]] Project rust() const {
    const bool locked = has("Cargo.lock");
    Project out = simple("Rust", "Cargo.toml", "cargo", {"cargo test"},
                         locked ? says("Cargo.lock", "source = ") : says("Cargo.toml", "dependencies"));
    if (!locked && out.network) out.verify = "cargo test --offline";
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
    out.test_name = out.verify = out.manager == "bun" ? "bun run test" : out.manager + " test";
    out.test.push_back(out.test_name);
    out.passes_empty = true;
    return out;
  }

  [[nodiscard]] std::vector<std::string> node_test_commands(const std::string& manager) const {
    const auto file = parse_json(text("package.json"));
    const auto lists = [&](const char* list, const std::string& name) {
      const Value* names = file.ok() ? file->find(list) : nullptr;
      return names != nullptr && names->is_map() && names->find(name) != nullptr;
    };
    std::vector<std::string> commands;
    for (const char* script : {"tests-only", "test-only", "test:only", "test:unit", "test-unit", "unit"}) {
      if (commands.empty() && lists("scripts", script)) commands.push_back(manager + " run " + script);
    }
    if (commands.empty() && (lists("scripts", "pretest") || lists("scripts", "posttest")))
      commands.emplace_back("npm test --ignore-scripts");
    for (const std::string runner : {"vitest run", "jest", "mocha", "ava"}) {
      if (lists("devDependencies", runner.substr(0, runner.find(' '))))
        commands.push_back("npx --no-install " + runner);
    }
    return commands;
  }

  [[nodiscard]] environments::PythonPackages python_lists() const {
    return environments::python_packages(
        {[this](const std::string& name) { return has(name); },
         [this](const std::string& name) { return has(name) ? text(name) : ""; }});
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
    const std::string single = any_file("test_", ".py") ? "" : first({"test.py", "tests.py"});
    if (!any_file("test_", ".py") && !any_file("", "_test.py") && single.empty()) return out;
    const std::string unittest = single.empty()           ? unittest_command()
                                 : discovered(single, "") ? "-m unittest discover"
                                                          : "";
    const environments::PythonPackages packages = python_lists();
    const bool pytest = unittest.empty() || packages.names_pytest;
    out.passes_empty = !pytest;
    const std::string runner =
        pytest ? "pytest" + (single.empty() ? "" : " " + single) : "python " + unittest;
    out.registry = "pypi";
    out.manager = has("uv.lock") ? "uv" : has("poetry.lock") ? "poetry" : "pip";
    if (out.manager == "pip") {
      with_pip(out, pytest, packages);
      out.test_name = out.verify = pytest ? "python3 -m " + runner : "python3 " + unittest;
    } else if (out.manager == "uv") {
      out.test_name = "uv run" + packages.uv_options() + " " + runner;
      out.verify = "uv run --no-sync " + runner;  // it would build the project again, from the network
    } else {
      out.test = {"poetry install --quiet" + packages.poetry_options()};
      out.test_name = out.verify = "poetry run " + runner;
    }
    if (out.manager != "pip") out.programs = {out.manager};
    out.network = out.manager != "pip" || !out.test.empty();
    out.test.push_back(out.test_name);
    return out;
  }

  // The lines that install what the tests import, if anything.
  void with_pip(Project& out, bool pytest, const environments::PythonPackages& packages) const {
    std::string declared = has("requirements.txt") ? " -r requirements.txt" : "";
    for (const std::string& list : packages.pip_lists()) declared += list;
    declared += packages.pip_project();
    if (declared.empty() && !pytest) return;
    out.test = {"python3 -m venv .venv", ". .venv/bin/activate"};
    if (!packages.groups.empty()) out.test.emplace_back("pip install --quiet 'pip>=25.1'");  // for --group
    out.test.push_back(std::string("pip install --quiet") + (pytest ? " pytest" : "") + declared);
    if (declared.empty()) out.setup = out.test;  // a worker installs what is declared
  }

  const std::string top_;
  const std::string folder_;
};

}  // namespace

Project look_at_project(const std::string& folder) { return Look(folder).look(true); }

std::vector<Project> plainer_checks(const std::string& folder) { return Look(folder).plainer(); }

}  // namespace ez::planning
