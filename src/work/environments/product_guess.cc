#include "environments/product_guess.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <map>
#include <set>

#include "base/json.h"
#include "base/re2_text.h"
#include "environments/guess.h"
#include "environments/installers.h"

namespace ez::environments {
namespace {

using MaybeProduct = std::optional<ProductGuess>;

constexpr std::size_t kMaxReadSources = 200;  // of one language in one folder
constexpr std::size_t kMaxProductFolders = 20;

// The first group of the first match; empty without one. ^ and $ hold at each line.
std::string captured(std::string_view text, const std::string& pattern) {
  std::string group;
  RE2::PartialMatch(re2_text(text), RE2("(?m)" + pattern, RE2::Latin1), &group);
  return group;
}

bool has_match(std::string_view text, const std::string& pattern) {
  return !captured(text, "(" + pattern + ")").empty();
}

// Names become words of a command, so they must need no quotes.
bool is_plain_path(std::string_view path) {
  static const RE2 plain(R"(\w[\w./-]*)");
  return RE2::FullMatch(re2_text(path), plain);
}

// The top of the repository, or one of its folders.
class ProjectFolder {
 public:
  ProjectFolder(const ProductSources& sources, std::string prefix)
      : sources_(sources), prefix_(std::move(prefix)) {
    for (const std::string& path : sources.files) {
      if (path.starts_with(prefix_)) names_.insert(path.substr(prefix_.size()));
    }
  }

  [[nodiscard]] bool is_top() const { return prefix_.empty(); }
  [[nodiscard]] bool has(const std::string& name) const { return names_.contains(name); }
  [[nodiscard]] std::string text(const std::string& name) const {
    return has(name) ? sources_.text(prefix_ + name) : "";
  }
  [[nodiscard]] bool says(const std::string& name, const std::string& pattern) const {
    return has_match(text(name), pattern);
  }

  // Without tests and examples; those nearest to the top first.
  [[nodiscard]] std::vector<std::string> sources(const std::string& extensions) const {
    static const RE2 test(R"((^|[/._])(tests?|spec|conftest)[/._])");
    const RE2 wanted(R"(\.()" + extensions + ")$");
    std::vector<std::string> out;
    std::ranges::copy_if(names_, std::back_inserter(out), [&](const std::string& name) {
      return is_plain_path(name) && RE2::PartialMatch(name, wanted) && !RE2::PartialMatch(name, test) &&
             is_project_folder(name.substr(0, name.rfind('/') + 1));
    });
    std::ranges::sort(out, {}, [](const std::string& name) {
      return std::pair(std::ranges::count(name, '/'), std::string_view(name));
    });
    out.resize(std::min(out.size(), kMaxReadSources));
    return out;
  }

  [[nodiscard]] std::string procfile(const std::string& process) const {
    return captured(text("Procfile"), "^" + process + R"(:[ \t]*(\S.*?)\s*$)");
  }

  // Folders that use pip share the active virtual environment at the top; the others have their own.
  [[nodiscard]] std::string python() const {
    return !is_top() && (has("uv.lock") || has("poetry.lock")) ? ".venv/bin/python" : "python3";
  }

 private:
  const ProductSources& sources_;
  const std::string prefix_;
  std::set<std::string> names_;
};

MaybeProduct django_product(const ProjectFolder& folder) {
  if (!folder.says("manage.py", "DJANGO_SETTINGS_MODULE|execute_from_command_line")) return std::nullopt;
  const std::string manage = folder.python() + " manage.py ";
  return ProductGuess{manage + "runserver --noreload $PORT", "manage.py", manage + "migrate --noinput"};
}

MaybeProduct rails_product(const ProjectFolder& folder) {
  if (!folder.has("config.ru") || !folder.says("config/application.rb", "Rails::Application"))
    return std::nullopt;
  // A server that was killed leaves its number behind, which the next sandbox gives out again.
  return ProductGuess{"rm -f tmp/pids/server.pid && bundle exec rails server --port $PORT",
                      "config/application.rb",
                      folder.has("config/database.yml") ? "bundle exec rails db:prepare" : ""};
}

class PackageJson {
 public:
  explicit PackageJson(const ProjectFolder& folder) : folder_(folder) {
    if (auto parsed = parse_json(folder.text("package.json")); parsed.ok() && parsed->is_map())
      file_ = std::move(*parsed);
    InstallPlace place;
    place.files = {[&](const std::string& name) { return folder.has(name); },
                   [&](const std::string& name) { return folder.text(name); }};
    place.has_program = [](std::string_view) { return false; };
    for (const Installer& one : installers_of(place)) {
      if (one.language == "JavaScript") manager_ = one.program;
    }
  }

  // What has to come before a command that serves the results of a build.
  [[nodiscard]] std::string build() const { return script("build").empty() ? "" : run("build") + " && "; }

  [[nodiscard]] MaybeProduct product() const {
    if (is_tool_or_library()) return std::nullopt;
    std::string command = by_start();
    if (command.empty()) command = by_framework();
    return command.empty() ? MaybeProduct() : ProductGuess{command, "package.json"};
  }

 private:
  [[nodiscard]] std::string entry(const char* section, const char* name) const {
    const Value* map = file_.find(section);
    return map != nullptr && map->is_map() ? std::string(map->string_or(name, "")) : "";
  }
  [[nodiscard]] std::string script(const char* name) const { return entry("scripts", name); }
  [[nodiscard]] bool lists(const char* section, std::initializer_list<const char*> names) const {
    return std::ranges::any_of(names, [&](const char* name) { return !entry(section, name).empty(); });
  }
  [[nodiscard]] bool uses(std::initializer_list<const char*> names) const {
    return lists("dependencies", names) || lists("devDependencies", names);
  }
  [[nodiscard]] std::string run(const std::string& name) const {
    return manager_ + (name == "start" && manager_ != "bun" ? " " : " run ") + name;
  }
  // For a program that does not read PORT. A port in the script itself stays.
  [[nodiscard]] std::string run_on_port(const char* name) const {
    if (has_match(script(name), R"(\s(--port|-p)\b|[&|;])")) return run(name);
    return run(name) + (manager_ == "npm" ? " --" : "") + " --port $PORT";
  }

  [[nodiscard]] bool is_tool_or_library() const {
    if (uses({"electron", "react-native", "expo", "@types/vscode"})) return true;
    const Value* is_private = file_.find("private");
    if (is_private != nullptr && is_private->is_bool() && is_private->as_bool()) return false;
    return std::ranges::any_of(std::initializer_list<const char*>{"bin", "exports", "peerDependencies"},
                               [&](const char* key) { return file_.find(key) != nullptr; }) ||
           (file_.find("main") != nullptr && file_.find("files") != nullptr);
  }

  [[nodiscard]] bool has_server_code() const {
    if (lists("dependencies", {"express", "fastify", "koa", "hono", "elysia", "restify", "sails",
                               "@hapi/hapi", "@nestjs/core", "@adonisjs/core"}))
      return true;
    return std::ranges::any_of(folder_.sources("[cm]?[jt]s"), [&](const std::string& name) {
      return folder_.says(name, R"(\bcreateServer\(|\bBun\.serve\(|\b(app|server)\.listen\()");
    });
  }

  [[nodiscard]] std::string by_start() const {
    const std::string start = script("start");
    // It ends with its standard input unless CI is set.
    if (has_match(start, R"(\b(react-scripts|craco|react-app-rewired) start)"))
      return "CI=true BROWSER=none " + run("start");
    if (has_match(start, R"(\bng serve|\bvite( dev| serve|\s*$| -)|(astro|nux[ti]) dev|docusaurus start|)"
                         R"(gatsby develop|vue-cli-service serve|webpack(-dev-server| serve))"))
      return run_on_port("start");
    if (has_match(start, R"(\bnext( dev|\s*$)|\bnest start|\bparcel\b)")) return run("start");
    const bool serves = has_match(start, R"(\b(next|nuxt) start|\.output/server|\bserve\b|\bhttp[-.]server|)"
                                         R"(\b(vite|astro) preview)");
    if (start.empty() || (!serves && !has_server_code())) return "";
    const bool builds = has_match(script("prestart") + " " + start, R"((npm|yarn|bun)( run)? build)");
    return (builds ? "" : build()) + run("start");
  }

  [[nodiscard]] std::string by_framework() const {
    // Libraries and the assets of other frameworks are built with Vite too, but have no page.
    const bool has_page = folder_.has("index.html") || uses({"@sveltejs/kit", "astro", "nuxt"});
    // Its build would load the scripts from the site where it is published.
    const bool has_foreign_base =
        std::ranges::any_of(std::array{"js", "ts", "mjs", "mts"}, [&](const char* end) {
          return folder_.says(std::string("vite.config.") + end, R"(\bbase:\s*["'`](https?:)?//)");
        });
    if (has_page && has_foreign_base && has_match(script("dev"), R"(^vite( dev)?( -[^&|;]*)?$)"))
      return run("dev") + (manager_ == "npm" ? " --" : "") + " --base /";
    for (const char* name : {"preview", "serve"}) {
      if (has_page && has_match(script(name), R"(\b(vite|astro) preview)"))
        return build() + run_on_port(name);
      if (has_match(script(name), R"(\bnux[ti] preview)")) return build() + run(name);
    }
    for (const char* name : {"dev", "serve"}) {
      if (has_match(script(name), R"(\bnext( dev|\s*$))")) return run(name);
      if ((has_page && has_match(script(name), R"(\bvite( dev|\s*$| -)|(astro|nux[ti]) dev)")) ||
          has_match(script(name), "vue-cli-service serve"))
        return run_on_port(name);
    }
    return "";
  }

  const ProjectFolder& folder_;
  Value file_{Value::Map{}};
  std::string manager_ = "npm";
};

MaybeProduct node_product(const ProjectFolder& folder) {
  return folder.has("package.json") ? PackageJson(folder).product() : std::nullopt;
}

MaybeProduct procfile_product(const ProjectFolder& folder) {
  const std::string web = folder.procfile("web");
  if (web.empty()) return std::nullopt;
  ProductGuess out{web, "Procfile", folder.procfile("release")};
  if (!folder.has("package.json")) return out;
  // As the platforms that read a Procfile do.
  const std::string path = "PATH=$PWD/node_modules/.bin:$PATH && ";
  out.run = path + PackageJson(folder).build() + web;
  if (!out.seed.empty()) out.seed = path + out.seed;
  return out;
}

MaybeProduct flask_or_fastapi_product(const ProjectFolder& folder) {
  if (folder.says("pyproject.toml", R"(^\[(project|tool\.poetry)\.scripts\])") ||
      folder.says("setup.py", "console_scripts") || folder.says("setup.cfg", "console_scripts"))
    return std::nullopt;
  const std::string python = folder.python() + " -m ";
  const std::string alembic = folder.has("alembic.ini") ? python + "alembic upgrade head" : "";
  for (const std::string& name : folder.sources("py")) {
    if (const std::string part = name.substr(0, name.find('/') + 1);
        !part.empty() && (folder.has(part + "requirements.txt") || folder.has(part + "pyproject.toml")))
      continue;  // a project of its own
    const std::string text = folder.text(name);
    const std::string framework = captured(text, R"(^[^#>\n]*= *(?:\w+\.)?(Flask|FastAPI)\()");
    if (framework.empty() || !has_match(text, "^(from|import) (flask|fastapi)")) continue;
    std::string variable = captured(text, R"(^(\w+)(?:: *\w+)? *= *(?:\w+\.)?)" + framework + R"(\()");
    if (variable.empty()) variable = captured(text, R"(^(app|application)(?:: *\w+)? *= *\w+\(\))");
    if (variable.empty() && !has_match(text, R"(^def create_app\()")) continue;
    if (framework == "Flask") {
      const std::string flask =
          "FLASK_APP=" + name + (variable.empty() ? "" : ":" + variable) + " " + python + "flask ";
      return ProductGuess{flask + "run --no-reload --port $PORT", name,
                          folder.has("migrations/alembic.ini") ? flask + "db upgrade" : alembic};
    }
    // A folder `src` is usually no package itself, unless the code imports it as one.
    const bool in_src =
        name.starts_with("src/") && !folder.has("src/__init__.py") && !has_match(text, R"(^from (src\b|\.))");
    std::string module = captured(name.substr(in_src ? 4 : 0), R"(^(.*?)(?:/__init__)?\.py$)");
    std::ranges::replace(module, '/', '.');
    module += variable.empty() ? ":create_app --factory" : ":" + variable;
    if (in_src) module += " --app-dir src";
    return ProductGuess{python + "uvicorn " + module + " --port $PORT", name, alembic};
  }
  return std::nullopt;
}

// The `web` of a Procfile that starts a program which the platform has compiled, with `command` in its place.
MaybeProduct compiled_in_procfile(const ProjectFolder& folder, const std::string& program_pattern,
                                  const std::string& command) {
  std::string variables;
  std::string program;
  std::string arguments;
  const RE2 line(R"(((?:\w+=\S* +)*)(?:\./)?()" + program_pattern + ")( .*|)");
  if (!RE2::FullMatch(folder.procfile("web"), line, &variables, &program, &arguments) || folder.has(program))
    return std::nullopt;
  return ProductGuess{variables + command + arguments, "Procfile"};
}

bool serves_http_in_go(const std::string& text) {
  const std::string code = R"(^\s*[^/\s].*)";
  if (has_match(text, R"("net/http/pprof")") && !has_match(text, R"(\.Handle(Func)?\()")) return false;
  return has_match(text, code + R"((\.ListenAndServe|http\.Serve)\()") ||
         (has_match(text, "gin-gonic/gin\"|labstack/echo|gofiber/fiber") &&
          has_match(text, code + R"(\.(Run|Start|Listen)\()"));
}

MaybeProduct go_product(const ProjectFolder& folder) {
  if (!folder.has("go.mod")) return std::nullopt;
  std::map<std::string, std::string> programs;  // by package: the file with main()
  std::set<std::string> serving;                // packages
  for (const std::string& name : folder.sources("go")) {
    const std::string text = folder.text(name);
    const std::string package = name.find('/') == std::string::npos ? "." : "./" + captured(name, "(.*)/");
    if (has_match(text, R"(^// ?(go:|\+)build (ignore|tools))")) continue;
    if (has_match(text, R"(^package main\b)") && has_match(text, R"(^func main\(\))"))
      programs.emplace(package, name);
    if (serves_http_in_go(text)) serving.insert(package);
  }
  // Of several programs, the one that listens itself; else the one that is named like a server.
  if (programs.size() > 1) {
    const bool any_listens =
        std::ranges::any_of(programs, [&](const auto& one) { return serving.contains(one.first); });
    std::erase_if(programs, [&](const auto& one) {
      return any_listens ? !serving.contains(one.first) : !has_match(one.first, "/(server|web|api|app)$");
    });
  }
  if (programs.size() != 1) return std::nullopt;
  const auto& [package, file] = *programs.begin();
  if (!folder.procfile("web").empty()) {
    const std::string path =
        package == "." ? captured(folder.text("go.mod"), R"(^module (\S+?)(?:/v\d+)?\s*$)") : package;
    const std::string name = RE2::QuoteMeta(path.substr(path.rfind('/') + 1));
    return compiled_in_procfile(folder, R"(bin/\S+|main|)" + name, "go run " + package);
  }
  // A program with subcommands needs one, and is seldom a server.
  if (serving.empty() ||
      folder.says("go.mod", R"((spf13/cobra|urfave/cli|alecthomas/k(ong|ingpin))\S* \S+\s*$)"))
    return std::nullopt;
  return ProductGuess{"go run " + package, file};
}

MaybeProduct rust_product(const ProjectFolder& folder) {
  if (!folder.has("Cargo.toml")) return std::nullopt;
  if (const std::string web = folder.procfile("web"); !web.empty()) {
    const std::string program = captured(web, R"(target/release/(\w[\w-]*))");
    return compiled_in_procfile(folder, R"(target/release/\w[\w-]*)", "cargo run --bin " + program + " --");
  }
  if (!folder.has("src/main.rs")) return std::nullopt;
  const std::string manifest = folder.text("Cargo.toml");
  const auto section = [&](const std::string& name) {
    return captured(manifest, R"((?s)^\[)" + name + R"(\](.*?)(?:^\[|\z))");
  };
  const std::string frameworks = "(axum|actix-web|rocket|warp|poem|salvo|tide|ntex|rouille|tiny_http)";
  const std::string line = captured(section("dependencies"), "^(" + frameworks + "[ .=].*)");
  const bool serves =
      (!line.empty() && !has_match(line, "optional *= *true")) ||
      has_match(manifest, R"(^\[dependencies\.)" + frameworks + R"(\])") ||
      (folder.says("src/main.rs", "TcpListener::bind") && folder.says("src/main.rs", "HTTP/1"));
  if (!serves || folder.says("src/main.rs", R"(\b[Ss]ubcommand\b)")) return std::nullopt;
  const std::string package = captured(section("package"), R"re(^name *= *"(\w[\w-]*)")re");
  const bool is_one_of_several = !package.empty() && !has_match(manifest, R"(^\[\[bin\]\]|^default-run)") &&
                                 std::ranges::any_of(folder.sources("rs"), [](const auto& name) {
                                   return name.starts_with("src/bin/");
                                 });
  return ProductGuess{is_one_of_several ? "cargo run --bin " + package : "cargo run", "Cargo.toml"};
}

MaybeProduct product_of(const ProjectFolder& folder) {
  // The Procfile of the first four counts on a platform, which collects assets or builds the program.
  for (const auto find : {django_product, rails_product, go_product, rust_product, procfile_product,
                          node_product, flask_or_fastapi_product}) {
    if (MaybeProduct found = find(folder)) return found;
  }
  return std::nullopt;
}

}  // namespace

std::optional<ProductGuess> guess_product(const ProductSources& sources) {
  const ProjectFolder top(sources, "");
  if (MaybeProduct found = product_of(top)) return found;
  // In a package, a server further down is its documentation or a test project.
  const bool is_package = top.has("package.json") || top.has("go.mod") || top.has("Cargo.toml") ||
                          top.has("Gemfile") || top.has("setup.py") ||
                          top.says("pyproject.toml", R"(^\[build-system\])");
  std::set<std::string> folders;
  for (const std::string& path : sources.files) {
    const std::string folder = path.substr(0, path.find('/') + 1);
    if (is_plain_path(folder) && is_project_folder(folder) && folders.size() < kMaxProductFolders &&
        (!is_package || path == "src/manage.py"))
      folders.insert(folder);
  }
  MaybeProduct only;
  for (const std::string& folder : folders) {
    MaybeProduct found = product_of(ProjectFolder(sources, folder));
    if (!found) continue;
    if (only) return std::nullopt;  // a frontend and a backend: somebody has to say how they meet
    const std::string enter = "cd " + folder + " && ";
    only = {enter + found->run, folder + found->by, found->seed.empty() ? "" : enter + found->seed};
  }
  return only;
}

}  // namespace ez::environments
