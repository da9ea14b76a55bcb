// A person's registries of crates, and their cache of crates.
#include <algorithm>
#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/rust/parts.h"
#include "languages/text.h"

namespace ez::languages::rust {
namespace {

constexpr std::string_view kSparse = "sparse+";

Value cargo_file(const std::string& name) {
  const std::string text = text_of_file(cargo_home() / (name + ".toml"));
  return parse_manifest(".toml", text.empty() ? text_of_file(cargo_home() / name) : text);
}

std::string toml_text(std::string_view text) { return to_json(Value(std::string(text))); }

class CargoSettings {
 public:
  explicit CargoSettings(OwnRegistries& out) : out_(out) {}

  // `origin` is empty for the project's file, which a sandbox has itself.
  void read(const Value& settings, const std::string& origin) {
    for (const auto& [name, entry] : entries_at(settings, "registries")) {
      const std::string index = add(entry.string_or("index", ""), name, entry, origin);
      if (!origin.empty() && !index.empty())
        settings_ += "[registries." + toml_text(name) + "]\nindex = " + toml_text(index) + "\n";
    }
    for (const auto& [name, entry] : entries_at(settings, "source")) {
      const std::string index = add(entry.string_or("registry", ""), name, entry, origin);
      const std::string_view other = entry.string_or("replace-with", "");
      const Value& replacement = member_at(member_at(settings, "source"), other);
      const bool is_on_disk = replacement.is_map() && replacement.find("registry") == nullptr;
      if (origin.empty() || is_on_disk || (index.empty() && other.empty())) continue;
      settings_ += "[source." + toml_text(name) + "]\n" +
                   (index.empty() ? "" : "registry = " + toml_text(index) + "\n") +
                   (other.empty() ? "" : "replace-with = " + toml_text(other) + "\n");
    }
  }

  void write() {
    if (!tokens_.empty()) {
      settings_ += "[registry]\nglobal-credential-providers = [\"cargo:token\"]\n";
      out_.files[".cargo/credentials.toml"] = tokens_;
    }
    if (!settings_.empty()) out_.files[".cargo/config.toml"] = settings_;
  }

 private:
  std::string add(std::string_view index, const std::string& name, const Value& entry,
                  const std::string& origin) {
    if (!index.starts_with(kSparse)) return contains(index, "@") ? "" : std::string(index);
    std::string variable = "CARGO_REGISTRIES_" + upper(name) + "_TOKEN";
    std::ranges::replace(variable, '-', '_');
    std::string token = own_variable(variable.c_str());
    const std::string holder = token.empty() ? short_path(cargo_home()) : "$" + variable;
    if (token.empty())
      token = member_at(member_at(credentials_, "registries"), name)
                  .string_or("token", entry.string_or("token", ""));
    const std::string line =
        "[registries." + toml_text(name) + "]\ntoken = " + toml_text(kTokenOfProxy) + "\n";
    if (!token.empty() && !contains(tokens_, line)) tokens_ += line;
    return std::string(kSparse) + out_.add(std::string(index.substr(kSparse.size())),
                                           token.empty() ? origin : holder,
                                           token.empty() ? "" : "Authorization: " + token);
  }

  OwnRegistries& out_;
  const Value credentials_ = cargo_file("credentials");
  std::string settings_, tokens_;
};

void read_cargo_registries(const Checkout& checkout, OwnRegistries& out) {
  CargoSettings settings(out);
  settings.read(cargo_file("config"), short_path(cargo_home() / "config.toml"));
  settings.read(parse_manifest(".toml", checkout.text(".cargo/config.toml")), "");
  settings.write();
}

// With their entries of the index, without which Cargo asks the registry.
NamedTexts cargo_downloads(const Checkout& checkout) {
  static const RE2 kCrate(R"re((?m)^name = "([\w-]+)"\r?\nversion = "([\w.+-]+)"\r?\nsource = )re");
  const std::string lock = checkout.text("Cargo.lock");
  NamedTexts files;
  const auto add = [&](const std::string& path) {
    files.emplace_back(cargo_home() / path, ".cargo/" + path);
  };
  for (const std::filesystem::path& cache : entries_of_folder(cargo_home() / "registry/cache")) {
    const std::string registry = cache.filename();
    re2::StringPiece rest(lock);
    const std::size_t before = files.size();
    for (std::string name, version; RE2::FindAndConsume(&rest, kCrate, &name, &version);) {
      if (!is_present(cache / (name + "-" + version + ".crate"))) continue;
      add("registry/cache/" + registry + "/" + name + "-" + version + ".crate");
      const std::string prefix = name.size() < 3    ? std::to_string(name.size())
                                 : name.size() == 3 ? "3/" + name.substr(0, 1)
                                                    : name.substr(0, 2) + "/" + name.substr(2, 2);
      add("registry/index/" + registry + "/.cache/" + lower(prefix + "/" + name));
    }
    if (files.size() > before) add("registry/index/" + registry + "/config.json");
  }
  return files;
}

}  // namespace

std::filesystem::path cargo_home() { return folder_named_by("CARGO_HOME", ".cargo"); }

void add_registries(Ecosystem& out) {
  out.checkout.registries = read_cargo_registries;
  out.checkout.downloads = cargo_downloads;
}

}  // namespace ez::languages::rust
