// Go with its modules.
#include <algorithm>
#include <map>
#include <set>
#include "base/re2_text.h"
#include "languages/go/parts.h"
#include "languages/text.h"

namespace ez::languages::go {
namespace {

std::optional<Project> detect_go(const FileTree& folder) {
  if (!folder.has("go.mod")) return std::nullopt;
  Project out = tested_by("Go", "go.mod", "go", {"go test ./..."});
  out.network = folder.has("go.sum") && !folder.has("vendor/");
  out.only_builds = folder.files("", "_test.go").empty();
  if (out.only_builds) out.evidence = Evidence::kSources;
  return out;
}

// Go's build cache is addressed by content. With what the tests import in it, a check compiles only the
// project's changed packages. Other flags or variables would need other entries.
std::optional<Installer> go_installer(const InstallPlace& place) {
  const std::string commands = "\n" + std::string(place.commands);
  const bool tests = commands.find("\ngo test ./...") != std::string::npos ||
                     commands.find("&& go test ./...") != std::string::npos;
  const bool locked = place.files.has("go.sum");
  if (!locked && !(tests && place.files.has("go.mod"))) return std::nullopt;
  Installer out{locked ? "go.sum" : "go.mod",
                locked,
                "go",
                "go",
                locked ? "go mod download" : "the build cache of Go",
                locked ? "go mod download" : "go version"};
  out.renewal = {out.setup};
  out.build =
      tests ? "go test -count=1 -exec true ./... > /dev/null || true" : "go build -o /dev/null ./... || true";
  return out;
}

bool serves_http_in_go(const std::string& text) {
  const std::string code = R"(^\s*[^/\s].*)";
  if (has_match(text, R"("net/http/pprof")") && !has_match(text, R"(\.Handle(Func)?\()")) return false;
  return has_match(text, code + R"((\.ListenAndServe|http\.Serve)\()") ||
         (has_match(text, "gin-gonic/gin\"|labstack/echo|gofiber/fiber") &&
          has_match(text, code + R"(\.(Run|Start|Listen)\()"));
}

std::optional<ProductGuess> go_product(const FileTree& folder) {
  if (!folder.has("go.mod")) return std::nullopt;
  std::map<std::string, std::string> programs;  // by package: the file with main()
  std::set<std::string> serving;                // packages
  for (const std::string& name : product_sources(folder, "go")) {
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
  if (!procfile_command(folder, "web").empty()) {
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

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = out.protected_manifests = out.hiding_manifests = "go.mod";
  out.detect = detect_go;
  out.registry = "go";
  out.dependency_lists = {{R"(go\.mod)", "", R"(([\w.~/-]+)[ \t]+(v\d\S*))", R"(^require\s*(\([^)]*\)|.+))"}};
  out.products = {{ProductKind::kCompiled, go_product}};

  out.installer = go_installer;
  out.lock_files = out.protected_locks = "go.sum";
  out.needs_network = "go get";
  out.lock_tools = {{"go.sum", "go mod tidy"}};
  out.test_settings = "go.work";
  out.redirects_package = R"((?:\s+v\S+)?\s*=>)";
  out.linter_settings = ".golangci.*";

  out.programs = "go gofmt golangci-lint staticcheck gotestsum";
  out.tools = {{"go", "go golang", "version", 2, ".go-version",
                [] { return Paths{own_variable("HOME") + "/.goenv/versions"}; }}};
  out.installations = {{"pkg/tool", "bin pkg src lib api misc go.env VERSION"}};
  out.test_commands = "go test";
  add_registries(out);
  out.is_library = [](const FileTree& top) { return top.has("go.mod") && !top.has("main.go"); };
  add_runners(out);
  return {out};
}

}  // namespace ez::languages::go
