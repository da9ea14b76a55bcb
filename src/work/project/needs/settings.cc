#include "project/needs/settings.h"

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/commands.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/needs/dotenv.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxReadVariables = 500;
constexpr std::size_t kMaxLearnedValueBytes = 4096;

Value as_database_variables(const Value::Map& settings) {
  Value out = Value::Map();
  for (const auto& [key, value] : settings)
    add_missing_variables(out, Value::Map{{"DB_" + upper(key), languages::scalar_text(value)}});
  return out;
}

// Embedded Ruby is replaced by its fallback value.
Value rails_database(std::string text) {
  RE2::GlobalReplace(&text, R"(<%=[^%\n]*(?:[{,]|\|\|)\s*['"]?([\w.-]*)['"]?\s*[})]?\s*%>)", "\\1");
  RE2::GlobalReplace(&text, R"((?m)<%.*%>|\bnil$)", "");
  const Value document = languages::parse_foreign_yaml(text);
  const Value& test = member_at(document, "test");
  return as_database_variables(member_at(test, "primary").is_map() ? languages::entries_at(test, "primary")
                                                                   : languages::entries_at(document, "test"));
}

// `pattern` captures a key and its value.
Value database_by_pattern(std::string_view text, const RE2& pattern) {
  Value::Map settings;
  re2::StringPiece rest = re2_text(text);
  for (std::string key, value;
       settings.size() < kMaxReadVariables && RE2::FindAndConsume(&rest, pattern, &key, &value);)
    settings.emplace_back(key, value);
  return as_database_variables(settings);
}

}  // namespace

void add_missing_variables(Value& variables, const Value& more) {
  for (const auto& [name, value] : more.as_map()) {
    if (variables.as_map().size() < kMaxReadVariables && variables.find(name) == nullptr)
      variables.set(name, value);
  }
}

Value dotenv_variables(std::string_view text) {
  Value out = Value::Map();
  const DotenvFile file = parse_dotenv(text);
  for (const DotenvEntry& entry : file.entries) {
    if (out.as_map().size() < kMaxReadVariables && is_alphanumeric_or(entry.name, "_") &&
        entry.start.ends_with('='))
      out.set(entry.name,
              languages::without_quotes(languages::fill_variables(entry.quoted(entry.value), out)));
  }
  return out;
}

Value settings_in(const languages::FileTree& tree, const std::string& path) {
  static const RE2 kEcto(R"re(\b(username|password|database|hostname|url): "([^"#]*))re");
  static const RE2 kSpring(R"((?m)^spring\.datasource\.(\w+) *= *(?:\$\{\w+:)?([^\s}]*))");
  const std::string text = tree.text(path);
  if (languages::contains(path, ".yml")) return rails_database(text);
  if (languages::contains(path, ".exs")) return database_by_pattern(text, kEcto);
  return languages::contains(path, ".properties") ? database_by_pattern(text, kSpring)
                                                  : dotenv_variables(text);
}

Value committed_settings(const languages::FileTree& folder) {
  Value out = Value::Map();
  for (const char* path :
       {".env.test", ".env.testing", ".env", "config/database.yml", "config/test.exs",
        "src/test/resources/application.properties", "src/main/resources/application.properties"}) {
    if (folder.has(path)) add_missing_variables(out, settings_in(folder, path));
  }
  return out;
}

std::vector<std::pair<std::string, std::string>> example_settings(const languages::FileTree& folder) {
  std::vector<std::pair<std::string, std::string>> found;
  for (const std::string path : {".env.test", ".env.testing", ".env", "config/database.yml"}) {
    std::string names;
    for (const std::string mark : {"example", "sample", "template", "dist"}) {
      names += path + "." + mark + " " + path + "-" + mark + " ";
      if (path == ".env") names += "env." + mark + " " + mark + ".env ";
      if (path.ends_with(".yml")) names += "config/database." + mark + ".yml ";
    }
    if (!folder.has(path) && folder.has_any(names)) found.emplace_back(path, folder.first(names));
  }
  return found;
}

bool is_project_variable(const std::string& name, const std::string& value) {
  static const RE2 kOfMachine(
      R"((?i)PATH|HOME|USER|SHELL|TMPDIR|TERM|DISPLAY|BASH_ENV|PGDATA|LANG|LC_\w+|CC|CXX|VIRTUAL_ENV|TOXENV|)"
      R"(GO(OS|ARCH|PATH|BIN|ROOT|PROXY|TOOLCHAIN|\w*CACHE)|RUSTC_WRAPPER|(MAVEN)"
      R"(|GRADLE)_\w*OPTS|(HTTPS?|NO|ALL)_PROXY|)"
      R"((EZ|GITHUB_(TOKEN|REGISTRY|IMAGE|WORKSPACE)|CI_PROJECT|GH|GIT|RUNNER|)"
      R"(ACTIONS|DOCKER|COMPOSE|REGISTRY|LD|XDG|UV|PIP|POETRY|NPM|YARN|)"
      R"(PNPM|BUNDLE|CARGO|RUSTUP|SCCACHE|TURBO|NX_CLOUD|CODECOV|COVERALLS|SONAR|CC_TEST)(_\w+)?|)"
      R"((JAVA|GEM|MIX|HEX|COMPOSER|GRADLE_USER|PRE_COMMIT)_HOME|\w+_CACHE_(DIR|FOLDER)|)"
      R"((NODE|PYTHON|PYENV|GO|RUBY|RUST|JAVA|PHP)_VERSION|FORCE_COLOR|PY_COLORS|CLICOLOR\w*)");
  static const RE2 kName(R"([A-Za-z_]\w{0,127})");
  static const RE2 kUnresolved(R"(\$[({A-Z_]|^~|^/home/|\x00)");
  // With NODE_ENV=production, installers leave out what tests need.
  return RE2::FullMatch(name, kName) && name != lower(name) && !RE2::FullMatch(name, kOfMachine) &&
         value.size() <= kMaxLearnedValueBytes && !RE2::PartialMatch(value, kUnresolved) &&
         !(name == "NODE_ENV" && value == "production");
}

}  // namespace ez::project
