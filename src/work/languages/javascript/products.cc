// How a server or a web application of Node.js starts.
#include <algorithm>
#include <array>
#include "base/value_members.h"
#include "languages/javascript/parts.h"
#include "languages/text.h"

namespace ez::languages::javascript {
namespace {

constexpr std::string_view kServerCode =
    R"(\bcreateServer\(|\bBun\.serve\(|\b(app|server)\.listen\(|\bserve\b.* from .bun\b)";

class PackageJson {
 public:
  explicit PackageJson(const FileTree& folder) : folder_(folder), file_(folder.document("package.json")) {
    const auto has_program = [](std::string_view) { return false; };
    if (const auto installer = javascript_installer({folder, has_program, ""})) manager_ = installer->program;
  }

  // What has to come before a command that serves the results of a build.
  [[nodiscard]] std::string build() const { return script("build").empty() ? "" : run("build") + " && "; }

  [[nodiscard]] std::optional<ProductGuess> product() const {
    if (is_tool_or_library()) return std::nullopt;
    std::string command = by_start();
    if (command.empty()) command = by_framework();
    if (command.empty()) command = by_runtime();
    if (command.empty()) return std::nullopt;
    ProductGuess out{command, "package.json"};
    out.is_frontend = renders_on_server() || folder_.has_any("index.html angular.json") ||
                      uses({"react-scripts", "@vue/cli-service", "webpack-dev-server"});
    if (out.is_frontend && !folder_.is_top()) out.join_options = join_options();
    return out;
  }

  [[nodiscard]] std::string migrations() const {
    if (uses({"prisma"}) && folder_.has("prisma/"))
      return tool() + (folder_.has("prisma/migrations/") ? "prisma migrate deploy" : "prisma db push");
    for (const char* name : {"db:migrate", "migrate", "migration:run", "db:push"}) {
      if (!script(name).empty()) return run(name);
    }
    if (uses({"drizzle-kit"})) return tool() + "drizzle-kit push";
    return folder_.has_any("knexfile.js knexfile.ts") ? tool() + "knex migrate:latest" : "";
  }

 private:
  [[nodiscard]] std::string entry(const char* section, const char* name) const {
    return std::string(member_at(file_, section).string_or(name, ""));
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
  [[nodiscard]] std::string tool() const { return manager_ == "bun" ? "bun run " : "npx --no-install "; }
  // For a program that does not read PORT. A port in the script itself stays.
  [[nodiscard]] std::string run_on_port(const char* name) const {
    if (has_match(script(name), R"(\s(--port|-p)\b|[&|;])")) return run(name);
    return run(name) + (manager_ == "npm" ? " --" : "") + " --port $PORT";
  }

  [[nodiscard]] bool is_tool_or_library() const {
    if (uses({"electron", "react-native", "expo", "@types/vscode"})) return true;
    if (file_.bool_or("private", false)) return false;
    return std::ranges::any_of(std::initializer_list<const char*>{"bin", "exports", "peerDependencies"},
                               [&](const char* key) { return file_.find(key) != nullptr; }) ||
           (file_.find("main") != nullptr && file_.find("files") != nullptr);
  }

  [[nodiscard]] bool has_server_code() const {
    if (lists("dependencies", {"express", "fastify", "koa", "hono", "elysia", "restify", "sails",
                               "@hapi/hapi", "@nestjs/core", "@adonisjs/core"}))
      return true;
    return std::ranges::any_of(product_sources(folder_, "[cm]?[jt]sx?"),
                               [&](const std::string& name) { return folder_.says(name, kServerCode); });
  }

  // Without a network the build of Next.js then fails; its development server takes another font.
  [[nodiscard]] bool loads_fonts() const {
    return std::ranges::any_of(folder_.files(), [&](const std::string& path) {
      return is_listed("layout _app font fonts", file_stem(path)) && folder_.says(path, "next/font/google");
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
    if (contains(start, "next start") && loads_fonts()) return tool() + "next dev";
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

  // A server whose sources run as they are.
  [[nodiscard]] std::string by_runtime() const {
    if (has_match(script("dev"), R"(^(\w+=\S* )*(bun|tsx|node|nodemon|ts-node(-dev)?) .*\.[cm]?[jt]sx?$)") &&
        has_server_code())
      return run("dev");
    const std::string entry_file(file_.string_or("module", "index.ts"));
    const bool serves = is_plain_path(entry_file) && folder_.says(entry_file, kServerCode);
    return manager_ == "bun" && serves ? "bun " + entry_file : "";
  }

  [[nodiscard]] bool renders_on_server() const {
    return uses({"next", "nuxt", "astro", "@sveltejs/kit", "@remix-run/react", "@react-router/serve"});
  }

  // Its settings tell where it expects the backend.
  [[nodiscard]] std::string join_options() const {
    std::string settings =
        file_.find("proxy") == nullptr ? "" : "proxy " + std::string(file_.string_or("proxy", ""));
    for (const std::string& path : folder_.files()) {
      if (fits_any({"vite.config.*", "vue.config.*", "n??t.config.*", "proxy.conf*", "src/setupProxy.js",
                    ".env.example", ".env.sample", ".env.development", "src/environments/*", "src/api.?s",
                    "src/config.?s"},
                   path))
        settings += "\n" + folder_.text(path);
    }
    const std::string port = captured(
        settings,
        R"((?i)(?:api|backend|server|proxy|target|destination).*//(?:localhost|127\.0\.0\.1):(\d{4,5}))");
    const std::string options = port.empty() ? "" : " --backend-port " + port;
    if (renders_on_server()) return options + " --backend-first";
    return has_match(settings, R"((?i)proxy|"target")") ? options : options + " --backend-path /api/";
  }

  const FileTree& folder_;
  const Value file_;
  std::string manager_ = "npm";
};

std::optional<ProductGuess> node_product(const FileTree& folder) {
  return folder.has("package.json") ? PackageJson(folder).product() : std::nullopt;
}

std::optional<ProductGuess> node_in_procfile(const FileTree& folder) {
  std::optional<ProductGuess> out = procfile_product(folder);
  if (!out || !folder.has("package.json")) return std::nullopt;
  // As the platforms that read a Procfile do.
  const std::string path = "PATH=$PWD/node_modules/.bin:$PATH && ";
  out->run = path + PackageJson(folder).build() + out->run;
  if (!out->seed.empty()) out->seed = path + out->seed;
  return out;
}

std::optional<ProductGuess> node_migrations(const FileTree& folder) {
  return ProductGuess{"", "", PackageJson(folder).migrations()};
}

}  // namespace

void add_products(Ecosystem& out) {
  out.is_library = [](const FileTree& top) {
    return top.has("package.json") && !top.document("package.json").bool_or("private", false);
  };
  out.products = {{ProductKind::kProcfile, node_in_procfile},
                  {ProductKind::kScript, node_product},
                  {ProductKind::kMigrations, node_migrations}};
}

}  // namespace ez::languages::javascript
