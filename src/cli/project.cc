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

class Look {
 public:
  explicit Look(std::string folder) : folder_(std::move(folder)) {}

  Project look() {
    Project found = by_language();
    // A Makefile with such a target says how this project wants to be tested, whatever it is written in.
    for (const char* target : {"test", "check"}) {
      if (!has_target(target)) continue;
      const std::string command = std::string("make ") + target;
      found.test = {command};
      found.test_name = command;
      found.program = "make";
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
    if (has("Cargo.toml"))
      return simple("Rust", "Cargo.toml", "cargo", {"cargo test"}, says("Cargo.lock", "source = "));
    if (has("go.mod"))
      return simple("Go", "go.mod", "go", {"go test ./..."}, has("go.sum") && !has("vendor"));
    const std::string python =
        first({"pyproject.toml", "setup.py", "setup.cfg", "requirements.txt", "tox.ini"});
    if (!python.empty() || any_file("test_", ".py")) return of_python(python);
    if (has("pom.xml"))
      return simple("Java", "pom.xml", "mvn", {has("mvnw") ? "./mvnw -q test" : "mvn -q test"}, true);
    if (const std::string gradle = first({"build.gradle.kts", "build.gradle"}); !gradle.empty())
      return simple("Java", gradle, "gradle", {has("gradlew") ? "./gradlew test" : "gradle test"}, true);
    if (has("Gemfile")) {
      return simple("Ruby", "Gemfile", "bundle",
                    {"bundle config set --local path \"$HOME/gems\"", "bundle install --quiet",
                     has("spec") ? "bundle exec rspec" : "bundle exec rake test"},
                    true);
    }
    if (has("composer.json"))
      return simple("PHP", "composer.json", "composer", {"composer install --quiet", "vendor/bin/phpunit"},
                    true);
    if (has("mix.exs")) return simple("Elixir", "mix.exs", "mix", {"mix deps.get", "mix test"}, true);
    if (has("Package.swift")) return simple("Swift", "Package.swift", "swift", {"swift test"}, true);
    if (has("build.zig")) return simple("Zig", "build.zig", "zig", {"zig build test"}, false);
    if (any_file("", ".csproj") || any_file("", ".sln"))
      return simple("C#", ".csproj", "dotnet", {"dotnet test"}, true);
    if (has("CMakeLists.txt")) {
      return simple("C or C++", "CMakeLists.txt", "cmake",
                    {"cmake -S . -B \"$HOME/build\"", "cmake --build \"$HOME/build\" -j 2",
                     "ctest --test-dir \"$HOME/build\" --output-on-failure"},
                    false);
    }
    if (any_file("", ".sh")) {
      Project shell;
      shell.language = "shell";
      shell.known_by = "*.sh";
      shell.program = "bash";
      shell.test = {"git ls-files -z '*.sh' | xargs -0 -r -n 1 bash -n"};
      shell.test_name = "bash -n";
      return shell;
    }
    return {};
  }

  static Project simple(const char* language, const std::string& known_by, const char* program,
                        std::vector<std::string> test, bool network) {
    Project out;
    out.language = language;
    out.known_by = known_by;
    out.manager = out.program = program;
    out.test_name = test.back();
    out.test = std::move(test);
    out.network = network;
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
    out.program = out.manager;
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
    out.test_name = out.manager == "bun" ? "bun run test" : out.manager + " test";
    out.test.push_back(out.test_name);
    return out;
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
    out.program = "python3";
    if (!any_file("test_", ".py") && !any_file("", "_test.py")) return out;
    const std::string unittest = unittest_command();
    bool pytest = unittest.empty() || has("conftest.py") || has("pytest.ini") || has("tests/conftest.py");
    for (const char* name : {"pyproject.toml", "setup.cfg", "tox.ini", "requirements.txt",
                             "requirements-dev.txt", "requirements/test.txt"}) {
      pytest = pytest || says(name, "pytest");
    }
    if (has("uv.lock") || has("poetry.lock")) {
      out.manager = out.program = has("uv.lock") ? "uv" : "poetry";
      out.network = true;
      if (out.manager == "poetry") out.test.emplace_back("poetry install --quiet");
      out.test_name = out.manager + (pytest ? " run pytest" : " run python " + unittest);
      out.test.push_back(out.test_name);
      return out;
    }
    out.manager = "pip";
    out.test_name = pytest ? "python3 -m pytest" : "python3 " + unittest;
    std::string packages;
    if (pytest) packages += " pytest";
    if (has("requirements.txt")) packages += " -r requirements.txt";
    if (has("requirements-dev.txt")) packages += " -r requirements-dev.txt";
    if (has("setup.py") || says("pyproject.toml", "[build-system]")) packages += " .";
    if (!packages.empty()) {
      out.network = true;
      out.test = {"python3 -m venv \"$HOME/venv\"", ". \"$HOME/venv/bin/activate\"",
                  "pip install --quiet" + packages};
    }
    out.test.push_back(out.test_name);
    return out;
  }

  const std::string folder_;
};

}  // namespace

Project look_at_project(const std::string& folder) { return Look(folder).look(); }

}  // namespace ez::cli
