// Python, tested with pytest, unittest or Django's runner.
#include <algorithm>
#include "base/re2_text.h"
#include "languages/python/packages.h"
#include "languages/python/parts.h"
#include "languages/text.h"

namespace ez::languages::python {
namespace {

constexpr std::size_t kMaxReadDjangoTests = 30;

// Whether `unittest discover`, begun in `top`, runs this file's tests. What it does not find, it passes.
bool discovered(const FileTree& folder, const std::string& file, const std::filesystem::path& top) {
  for (std::filesystem::path at = std::filesystem::path(file).parent_path(); at != top;
       at = at.parent_path()) {
    if (at.empty() || !folder.has(at.string() + "/__init__.py")) return false;
  }
  return ("\n" + folder.text(file)).find("\ndef test") == std::string::npos;
}

// How unittest finds all the tests; empty: it does not.
std::string unittest_command(const FileTree& folder, const std::vector<std::string>& tests) {
  if (tests.empty()) return {};
  for (const std::string top : {"", "tests", "test", "src"}) {
    if (std::ranges::all_of(tests, [&](const std::string& file) { return discovered(folder, file, top); }))
      return "-m unittest discover" + (top.empty() ? "" : " -s " + top);
  }
  return {};
}

// Django's runner, which sets up the settings and the database; empty: it would not run the tests.
std::string django_command(const FileTree& folder, const PythonPackages& packages) {
  std::vector<std::string> scripts = folder.files("manage.py", "manage.py");
  std::erase_if(scripts, [&](const std::string& path) {
    const std::string top = path.substr(0, path.find('/') + 1);
    if (path != top + "manage.py" || !is_django_script(folder, path)) return true;
    return !top.empty() &&
           (folder.has("manage.py") || !is_plain_path(top) || is_side_folder(top) ||
            folder.in(top).has_any("requirements.txt pyproject.toml") || folder.has_any("tests/ test/"));
  });
  if (scripts.size() != 1 || packages.pytest_loads_django) return "";
  const std::string top = scripts[0].substr(0, scripts[0].find('/') + 1);
  const auto any_says = [&](const char* name, const char* pattern) {
    std::vector<std::string> files = folder.in(top).files(name, ".py");
    files.resize(std::min(files.size(), kMaxReadDjangoTests));
    return std::ranges::any_of(files, [&](const auto& file) { return folder.says(top + file, pattern); });
  };
  if (any_says("conftest", "(?i)django") || !any_says("test", R"(^[ \t]+(async )?def test)") ||
      (packages.names_pytest && any_says("test", "^(async )?def test_")))
    return "";
  if (!top.empty()) return scripts[0] + " test " + top + " -t " + top;
  const bool is_hidden =
      !folder.in("tests/").files("test", ".py").empty() && !folder.has("tests/__init__.py");
  return is_hidden ? "manage.py test . tests/" : "manage.py test";
}

// The lines that install what the tests import, if anything.
void with_pip(const FileTree& folder, Project& out, bool pytest, const PythonPackages& packages) {
  std::string declared = folder.has("requirements.txt") ? " -r requirements.txt" : "";
  for (const std::string& list : packages.pip_lists()) declared += list;
  declared += packages.pip_project();
  if (declared.empty() && !pytest) return;
  out.test = {"python3 -m venv .venv", ". .venv/bin/activate"};
  if (!packages.groups.empty()) out.test.emplace_back("pip install --quiet 'pip>=25.1'");  // for --group
  out.test.push_back(std::string("pip install --quiet") + (pytest ? " pytest" : "") + declared);
  if (declared.empty()) out.setup = out.test;  // a worker installs what is declared
}

// Its pattern is test*.py.
std::vector<std::string> other_unittest_files(const FileTree& folder) {
  if (folder.has_any("test.py tests.py") || !folder.files("manage.py", "manage.py").empty() ||
      !folder.files("", "_test.py").empty() || python_packages(folder).names_pytest)
    return {};
  std::vector<std::string> files = folder.files("test", ".py");
  files.resize(std::min(files.size(), kMaxReadDjangoTests));
  std::erase_if(files, [&](const std::string& file) {
    return !discovered(folder, file, "") || !folder.says(file, R"(\(unittest\.TestCase\))") ||
           !folder.says(file, R"(^[ \t]+def test)");
  });
  return files;
}

std::optional<Project> detect_python(const FileTree& folder) {
  const std::string known_by =
      folder.first("pyproject.toml setup.py setup.cfg requirements.txt tox.ini manage.py");
  std::vector<std::string> tests = folder.files("test_", ".py");
  if (tests.empty() && !known_by.empty()) tests = other_unittest_files(folder);
  if (known_by.empty() && tests.empty()) return std::nullopt;
  const PythonPackages packages = python_packages(folder);
  Project out;
  out.language = "Python";
  out.known_by = known_by.empty() ? "test_*.py" : known_by;
  out.programs = {"python3"};
  out.evidence = packages.is_package ? Evidence::kSources : Evidence::kTools;
  const std::string single = tests.empty() ? folder.first("test.py tests.py") : "";
  const std::string django = django_command(folder, packages);
  const bool has_app_tests = packages.pytest_loads_django && !folder.files("tests.py").empty();
  if (tests.empty() && folder.files("", "_test.py").empty() && single.empty() && django.empty() &&
      !has_app_tests)
    return out;
  out.tests_at_top = std::ranges::any_of(tests, [](const std::string& file) {
    return !contains(file, "/") || file.starts_with("tests/") || file.starts_with("test/");
  });
  // Without a manifest, or further down beside mere settings, they may test the scripts of another project.
  const bool are_its_own = !known_by.empty() && (packages.is_package || packages.names_pytest ||
                                                 out.tests_at_top || folder.has("requirements.txt"));
  out.evidence = are_its_own || !django.empty() ? Evidence::kTests : Evidence::kSources;
  const std::string unittest = !django.empty()                  ? django
                               : single.empty()                 ? unittest_command(folder, tests)
                               : discovered(folder, single, "") ? "-m unittest discover"
                                                                : "";
  const bool pytest = django.empty() && (unittest.empty() || packages.names_pytest);
  out.passes_empty = !pytest;
  const std::string runner = pytest ? "pytest" + (single.empty() ? "" : " " + single) : "python " + unittest;
  out.registry = "pypi";
  out.manager = folder.has("uv.lock") ? "uv" : folder.has("poetry.lock") ? "poetry" : "pip";
  if (out.manager == "pip") {
    with_pip(folder, out, pytest, packages);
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

// With hashed names of static files, Django renders no page before they are collected.
std::optional<Project> detect_prepared_python(const FileTree& folder) {
  std::optional<Project> out = detect_python(folder);
  const std::size_t at = out ? out->verify.find(" manage.py test") : std::string::npos;
  if (!out || at == std::string::npos) return out;
  const std::string settings = django_settings(folder);
  if (has_match(settings, R"(^[^#\n]*ManifestStaticFilesStorage)") &&
      has_match(settings, "^STATIC_ROOT *=.*BASE_DIR"))
    out->verify.insert(0, out->verify.substr(0, at) + " manage.py collectstatic --no-input && ");
  return out;
}

std::vector<Project> plainer_python_checks(const FileTree& folder, const Project& usual) {
  Project plain = usual;
  plain.verify = "python3 -m pytest -o addopts=";  // these often need plugins, or demand coverage
  if (usual.manager != "pip") {
    with_pip(folder, plain, true, python_packages(folder));
    plain.setup = plain.test;
  }
  return {plain};
}

// Of setup.cfg: all but the sections that describe the package and what it depends on.
std::string tool_sections(std::string_view text) {
  static const RE2 kSection(R"(^\s*\[+\s*([^\]]*?)\s*\]+\s*(?:#.*)?$)");
  static const RE2 kDecides(R"(^\s*entry.points\b)");
  std::string out;
  bool decides = true;
  for (const std::string_view line : lines_of(text)) {
    if (std::string name; RE2::PartialMatch(re2_text(line), kSection, &name))
      decides = !is_listed("metadata options options.extras_require", name);
    if (!line.empty() && (decides || RE2::PartialMatch(re2_text(line), kDecides)))
      out.append(line).push_back('\n');
  }
  return out;
}

bool keeps_python_settings(const ManifestChange& change) {
  if (change.name == "setup.cfg") return tool_sections(change.before) == tool_sections(change.after);
  return change.name != "pyproject.toml" ||
         changes_only(change,
                      R"(^(project\.|dependency-groups\.|tool\.(poetry\.|uv|setuptools))|dependenc[^.]*\..)",
                      R"(\.entry.points\.|^tool\.poetry\.(plugins|source|scripts|build)\.)");
}

// `python3 -m NAME` looks into the current folder first.
std::vector<std::string> modules_in_place_of(std::string_view word) {
  if (!is_listed("pytest unittest doctest nose2 tox nox coverage mypy ruff flake8 pylint black", word))
    return {};
  return {"/" + std::string(word) + ".py", "/" + std::string(word) + "/__*__.py"};
}

// The summaries of pytest and unittest, which name only failures.
class SummaryLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;

 private:
  TestCollector& summary_ = output_.unless_hooked["python"];
};

void SummaryLines::read(std::string_view line) {
  static const RE2 kPytest(R"((?:FAILED|ERROR) (\S+\.py)::(.+?)(?: - (.*))?)");
  static const RE2 kUnittest(R"((?:FAIL|ERROR): (\w+) \(([\w.]+)\))");
  static const RE2 kCount(R"(Ran (\d+) tests? in [\d.]+s)");
  std::string suite, name, message;
  if (line.starts_with("Ran ") && RE2::FullMatch(re2_text(line), kCount, &name)) {
    summary_.reported = true;
    summary_.results.partial = summary_.results.partial || name != "0";
  }
  if (!line.starts_with("FAIL") && !line.starts_with("ERROR")) return;
  if (RE2::FullMatch(re2_text(line), kUnittest, &name, &suite)) {
    if (suite.ends_with("." + name)) suite.resize(suite.size() - name.size() - 1);
  } else if (!RE2::FullMatch(re2_text(line), kPytest, &suite, &name, &message)) {
    return;
  }
  summary_.results.partial = true;
  if (suite.starts_with("unittest.loader.")) {
    summary_.results.broken = true;
  } else {
    summary_.add(suite, name, TestOutcome::kFailed, message,
                 line.starts_with("ERROR") ? FailureKind::kError : FailureKind::kUntold);
  }
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = "pyproject.toml setup.py";
  out.detect = detect_prepared_python;
  out.plainer_checks = plainer_python_checks;

  out.generated_files =
      "__pycache__/ *.pyc .pytest_cache/ .mypy_cache/ .ruff_cache/ .tox/ .venv/ /venv/ *.egg-info/ "
      "*.dist-info/";
  out.test_settings =
      "conftest.py pytest.ini .pytest.ini pytest.toml .pytest.toml tox.ini noxfile.py .coveragerc "
      "sitecustomize.py usercustomize.py";
  out.entering_linters = {{"flake8 pflake8 pycodestyle pyflakes bandit vulture", ".venv"}};
  out.linter_settings = "ruff.toml .ruff.toml .flake8 .pylintrc mypy.ini .mypy.ini pyrightconfig.json";
  out.protected_manifests = "pyproject.toml setup.cfg requirements*.txt Pipfile";
  out.protected_locks = "uv.lock poetry.lock Pipfile.lock";
  out.redirects_package = R"(\s*@\s*file:|\s*=\s*\{\s*path\b)";
  out.keeps_settings = keeps_python_settings;
  out.stand_ins = modules_in_place_of;
  out.command_files = "setup.cfg";
  out.read_in_checks = {{"pipenv", ".env"}};
  out.read_in_git_hooks = {{"tox nox", "tox.ini noxfile.py"},
                           {"pip pip3 uv poetry", "pyproject.toml setup.py"}};

  out.measured_files = "*.py";
  out.hook = {
      .variable = "PYTHONPATH",
      .separator = ':',
      .value = "/ez/hooks",
      .wanted_by = R"(python|pytest|py\.test|unittest|\b(?:coverage|tox|nox|hatch|poetry|pdm|uv)\b|\.py\b)",
      .prevented_by = "PYTHONPATH"};
  out.shared_state =
      R"((?:^|[^.\w])(?:setattr|exec|globals|vars)\(|__(?:import|dict|enter|setattr)__|\.start\(\))"
      R"(|\bos\.chdir\(|^[\w.]+\.\w+\(.*\)$)"
      R"(|\bsys\.modules|pytest_plugins|load_tests|scope=.(?:session|package)|^[\w.]+\.\w+ = )";
  out.result_lines = {make_lines<SummaryLines>};
  out.runs_no_tests = R"(-eq 5\b|= 5\b|--testmon)";
  out.test_commands = R"(pytest|-m unittest|manage\.py test)";
  out.lacks_tests = "no tests ran|Start directory is not importable";
  out.lacks_name =
      R"(\b(?:Import|ModuleNotFound)Error\b|unexpected keyword argument|positional arguments? but)"
      R"(|(?:module '[\w.]+'|type object '\w+'|'[A-Z]\w*' object) has no attribute)";
  out.load_failure = "collection failure";
  // Sets, and the differences of dictionaries.
  out.unordered_text = R"(\{[^{}:]*\}|(?:Differing items:|[Ii]tems in the \w+ set).*)";
  out.found_no_tests = "^(Ran|Found) 0 test";
  out.build_failures = R"(\b(?:Indentation|Tab|Import|ModuleNotFound)Error\b)";
  add_installer(out);
  add_installed(out);
  add_registries(out);
  add_dependencies(out);
  add_products(out);
  add_toolchain(out);
  return {out};
}

}  // namespace ez::languages::python
