// The tools of Python.
#include "languages/commands.h"
#include "base/shell_word.h"
#include "languages/python/sessions.h"

namespace ez::languages::python {
namespace {

std::string python_program_folder(const FileTree& top, const std::string& folder) {
  const std::string home = folder_with(top, folder, "uv.lock poetry.lock requirements.txt").value_or("");
  const bool has_own_venv = !home.empty() && top.has(home + "requirements.txt") &&
                            top.has_any("uv.lock poetry.lock requirements.txt pyproject.toml setup.py");
  return has_own_venv ? std::string(kTopInSandbox) + "/" + home + ".venv/bin" : "";
}

std::string with_python_packages(const FileTree& top, const std::string& folder, const std::string& command) {
  const std::string program = command.substr(0, command.find(' '));
  const std::string home = folder_with(top, folder, "uv.lock poetry.lock requirements.txt").value_or("");
  const std::string line = (program.ends_with(".py") ? "python3 "
                            : program == "unittest"  ? "python3 -m "
                                                     : "") +
                           command;
  if (top.has(home + "uv.lock")) return "uv run --no-sync " + line;
  if (top.has(home + "poetry.lock")) return "poetry run " + line;
  const std::string programs = python_program_folder(top, folder);
  const std::string path = programs.empty() ? "" : "PATH=" + pasteable_word(programs) + ":$PATH ";
  if (program == "python") return path + "python3" + command.substr(program.size());
  return path + (program == "pytest" ? "python3 -m " : "") + line;
}

}  // namespace

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"python",
                   "*.py *.pyi *.pyx *.html *.toml *.cfg *.ini *requirements*.txt **/requirements/*.txt "
                   "uv.lock poetry.lock"};
  out.wrappers = {{R"((?:uv run|uvx|uv tool run|(?:poetry|pipenv|pipx|rye) run)(?: (?:--(?:with[\w-]*)"
                   "|(?:only-|no-)?group|extra|python|from|package|project|env-file|resolution)"
                   R"(|-p) \S+| -\S+)* )",
                   ""},
                  {R"(\S*(?:env|ENV\}?)/bin/)", ""},
                  {R"((?:python3?((?: -[WX] \S+| -[^m ]\S*)*?) -[A-Za-z]*m ?)?coverage run)"
                   R"((?: --(?:source|omit|include|rcfile|data-file|concurrency|context) \S+)"
                   R"(| --\S+| -[ap])* )",
                   R"(python\2 )"},
                  {R"(python3\.\d+ )", "python3 "}};
  out.launchers = R"(python3?(?: -[WX] \S+| -\S+)* )";
  out.tools = {
      {kPublish, "twine upload|(?:uv|poetry|hatch|flit|pdm) publish"},
      {kNeedsNetwork, "pip-audit|safety"},
      {kNeedsBrowser, R"(py\.?test.* --(?:driver|browser|headed|splinter-webdriver)(?:=\S+)?)"},
      {kUnknown, "alembic check"},
      {kHarmless, "(?:python3? )?-VV?$|site$"},
      {kMeasures, R"(py\.?test.* --(?:codspeed|benchmark-only))"},
      {kBuild, "sphinx-build|mkdocs build"},
      {kCompile, R"(setup\.py build\w*)"},
      {kLeftOut,
       "pip3?|pipx|uv|poetry|pipenv|pdm|conda|venv|virtualenv|ensurepip|build|twine|coverage|flit install"
       R"(|mkdocs|alembic|\S*manage\.py (?:migrate|runserver)|setup\.py (?:install|develop|[sb]dist\w*))"
       R"(|py\.?test.* --collect-only|(?:source|\.) \S*activate\S?)"},
      {kTest, R"(py\.?test|unittest|nose2|nosetests|trial|stestr run|behave|(?:\S*manage\.py)"
              R"(|django-admin|django) test|\S*runtests\.py)"
              R"(|(?:\S*/)?(?:run_tests|tests?|test_\w+|\w+_tests?)\.py)"},
      {kTypes, "mypy|pyright|basedpyright|pytype|(?:ty|pyrefly|pyre) check"},
      {kFormat, R"((?:ruff format|black|isort|djlint|autoflake|djhtml).* (?:--check\S*|-c))"
                "|(?:ruff format|yapf).* --diff|djade"},
      {kRewrite, "ruff format|black|isort|yapf|autopep8|autoflake|pyupgrade|djlint.* --reformat"},
      {kLint,
       "ruff|p?flake8|pylint|pyflakes|pycodestyle|pydocstyle|bandit|vulture|deptry|djlint"
       R"(|lint-imports|\S*manage\.py (?:check|makemigrations.* --check))"},
      {kGenerate, R"(\S*manage\.py collectstatic.* --no-?input|pybabel compile|grpc_tools\.protoc)"}};
  out.changes = {{R"( --(?:cov[\w-]*|no-cov[\w-]*|junit-?xml|html|dist|numprocesses|maxprocesses)"
                  R"(|maxfail|group|durations-path)(?:=\S*| [^- ]\S*)?)",
                  ""},
                 {R"(^(py\.?test.*) -n[ =]?\S+)", R"(\1)"},
                 {R"(^(py\.?test.*) (?:-x|--exitfirst)( |$))", R"(\1\2)"},
                 {" --(?:fix|failfast|install-types)( |$)", R"(\1)"},
                 {" --non-interactive", ""},
                 {R"(^py\.test)", "pytest"}};
  out.actions = {{"astral-sh/ruff-action chartboost/ruff-action",
                  "ruff ${{ inputs.args || 'check' }} ${{ inputs.src }}"},
                 {"psf/black", "black ${{ inputs.options || '--check --diff' }} ${{ inputs.src || '.' }}"},
                 {"isort/isort-action", "isort --check-only --diff ."},
                 {"py-actions/flake8", "flake8 ${{ inputs.args }} ${{ inputs.path }}"},
                 {"jakebailey/pyright-action", "pyright"},
                 {"pypa/gh-action-pypi-publish", "twine upload"}};
  out.needs = {
      {R"((?:^|-m |/|run .*?|^\w+=\S* )\b(?:tox|nox|hatch|uvx|uv tool run|pipx run)(?: |$))"
       R"(|\buv run(?: --(?:(?:only-|no-)?group|extra|package|project|directory|env-file) \S+| -\S+)*)"
       R"( (?:--with|--isolated|--python|-p )|^python3\.\d+ )",
       "needs an environment of its own"}};
  out.program_folder = python_program_folder;
  out.runners = session_runners();
  out.with_packages = with_python_packages;
  return out;
}

}  // namespace ez::languages::python
