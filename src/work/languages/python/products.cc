// How an application of Django, Flask or FastAPI starts.
#include <algorithm>
#include "languages/python/parts.h"
#include "languages/text.h"

namespace ez::languages::python {
namespace {

// Folders that use pip share the active virtual environment at the top; the others have their own.
std::string python_of(const FileTree& folder) {
  return !folder.is_top() && folder.has_any("uv.lock poetry.lock") ? ".venv/bin/python" : "python3";
}

// A default for the variable from which ALLOWED_HOSTS is made: a list of hosts, or the site's own address.
std::string django_host_variable(const FileTree& folder) {
  const std::string hosts =
      captured(django_settings(folder), R"(^ALLOWED_HOSTS\b[^=\n]*=(.*(?:\n[ \t].*)*))");
  const std::string name =
      captured(hosts, R"((?:env[\w.]*|config)[(\[]\s*["']([A-Z_]*(?:HOSTS?|DOMAIN))["'])");
  if (name.empty() || contains(hosts, "json")) return "";
  const bool allows_own = has_match(hosts, R"((?:^|\[)\s*["']127\.0\.0\.1["'],)");
  return name + "=${" + name + ":-" +
         (name.ends_with("HOSTS") ? "*"
          : allows_own            ? "127.0.0.1:$PORT"
                                  : "127.0.0.1") +
         "} ";
}

std::optional<ProductGuess> django_product(const FileTree& folder) {
  if (!is_django_script(folder, "manage.py")) return std::nullopt;
  const std::string manage = python_of(folder) + " manage.py ";
  return ProductGuess{django_host_variable(folder) + manage + "runserver --noreload $PORT", "manage.py",
                      manage + "migrate --noinput"};
}

std::optional<ProductGuess> flask_or_fastapi_product(const FileTree& folder) {
  const Value project = folder.document("pyproject.toml");
  if (has_setting(project, "project.scripts") || has_setting(project, "tool.poetry.scripts") ||
      folder.says("setup.py", "console_scripts") || folder.says("setup.cfg", "console_scripts"))
    return std::nullopt;
  const std::string python = python_of(folder) + " -m ";
  const std::string alembic = folder.has("alembic.ini") ? python + "alembic upgrade head" : "";
  for (const std::string& name : product_sources(folder, "py")) {
    if (const std::string part = name.substr(0, name.find('/') + 1);
        !part.empty() && (folder.has(part + "requirements.txt") || folder.has(part + "pyproject.toml")))
      continue;  // a project of its own
    const std::string text = folder.text(name);
    const std::string framework = captured(text, R"(^[^#>\n]*= *(?:\w+\.)?(Flask|FastAPI)\()");
    if (framework.empty() || !has_match(text, "^(lazy )?(from|import) (flask|fastapi)")) continue;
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

std::optional<ProductGuess> alembic_migrations(const FileTree& folder) {
  if (!folder.has_any("alembic.ini migrations/alembic.ini")) return std::nullopt;
  if (auto found = flask_or_fastapi_product(folder)) return found;
  return ProductGuess{
      "", "",
      python_of(folder) + (folder.has("alembic.ini") ? " -m alembic upgrade head" : " -m flask db upgrade")};
}

}  // namespace

std::string django_settings(const FileTree& folder) {
  std::string module = captured(folder.text("manage.py"), R"(DJANGO_SETTINGS_MODULE["'],\s*["']([\w.]+))");
  std::ranges::replace(module, '.', '/');
  return folder.text(module + ".py");
}

bool is_django_script(const FileTree& folder, const std::string& path) {
  return folder.says(path, "DJANGO_SETTINGS_MODULE|execute_from_command_line");
}

void add_products(Ecosystem& out) {
  out.products = {{ProductKind::kFramework, django_product},
                  {ProductKind::kScript, flask_or_fastapi_product},
                  {ProductKind::kMigrations, alembic_migrations}};
  out.is_library = [](const FileTree& top) {
    return top.has_any("setup.py pyproject.toml") && !top.has_any("manage.py Dockerfile Procfile");
  };
  out.is_package = [](const FileTree& folder) {
    return folder.has("setup.py") || has_setting(folder.document("pyproject.toml"), "build-system");
  };
}

}  // namespace ez::languages::python
