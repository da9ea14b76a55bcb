#include "project/needs/migrations.h"

#include <algorithm>

#include "base/re2_text.h"
#include "base/shell_word.h"
#include "base/split.h"
#include "languages/text.h"
#include "project/needs/servers.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxMigrationCommands = 6;

bool keeps_from_migrating(const TracedLine& line) {
  static const RE2 kElsewhere(
      R"(\b(sudo|docker|podman|curl|wget|ssh|createdb|createuser)\b| (install|ci|sync|deps\.get)\b)"
      R"(|\$EZ_CI_|://[^/\s]*\w\.[a-z]+[:/])");
  ToolLine tool = split_tool_line(line.text);
  const languages::ToolRole role = identify_tool(tool).role;
  return RE2::PartialMatch(line.exported + line.text, kElsewhere) ||
         (!is_migration(line) &&
          (role < languages::ToolRole::kGenerate || role == languages::ToolRole::kPublish));
}

// So that it finds the packages of its folder. `inner` is the line that names the tool.
std::string migration_command(const languages::FileTree& tree, const TracedLine& line,
                              const TracedLine& inner) {
  const ToolLine outer = split_tool_line(line.text);
  ToolLine tool = split_tool_line(inner.text);
  const languages::Ecosystem* ecosystem = identify_tool(tool).ecosystem;
  for (const languages::Ecosystem& one : languages::all_ecosystems()) {
    const bool is_python = languages::has_match(inner.text, R"(\b(python3?|flask|aerich|yoyo)\b)");
    if (ecosystem == any_ecosystem() &&
        (is_python ? one.commands.name == "python"
                   : one.commands.name == "javascript" &&
                         languages::contains(tree.text(line.folder + "package.json"), '"' + outer.path)))
      ecosystem = &one;
  }
  std::string command = outer.launchers + outer.tool;
  if (ecosystem->commands.with_packages != nullptr)
    command = ecosystem->commands.with_packages(tree, line.folder, command);
  return line.exported + outer.variables + command;
}

std::string in_migration_folder(const std::string& folder, const std::string& command) {
  return folder.empty() ? command : "(cd " + pasteable_word(folder) + " && " + command + ")";
}

}  // namespace

bool is_migration(const TracedLine& line) {
  static const RE2 kMigrates(
      R"((?:^|[ /])(?:(?:alembic|flask|aerich)\b.* upgrade|yoyo apply|(?:manage\.py)"
      R"(|django-admin|artisan) migrate(?::fresh)?)"
      R"(|prisma (?:migrate (?:deploy|dev|reset)|db (?:push|seed))|drizzle-kit (?:push)"
      R"(|migrate)\S*|migrate:latest)"
      R"(|migration:(?:run|up)|db:(?:create|migrate|prepare|setup|seed|schema:load)"
      R"(|structure:load|test:prepare))"
      R"(|ecto\.(?:create|migrate|load)|doctrine:(?:migrations:migrate|schema:create)"
      R"(|schema:update|fixtures:load))"
      R"(|(?:sqlx|diesel) (?:migrat\w+ run|(?:database )?setup)|(?:\S*migrate|goose)"
      R"(|dbmate)\b.* up|(?:flyway|tern)\b.*[ :]migrate)"
      R"(|flywayMigrate|liquibase\b.*[ :]update|ef database update|migrate(?:\.(?:py|sh|[cm]?[jt]s))?)"
      R"(|psql\b.* (?:-f|--file)[ =]?\S+|psql\b.*(?i:create extension))(?: |$))");
  static const RE2 kOther(
      R"(^(?:echo|printf|which|command|test|\[|mv|cp|ls|chmod|tar)\s| (?:down|zero|status)"
      R"(|--check|-+version)\b)");
  return RE2::PartialMatch(line.text, kMigrates) && !RE2::PartialMatch(line.text, kOther);
}

std::string migrations_among(const languages::FileTree& tree, const std::vector<TracedLine>& lines,
                             const orchestration::Service& database) {
  std::vector<std::string> commands;
  for (auto line = lines.begin(); line != lines.end() && commands.size() < kMaxMigrationCommands; ++line) {
    const auto end =
        std::find_if(line + 1, lines.end(), [&](const auto& one) { return one.depth <= line->depth; });
    auto inner = std::find_if(line + 1, end, is_migration);
    if (inner == end && is_migration(*line)) inner = line;
    if (inner == end || std::any_of(line, end, keeps_from_migrating)) continue;
    // CI downloads golang-migrate, which no manifest installs. Its files are plain SQL.
    const std::string files =
        languages::captured(inner->text, R"(^migrate\b.*-(?:path[ =]|source[ =]file://)([\w./-]+))");
    const std::string command =
        files.empty()
            ? in_migration_folder(line->folder, migration_command(tree, *line, *inner))
            : load_sql_command(database, "$(ls -v " + pasteable_word(inner->folder + files) + "/*.up.sql)");
    if (std::ranges::count(commands, command) == 0) commands.push_back(command);
    line = end - 1;
  }
  return join_texts(commands, "\n");
}

std::string usual_migrations(const languages::FileTree& tree, const std::string& folder) {
  const languages::FileTree files = tree.in(folder);
  const char* command = files.has("alembic.ini")                               ? "alembic upgrade head"
                        : files.has("prisma/migrations/")                      ? "prisma migrate deploy"
                        : files.has("prisma/schema.prisma")                    ? "prisma db push"
                        : files.has_any("knexfile.js knexfile.ts")             ? "knex migrate:latest"
                        : files.has_any("drizzle.config.ts drizzle.config.js") ? "drizzle-kit push"
                                                                               : "";
  const TracedLine line{command, folder, "", 0};
  return line.text.empty() ? "" : in_migration_folder(folder, migration_command(tree, line, line));
}

}  // namespace ez::project
