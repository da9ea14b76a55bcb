// A person's module proxies, and their cache of modules.
#include <algorithm>
#include "base/ascii.h"
#include "base/split.h"
#include "languages/go/parts.h"
#include "languages/text.h"

namespace ez::languages::go {
namespace {

std::filesystem::path go_settings_file() {
  return folder_named_by("GOENV", folder_named_by("XDG_CONFIG_HOME", ".config") / "go/env");
}

void read_go_registries(const Checkout& /*checkout*/, OwnRegistries& out) {
  const std::string written = go_setting("GOPROXY");
  std::vector<std::string> proxies;
  // After `|` Go would ask the next proxy when one refuses.
  for (const std::string_view entry : words_of(written, ",| ")) {
    const std::string origin = own_variable("GOPROXY").empty() ? short_path(go_settings_file()) : "$GOPROXY";
    const bool is_public = authority_of(entry) == "proxy.golang.org";
    if (!entry.starts_with("file:"))
      proxies.push_back(is_public ? std::string(entry) : out.add(std::string(entry), origin));
  }
  std::string text = proxies.empty() ? "" : "GOPROXY=" + join_texts(proxies, ",") + "\n";
  for (const std::string name : {"GOPRIVATE", "GONOPROXY", "GONOSUMDB", "GOSUMDB", "GOINSECURE"}) {
    if (const std::string value = go_setting(name); !value.empty()) text += name + "=" + value + "\n";
  }
  if (!text.empty()) out.files[".config/go/env"] = text;
}

// Go compares each with go.sum when it unpacks it.
NamedTexts go_downloads(const Checkout& checkout) {
  const std::filesystem::path cache = module_cache();
  NamedTexts files;
  for (const std::string& line : lines_without_comments(checkout.text("go.sum"))) {
    const std::vector<std::string_view> words = words_of(line, " ");
    if (words.size() != 3 || contains(line, "..")) continue;
    const std::string_view version = words[1].substr(0, words[1].find('/'));
    std::string path = "/cache/download/";
    for (const char c : std::string(words[0]) + "/@v/" + std::string(version))
      path += c == lower(c) ? std::string(1, c) : std::string{'!', lower(c)};
    for (const std::string_view ending : words_of(version == words[1] ? ".zip .info" : ".mod", " "))
      files.emplace_back(cache.string() + path + std::string(ending),
                         "go/pkg/mod" + path + std::string(ending));
  }
  return files;
}

}  // namespace

std::string go_setting(const std::string& name) {
  const std::string value = own_variable(name.c_str());
  return value.empty() ? captured(text_of_file(go_settings_file()), "^" + name + R"(=(.*?)\s*$)") : value;
}

std::filesystem::path module_cache() {
  const std::string workspace = go_setting("GOPATH");
  std::filesystem::path cache = go_setting("GOMODCACHE");
  if (cache.empty())
    cache = (workspace.empty() ? own_variable("HOME") + "/go" : workspace.substr(0, workspace.find(':'))) +
            "/pkg/mod";
  return cache;
}

void add_registries(Ecosystem& out) {
  out.checkout.registries = read_go_registries;
  out.checkout.downloads = go_downloads;
}

}  // namespace ez::languages::go
