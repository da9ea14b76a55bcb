#include "project/setup_guess.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "project/tool_installs.h"
#include "project/tree_test_support.h"

namespace ez::project {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

Guess guess_of(const std::map<std::string, std::string>& files, const std::string& commands = "",
               std::string_view missing = "") {
  GuessSources sources{tree_of(files)};
  sources.has_program = [&](std::string_view program) { return program != missing; };
  sources.commands = commands;
  return guess_setup(sources);
}

TEST(GuessTest, EachLanguageIsInstalledOnceByTheToolThatWroteItsLockFile) {
  const Guess found = guess_of(
      {{"package.json", ""}, {"package-lock.json", ""}, {"pnpm-lock.yaml", ""}, {"requirements.txt", ""}});
  EXPECT_EQ(found.title, "pnpm install; pip install -r requirements.txt");
  EXPECT_THAT(found.key, ElementsAre("pnpm-lock.yaml", "requirements.txt", "package.json"));
  EXPECT_THAT(found.network, ElementsAre("npm", "pypi"));
}

TEST(GuessTest, WhatTheMachineCannotInstallIsNamedAndLeftOut) {
  const Guess found = guess_of({{"package-lock.json", ""}, {"Cargo.lock", ""}}, "", "cargo");
  EXPECT_THAT(found.network, ElementsAre("npm"));
  EXPECT_THAT(found.notes, Contains(HasSubstr("Cargo.lock asks for cargo")));
}

TEST(GuessTest, WithoutDependenciesThereIsNothingToInstall) {
  const Guess found = guess_of(
      {{"package.json", "{}"}, {"pyproject.toml", "[tool.ruff]\n"}, {"Cargo.toml", ""}, {"Makefile", ""}});
  EXPECT_EQ(found.setup, "");
  EXPECT_TRUE(found.key.empty());
}

TEST(GuessTest, MembersOfAWorkspaceAreInstalledWithIt) {
  const Guess found = guess_of({{"package.json", R"({"workspaces": ["packages/*"]})"},
                                {"packages/a/package.json", R"({"dependencies": {"b": "1"}})"},
                                {"tools/go.sum", ""},
                                {"docs/requirements.txt", ""}});
  EXPECT_EQ(found.title, "npm install; go mod download in tools/");
  EXPECT_THAT(found.notes, ElementsAre(HasSubstr("docs/requirements.txt is not installed")));
}

TEST(GuessTest, GoTestsAreCompiledOnceWhenTheCommandsRunThem) {
  EXPECT_THAT(guess_of({{"go.mod", ""}}, "go test ./...").build, HasSubstr("go test -count=1 -exec true"));
  EXPECT_EQ(guess_of({{"go.mod", ""}}, "CGO_ENABLED=0 go test ./...").setup, "");
}

TEST(GuessTest, ListsForTestsAreFoundInEverySpelling) {
  const auto title = [](const std::string& file, const std::string& text, const std::string& lock = "a") {
    return guess_of({{file, text}, {lock, ""}}).title;
  };
  EXPECT_EQ(title("pyproject.toml", "[project]\noptional-dependencies.tests = [\n\"test==1\",\n]\n"),
            "pip install -e '.[tests]'");
  EXPECT_EQ(title("setup.py", "setup(extras_require={'dev': []})"), "pip install -e '.[dev]'");
  EXPECT_EQ(title("tox.ini", "[testenv]\ndeps =\n  six\n  old: mock\n[testenv:docs]\ndeps = sphinx\n"),
            "pip install 'six'");
  EXPECT_EQ(title("pyproject.toml", "[dependency-groups]\ntest = []\n[tool.uv.workspace]\n", "uv.lock"),
            "uv sync --all-packages --group test");
  EXPECT_EQ(title("pyproject.toml", "[tool.poetry.group.test.dependencies]\n", "poetry.lock"),
            "poetry install --with test");
}

Guess guess_for_step(const ProjectFiles& files, const std::string& step, const std::string& folder = "") {
  GuessSources sources{tree_of(files), [](std::string_view program) { return program != "ruff"; }};
  sources.parts = {{"a", folder, {}, {}, {{orchestration::StepKind::kLint, step}}}};
  return guess_setup(sources);
}

TEST(GuessTest, TheListWithTheToolOfAStepIsInstalled) {
  const ProjectFiles files = {
      {"uv.lock", ""},
      {"lint.sh", "mypy ."},
      {"pyproject.toml", "[dependency-groups]\ndocs = ['mypy-theme']\ntyping = ['mypy>1']\n"}};
  EXPECT_THAT(guess_for_step(files, "uv run ./lint.sh").setup,
              HasSubstr("uv sync --frozen --group typing ||"));
  EXPECT_THAT(guess_for_step(files, "uvx ruff@0.5 check").setup, HasSubstr("uv tool install ruff@0.5"));
  EXPECT_THAT(guess_of(files).setup, Not(HasSubstr("typing")));
}

TEST(GuessTest, WhatTheJobOfAStepInstallsIsAdded) {
  const std::string setup = guess_for_step({{".github/workflows/a.yml", R"(
on: push
jobs:
  lint:
    runs-on: ubuntu-latest
    steps:
      - run: python -m pip install -U pip "ruff>=0.5" > unwanted
      - run: pip install --index-url=https://a.example unwanted
      - run: ruff check
  docs: {runs-on: ubuntu-latest, steps: [{run: pip install unwanted}]}
)"}},
                                           "ruff check")
                                .setup;
  EXPECT_THAT(setup, HasSubstr("install -c /tmp/installed.txt 'ruff>=0.5'"));
  EXPECT_THAT(setup, Not(HasSubstr("unwanted")));
}

TEST(GuessTest, TheToolsOfHooksAreInstalled) {
  const ProjectFiles files = {{"a.py", ""}, {"requirements.txt", ""}, {".pre-commit-config.yaml", R"(repos:
- {repo: "https://github.com/pycqa/flake8", rev: 6.1.0, hooks: [{id: flake8, additional_dependencies: [b]}]}
- {repo: local, hooks: [{id: a, entry: pylint}]})"}};
  const std::string setup = guess_for_step(files, "~/hooks/flake8/bin/flake8").setup;
  EXPECT_THAT(setup, HasSubstr(pip_install_into("~/hooks/flake8") + " flake8==6.1.0 b ||"));
  EXPECT_THAT(setup, HasSubstr("installed.txt pylint"));
  EXPECT_THAT(guess_of(files).setup, Not(HasSubstr("flake8")));
}

TEST(GuessTest, APartIsInstalledUnlessAWorkspaceHasIt) {
  ProjectFiles files = {{"package.json", "{}"}, {"website/package.json", R"({"dependencies": {"a": "1"}})"}};
  EXPECT_EQ(guess_for_step(files, "npm test", "website").title, "npm install in website/");
  files["package.json"] = R"({"workspaces": ["website"]})";
  EXPECT_EQ(guess_for_step(files, "npm test", "website").title, "npm install");
}

TEST(GuessTest, ACacheStaysOnlyForCommandsThatInstall) {
  EXPECT_EQ(guess_of({{"uv.lock", ""}}, "uv run pytest").build, "rm -rf ~/.cache/uv\n");
  EXPECT_EQ(guess_of({{"uv.lock", ""}}, "uv sync --offline && pytest").build, "");
}

TEST(GuessTest, MavenGoesNoFurtherThanTheCommandsNeed) {
  EXPECT_EQ(guess_of({{"pom.xml", ""}, {"build.gradle", ""}}, "gradle test").title, "the packages of Gradle");
  // The wrapper finds its settings by the folder in its own path.
  EXPECT_THAT(guess_of({{"pom.xml", ""}, {"mvnw", ""}}).setup, HasSubstr("sh ./mvnw"));
  EXPECT_THAT(guess_of({{"pom.xml", ""}, {"core/pom.xml", ""}}, "mvn test").build, Not(HasSubstr("verify")));
  EXPECT_THAT(guess_of({{"pom.xml", ""}}, "mvn -q package").build, HasSubstr("verify -Dgpg.skip"));
}

}  // namespace
}  // namespace ez::project
