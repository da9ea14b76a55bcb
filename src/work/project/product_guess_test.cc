#include "project/product_guess.h"

#include <gtest/gtest.h>

#include "project/tree_test_support.h"

namespace ez::project {
namespace {

// "SEED, then RUN", or "none".
std::string started(const ProjectFiles& files) {
  const auto found = guess_product(tree_of(files));
  if (!found) return "none";
  EXPECT_TRUE(files.contains(found->by)) << found->by;
  return (found->seed.empty() ? "" : found->seed + ", then ") + found->run;
}

std::string started_by(const std::string& members, ProjectFiles files = {}) {
  files["package.json"] = "{" + members + "}";
  return started(files);
}

constexpr const char* kNodeServer = "http.createServer(answer).listen(8080)";
constexpr const char* kManagePy = "execute_from_command_line(sys.argv)";
constexpr const char* kGoServer = "package main\nfunc main() {\n\thttp.ListenAndServe(\":8080\", nil)\n}\n";
constexpr const char* kGoProgram = "package main\nfunc main() {}\n";
constexpr const char* kFlaskApp = "from flask import Flask\napp = Flask(__name__)\n";
constexpr const char* kFastApp = "from fastapi import FastAPI\r\napi: FastAPI = FastAPI()\r\n";

TEST(ProductGuessTest, AStartScriptRunsWithThePackageManagerOfTheLockFile) {
  const std::string start = R"("scripts": {"start": "node ."})";
  EXPECT_EQ(started_by(start, {{"src/server.mjs", kNodeServer}}), "npm start");
  for (const auto& [lock, command] :
       {std::pair("pnpm-lock.yaml", "pnpm start"), std::pair("yarn.lock", "yarn start"),
        std::pair("bun.lock", "bun run start")})
    EXPECT_EQ(started_by(start + R"(, "dependencies": {"koa": "2"})", {{lock, ""}}), command);
}

TEST(ProductGuessTest, ABuildComesFirstUnlessTheServerBuildsByItself) {
  const auto with_start = [](const std::string& start) {
    return started_by(R"("scripts": {"build": "x", "start": ")" + start + "\"}");
  };
  EXPECT_EQ(with_start("next start"), "npm run build && npm start");
  EXPECT_EQ(with_start("remix-serve build/index.js"), "npm run build && npm start");
  EXPECT_EQ(with_start("npm run build && next start"), "npm start");
  EXPECT_EQ(with_start("next dev"), "npm start");
  EXPECT_EQ(with_start("react-scripts start"), "CI=true BROWSER=none npm start");
  EXPECT_EQ(with_start("ng serve"), "npm start -- --port $PORT");
  EXPECT_EQ(with_start("ng serve --port 4300"), "npm start");
}

TEST(ProductGuessTest, ViteIsAServerOnlyWithAPage) {
  const std::string scripts =
      R"("scripts": {"dev": "vite", "build": "vite build", "preview": "vite preview"})";
  EXPECT_EQ(started_by(scripts, {{"index.html", ""}}), "npm run build && npm run preview -- --port $PORT");
  EXPECT_EQ(started_by(scripts + R"(, "devDependencies": {"@sveltejs/kit": "2"})", {{"pnpm-lock.yaml", ""}}),
            "pnpm run build && pnpm run preview --port $PORT");
  EXPECT_EQ(started_by(R"("scripts": {"dev": "vite"})", {{"index.html", ""}}), "npm run dev -- --port $PORT");
  EXPECT_EQ(
      started_by(R"("scripts": {"dev": "vite", "build": "vite build", "preview": "vite preview"})",
                 {{"index.html", ""}, {"vite.config.js", "export default {base: 'https://a.example/b/'}"}}),
      "npm run dev -- --base /");
  EXPECT_EQ(started_by(scripts), "none");
}

TEST(ProductGuessTest, PackagesAndOtherProgramsWithAStartScriptAreNoServers) {
  const std::string start = R"("scripts": {"start": "node ."})";
  for (const char* more : {R"("bin": "cli.js")", R"("exports": "./a.js")", R"("main": "a", "files": [])",
                           R"("devDependencies": {"electron": "30"})"})
    EXPECT_EQ(started_by(start + ", " + more, {{"a.js", kNodeServer}}), "none") << more;
  EXPECT_EQ(
      started_by(start,
                 {{"bot.js", "client.login()"}, {"a.test.js", kNodeServer}, {"examples/a.js", kNodeServer}}),
      "none");
  EXPECT_EQ(started_by(start + R"(, "private": true, "bin": "a.js")", {{"a.js", kNodeServer}}), "npm start");
}

TEST(ProductGuessTest, ManifestsOfAnyFormAreRead) {
  for (const char* text : {"", "[]", "{", "\xff\xfe", R"({"scripts": []})", R"({"scripts": {"start": 7}})",
                           R"({"private": "yes", "dependencies": null})"}) {
    for (const char* name : {"package.json", "Procfile", "Cargo.toml", "go.mod", "manage.py"})
      EXPECT_EQ(started({{name, text}, {"src/main.rs", text}, {"main.go", text}, {"app.py", text}}), "none");
  }
}

TEST(ProductGuessTest, AProcfileGivesTheServerAndTheSeed) {
  EXPECT_EQ(started({{"Procfile", "# web: no\r\nrelease: ./migrate \r\nweb:./serve -p $PORT\r\n"}}),
            "./migrate, then ./serve -p $PORT");
  EXPECT_EQ(started({{"Procfile", "web:\nworker: ./work\n"}}), "none");
  EXPECT_EQ(started_by(R"("scripts": {"build": "x"})", {{"Procfile", "web: next start"}}),
            "PATH=$PWD/node_modules/.bin:$PATH && npm run build && next start");
}

TEST(ProductGuessTest, TheProgramThatAProcfileNamesIsCompiled) {
  const auto go_with = [](const std::string& web) {
    return started({{"Procfile", "web: " + web}, {"go.mod", "module a.org/shop/v2\n"}, {"a.go", kGoProgram}});
  };
  EXPECT_EQ(go_with("shop"), "go run .");
  EXPECT_EQ(go_with("A=b bin/app serve -p $PORT"), "A=b go run . serve -p $PORT");
  EXPECT_EQ(go_with("python3 serve.py"), "python3 serve.py");
  EXPECT_EQ(started({{"Procfile", "web: ./target/release/shop -p $PORT"}, {"Cargo.toml", ""}}),
            "cargo run --bin shop -- -p $PORT");
}

TEST(ProductGuessTest, DjangoGetsTheVariableOfItsHosts) {
  ProjectFiles files = {{"manage.py", "setdefault('DJANGO_SETTINGS_MODULE', 'settings')"},
                        {"settings.py", "ALLOWED_HOSTS = env.list('HOSTS')"}};
  EXPECT_NE(started(files).find("HOSTS=${HOSTS:-*} python3"), std::string::npos);
  files["settings.py"] = "ALLOWED_HOSTS = [\n  '127.0.0.1',\n  os.getenv('DOMAIN'),\n]";
  EXPECT_NE(started(files).find("DOMAIN=${DOMAIN:-127.0.0.1:$PORT} python3"), std::string::npos);
}

TEST(ProductGuessTest, DjangoAndRailsPrepareTheirDatabases) {
  EXPECT_EQ(started({{"manage.py", kManagePy}, {"Procfile", "web: gunicorn shop.wsgi"}}),
            "python3 manage.py migrate --noinput, then python3 manage.py runserver --noreload $PORT");
  ProjectFiles rails = {{"config/application.rb", "class App < Rails::Application"},
                        {"config/database.yml", ""}};
  EXPECT_EQ(started(rails), "none");
  rails["config.ru"] = "";
  EXPECT_EQ(started(rails),
            "bundle exec rails db:prepare, then rm -f tmp/pids/server.pid && bundle exec rails server --port "
            "$PORT");
}

TEST(ProductGuessTest, FlaskAndFastApiAreFoundByTheirApplication) {
  EXPECT_EQ(started({{"web.py", kFlaskApp}, {"a/deeper.py", kFlaskApp}}),
            "FLASK_APP=web.py:app python3 -m flask run --no-reload --port $PORT");
  EXPECT_EQ(started({{"shop/__init__.py", "import flask\ndef create_app():\n  app = flask.Flask(__name__)\n"},
                     {"migrations/alembic.ini", ""}}),
            "FLASK_APP=shop/__init__.py python3 -m flask db upgrade, then "
            "FLASK_APP=shop/__init__.py python3 -m flask run --no-reload --port $PORT");
  EXPECT_EQ(
      started({{"src/shop/main.py", kFastApp}, {"alembic.ini", ""}}),
      "python3 -m alembic upgrade head, then python3 -m uvicorn shop.main:api --app-dir src --port $PORT");
  EXPECT_EQ(
      started({{"test_a.py", kFlaskApp}, {"a.py", "import flask\n'''\n    app = Flask(__name__)\n'''"}}),
      "none");
  EXPECT_EQ(started({{"a.py", kFlaskApp}, {"pyproject.toml", "[project.scripts]\n"}}), "none");
}

TEST(ProductGuessTest, OfGoProgramsTheOneThatListensIsTaken) {
  const auto with = [](ProjectFiles files) {
    files.emplace("go.mod", "module shop\nrequire github.com/spf13/cobra v1.8.0 // indirect\n");
    return started(files);
  };
  EXPECT_EQ(with({{"cmd/a/main.go", kGoProgram}, {"cmd/b/main.go", kGoServer}}), "go run ./cmd/b");
  const std::string library = "package web\nfunc Run() { server.ListenAndServe() }\n";
  EXPECT_EQ(with({{"cmd/a/main.go", kGoProgram}, {"cmd/api/main.go", kGoProgram}, {"web/web.go", library}}),
            "go run ./cmd/api");
  EXPECT_EQ(with({{"cmd/a/main.go", kGoServer}, {"cmd/b/main.go", kGoServer}}), "none");
  EXPECT_EQ(with({{"web.go", library}, {"examples/a/main.go", kGoServer}}), "none");
  EXPECT_EQ(
      with({{"main.go", kGoProgram}, {"a.go", "// http.ListenAndServe(a, b)\n"}, {"a_test.go", kGoServer}}),
      "none");
  EXPECT_EQ(with({{"main.go", std::string(kGoServer) + "import _ \"net/http/pprof\"\n"}}), "none");
  EXPECT_EQ(with({{"main.go", kGoServer}, {"go.mod", "require github.com/spf13/cobra v1.8.0\n"}}), "none");
}

TEST(ProductGuessTest, ARustProgramIsAServerByItsDependencies) {
  const auto with = [](const std::string& lines, ProjectFiles files = {{"src/main.rs", ""}}) {
    files["Cargo.toml"] = "[package]\nname = \"shop\"\n" + lines;
    return started(files);
  };
  const std::string axum = "[dependencies]\nserde = \"1\"\naxum = \"0.8\"\n";
  EXPECT_EQ(with(axum), "cargo run");
  EXPECT_EQ(with(axum, {{"src/main.rs", ""}, {"src/bin/seed.rs", ""}}), "cargo run --bin shop");
  EXPECT_EQ(with(axum, {{"src/lib.rs", ""}}), "none");
  EXPECT_EQ(with(axum, {{"src/main.rs", "#[derive(Subcommand)]"}}), "none");
  EXPECT_EQ(with("[dependencies]\nserde = \"1\"\n[dev-dependencies]\naxum = \"0.8\"\n"), "none");
  EXPECT_EQ(with("[dependencies]\naxum = { version = \"0.8\", optional = true }\n"), "none");
}

TEST(ProductGuessTest, AFolderCountsWhenItHasTheOnlyServerAndTheTopIsNoPackage) {
  ProjectFiles files = {{"api/main.py", kFastApp}, {"api/pyproject.toml", ""}, {"api/uv.lock", ""}};
  EXPECT_EQ(started(files), "cd api/ && .venv/bin/python -m uvicorn main:api --port $PORT");
  files["web/Procfile"] = "web: ./serve";
  EXPECT_EQ(started(files), "none");
  EXPECT_EQ(started({{"setup.py", ""}, {"sandbox/manage.py", kManagePy}}), "none");
  EXPECT_NE(started({{"setup.py", ""}, {"src/manage.py", kManagePy}}), "none");
}

TEST(ProductGuessTest, MigrationsRunWithoutARelease) {
  EXPECT_EQ(started({{"Procfile", "web: gunicorn a:b"}, {"alembic.ini", ""}}),
            "python3 -m alembic upgrade head || echo the migrations failed, then gunicorn a:b");
  EXPECT_EQ(started_by(R"("scripts": {"start": "next start", "db:migrate": "x"})"),
            "npm run db:migrate || echo the migrations failed, then npm start");
  EXPECT_EQ(started({{"alembic.ini", ""}}), "none");
}

TEST(ProductGuessTest, AFrontendIsJoinedWithItsBackend) {
  ProjectFiles files = {{"package.json", "{}"},
                        {"ui/package.json", R"({"scripts": {"dev": "vite"}})"},
                        {"ui/index.html", ""},
                        {"ui/vite.config.ts", "proxy: {'/v1': 'http://localhost:4000'}"}};
  EXPECT_EQ(started(files), "none");
  files["apps/api/Procfile"] = "web: ./serve";
  EXPECT_EQ(started(files),
            "ez-join --backend-port 4000 --frontend 'cd ui/ && npm run dev -- --port $PORT' --backend 'cd "
            "apps/api/ && ./serve'");
}

TEST(ProductGuessTest, NoNameOfAFileBecomesShellSyntax) {
  for (const std::string name : {"a;b", "$(a)", "a b", "-a", "a\nb"}) {
    EXPECT_EQ(started({{name + ".py", kFlaskApp}, {name + "/manage.py", kManagePy}}), "none");
    EXPECT_EQ(started({{"go.mod", ""}, {name + "/main.go", kGoServer}}), "none");
  }
}

}  // namespace
}  // namespace ez::project
