#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/json.h"
#include "base/value_members.h"
#include "project/description.h"
#include "project/tree_test_support.h"

namespace ez::project {
namespace {

// One member of the description of a Python project with these files, and with this job if there is one.
std::string learned_need(const char* key, const std::string& job, ProjectFiles files = {}) {
  files.insert({{"requirements.txt", "pytest\n"}, {"test_app.py", "def test_a(): pass\n"}});
  if (!job.empty())
    files[".github/workflows/ci.yml"] = "on: push\njobs:\n  test: {runs-on: ubuntu-latest, " + job + "}\n";
  const Value written = orchestration::environment_value(describe(tree_of(files)).value());
  EXPECT_TRUE(orchestration::parse_environment(written).ok()) << to_json(written);
  std::string text = to_json(member_at(written, key));
  std::erase(text, '"');
  return text;
}

TEST(NeedsTest, AServiceContainerWithItsClientAndMigrations) {
  EXPECT_EQ(learned_need("services",
                         "services: {db: {image: 'postgis/postgis:16', ports: ['5433:5432']}}, "
                         "env: {DATABASE_URL: 'postgresql+asyncpg://app:a%40b@localhost:5433/shop'}, "
                         "steps: [run: alembic upgrade head, run: pytest, run: alembic upgrade other]"),
            "{postgres:{databases:[shop],hosts:[db],migrate:alembic upgrade "
            "head,optional:true,password:a@b,port:5433,user:app}}");
}

TEST(NeedsTest, ServersThatStepsStart) {
  const std::pair<std::string, const char*> steps[] = {
      {"run: sudo systemctl start mysql, run: mysql -uroot -proot -e 'create database a'",
       "{mysql:{databases:[a],optional:true,password:root}}"},
      {"run: 'docker run -d -p 6380:6379 redis:7 --requirepass pw'",
       "{redis:{optional:true,password:pw,port:6380}}"},
      {"{uses: ankane/setup-postgres@v1, with: {database: a}}", "{postgres:{databases:[a],optional:true}}"},
      {"run: docker compose up -d smtp", "{mail:{hosts:[smtp],optional:true}}"},
      {"run: sudo service mysql stop", "null"}};
  const ProjectFiles files = {
      {"compose.yml", "services: {db: {image: mysql}, smtp: {image: mailhog/mailhog}}"}};
  for (const auto& [step, services] : steps)
    EXPECT_EQ(learned_need("services", "steps: [" + step + ", run: pytest]", files), services);
}

TEST(NeedsTest, VariablesAreThoseOfTheTestsWithoutSecrets) {
  const std::string job =
      "env: {A: b, PATH: /x, UV_PYTHON: '3.9', NOW: $(date)}, steps: [{run: mypy ., env: {L: m}}, "
      "run: echo C=d >> $GITHUB_ENV, {run: pytest, env: {E: f, KEY: '${{ secrets.KEY }}'}}]";
  EXPECT_EQ(learned_need("env", job), "{A:b,C:d,E:f}");
  EXPECT_THAT(learned_need("parts", job), testing::HasSubstr("export L=m && export NOW='$(date)' && mypy"));
}

TEST(NeedsTest, CopiesStayInTheTree) {
  EXPECT_EQ(learned_need("files",
                         "steps: [run: 'cp .env{.ci,}', run: cp .env.ci ../out, run: cp .env.ci ~/.rc, "
                         "run: cp .env.ci test_app.py, run: cp gone a, run: pytest, run: cp .env.ci late]",
                         {{".env.ci", ""}}),
            "{.env:.env.ci}");
}

TEST(NeedsTest, ACopyOfAllFilesOfAFolder) {
  EXPECT_EQ(
      learned_need(
          "files", "steps: [run: 'cp ci/* config/', run: pytest]",
          {{"ci/a.yml", ""}, {"ci/b.yml", ""}, {"ci/.c", ""}, {"ci/d/e.yml", ""}, {"config/b.yml", ""}}),
      "{config/a.yml:ci/a.yml}");
}

TEST(NeedsTest, WrittenVariablesDoNotDependOnLearnedServices) {
  EXPECT_THAT(describe(tree_of({{".ez/environment.yaml", "env: {DB_NAME: a}"},
                                {"compose.yml", "services: {db: {image: postgres}}"}}))
                  ->kept_env,
              testing::ElementsAre("DB_NAME"));
}

TEST(NeedsTest, WithoutCiTheDevelopmentSetupCounts) {
  const ProjectFiles files = {
      {".env.example",
       "PASS=pw # any\r\nQUEUE=redis://localhost:6379/0\r\nOLD=mysql://a:b@db.example.com/c\r\n"},
      {".devcontainer/compose.yml",
       "services:\n  db: {image: postgres, environment: ['POSTGRES_DB=${NAME:-app}']}\n"
       "  search: {image: 'elasticsearch:8'}\n  app: {build: .., environment: {DB_HOST: db, DEBUG: 1}}\n"}};
  EXPECT_EQ(learned_need("services", "", files),
            "{postgres:{databases:[app],hosts:[db],optional:true},redis:{optional:true}}");
  EXPECT_EQ(learned_need("env", "", files), "{DB_HOST:db}");
  EXPECT_EQ(learned_need("files", "", files), "{.env:.env.example}");
  EXPECT_THAT(learned_need("not_run", "", files), testing::HasSubstr("service elasticsearch"));
  EXPECT_EQ(learned_need("files", "", {{".env.example", "VENDOR_API_KEY=yours\n"}}), "null");
  EXPECT_EQ(learned_need("services", "",
                         {{"config/database.yml.example",
                           "all: &all\n  adapter: mysql2\n  username: <%= ENV.fetch('U') { 'app' } "
                           "%>\ntest:\n  <<: *all\n  database: t\n"}}),
            "{mysql:{databases:[t],optional:true,user:app}}");
}

TEST(NeedsTest, MalformedComposeFilesSayNothing) {
  for (const char* text :
       {"[", "services: 3", "services: {a: [], b: {environment: [[]], ports: {}, depends_on: [b]}}"})
    EXPECT_EQ(learned_need("services", "", {{"compose.yml", text}}), "null");
}

}  // namespace
}  // namespace ez::project
