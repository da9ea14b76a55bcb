#include "environments/guess.h"

#include <algorithm>
#include <span>

namespace ez::environments {
namespace {

// One way to install what a file asks for. Of those with the same `what`, the first whose file is there
// holds.
struct Rule {
  std::string_view what;
  std::string_view file;
  std::string_view beside;  // has to be there too; empty: nothing
  std::string_view program;
  std::string_view network;
  std::string_view setup;
  std::string_view build = "";
  bool leaves_programs = false;
};

// What compiles the project itself may fail: an agent may be there to mend just that.
// `python3 -m` without -I lists the current folder, which would make each new file in it an input.
constexpr Rule kRules[] = {
    {"JavaScript", "pnpm-lock.yaml", "", "pnpm", "npm", "pnpm install --frozen-lockfile"},
    {"JavaScript", "yarn.lock", ".yarnrc.yml", "yarn", "npm", "yarn install --immutable"},
    {"JavaScript", "yarn.lock", "", "yarn", "npm", "yarn install --frozen-lockfile"},
    {"JavaScript", "package-lock.json", "", "npm", "npm", "npm ci --no-audit --no-fund"},
    {"JavaScript", "npm-shrinkwrap.json", "", "npm", "npm", "npm ci --no-audit --no-fund"},
    {"Python", "uv.lock", "", "uv", "pypi", "uv sync --frozen"},
    {"Python", "poetry.lock", "", "poetry", "pypi",
     "POETRY_VIRTUALENVS_IN_PROJECT=1 poetry install --no-interaction"},
    {"Python", "requirements.txt", "", "python3", "pypi",
     "python3 -I -m venv .venv\n.venv/bin/pip install -r requirements.txt"},
    {"Rust", "Cargo.lock", "", "cargo", "crates", "cargo fetch --locked",
     "cargo build --locked --offline --all-targets || true", true},
    {"Go", "go.sum", "", "go", "go", "go mod download", "go build -o /dev/null ./... || true"},
    {"Java", "pom.xml", "", "mvn", "maven", "mvn -B -q validate || true",
     "mvn -B -q clean verify -Dmaven.test.failure.ignore=true || true", true},
    {"Java", "gradle.lockfile", "gradlew", "java", "maven", "./gradlew --no-daemon help || true",
     "./gradlew --no-daemon build || true", true},
};

// More files of the same ecosystem that decide what is installed.
constexpr std::string_view kAlso[] = {"package.json",         ".npmrc",           ".yarnrc.yml",
                                      "pnpm-workspace.yaml",  "pyproject.toml",   ".python-version",
                                      "requirements-dev.txt", "Cargo.toml",       "go.mod",
                                      "build.gradle",         "build.gradle.kts", "settings.gradle"};

}  // namespace

Guess guess(const std::vector<std::string>& files, const std::function<bool(std::string_view)>& has_program) {
  const auto there = [&](std::string_view name) {
    return std::find(files.begin(), files.end(), name) != files.end();
  };
  Guess out;
  std::vector<std::string_view> done;
  for (const Rule& rule : kRules) {
    if (std::find(done.begin(), done.end(), rule.what) != done.end()) continue;
    if (!there(rule.file) || (!rule.beside.empty() && !there(rule.beside))) continue;
    done.push_back(rule.what);
    if (!has_program(rule.program)) {
      out.notes.push_back(std::string(rule.file) + " asks for " + std::string(rule.program) +
                          ", which this machine does not have");
      continue;
    }
    out.notes.push_back(std::string(rule.file) + " (" + std::string(rule.program) + ")");
    out.setup += std::string(rule.setup) + "\n";
    if (!rule.build.empty()) out.build += std::string(rule.build) + "\n";
    out.build_leaves_programs = out.build_leaves_programs || rule.leaves_programs;
    out.key.emplace_back(rule.file);
    if (std::find(out.network.begin(), out.network.end(), rule.network) == out.network.end())
      out.network.emplace_back(rule.network);
  }
  if (out.setup.empty()) return out;
  for (const std::string_view name : kAlso) {
    if (there(name)) out.key.emplace_back(name);
  }
  return out;
}

std::vector<std::string> guess_names() {
  std::vector<std::string> names(std::begin(kAlso), std::end(kAlso));
  for (const Rule& rule : kRules) names.emplace_back(rule.file);
  return names;
}

}  // namespace ez::environments
