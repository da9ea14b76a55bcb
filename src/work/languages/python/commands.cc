// The tools of Python.
#include "languages/commands.h"
#include "base/shell_word.h"
#include "languages/python/sessions.h"

namespace ez::languages::python {
namespace {

std::string with_python_packages(const FileTree& top, const std::string& folder, const std::string& command) {
  const std::string program = command.substr(0, command.find(' '));
  const std::string home = folder_with(top, folder, "uv.lock poetry.lock requirements.txt").value_or("");
  const std::string line = (program.ends_with(".py") ? "python3 "
                            : program == "unittest"  ? "python3 -m "
                                                     : "") +
                           command;
  if (top.has(home + "uv.lock")) return "uv run --no-sync " + line;
  if (top.has(home + "poetry.lock")) return "poetry run " + line;
  const bool has_own_venv =
      !home.empty() && top.has_any("uv.lock poetry.lock requirements.txt pyproject.toml setup.py");
  const std::string path =
      has_own_venv
          ? "PATH=" + pasteable_word(std::string(kTopInSandbox) + "/" + home + ".venv/bin") + ":$PATH "
          : "";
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
      {kLeftOut,
       "pip3?|pipx|uv|poetry|pipenv|pdm|conda|venv|virtualenv|build|twine|coverage"
       R"(|sphinx-build|mkdocs|alembic|\S*manage\.py (?:migrate|runserver))"
       R"(|py\.?test.* --(?:codspeed|benchmark-only|collect-only))"},
      {kTest, R"(py\.?test|unittest|nose2|nosetests|trial|stestr run|behave|(?:\S*manage\.py)"
              R"(|django-admin|django) test|\S*runtests\.py)"},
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
  out.runners = session_runners();
  out.with_packages = with_python_packages;
  return out;
}

}  // namespace ez::languages::python
