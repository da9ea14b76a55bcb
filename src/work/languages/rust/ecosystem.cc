// Rust with Cargo and rustup.
#include <algorithm>
#include "base/value_members.h"
#include "languages/rust/parts.h"
#include "languages/text.h"

namespace ez::languages::rust {
namespace {

std::optional<Project> detect_cargo(const FileTree& folder) {
  if (!folder.has("Cargo.toml")) return std::nullopt;
  const bool locked = folder.has("Cargo.lock");
  Project out = tested_by("Rust", "Cargo.toml", "cargo", {"cargo test"});
  out.network = locked ? folder.says("Cargo.lock", "source = ") : folder.says("Cargo.toml", "dependencies");
  if (!locked && out.network) out.verify = "cargo test --offline";
  return out;
}

// What compiles the project itself may fail: an agent may be there to fix just that.
std::optional<Installer> rust_installer(const InstallPlace& place) {
  const bool locked = place.files.has("Cargo.lock");
  if (!locked && !place.files.says("Cargo.toml", "dependencies") &&
      !place.files.says("Cargo.toml", "members"))
    return std::nullopt;
  Installer out{locked ? "Cargo.lock" : "Cargo.toml", locked, "cargo", "crates", "cargo fetch"};
  out.setup = locked ? "cargo fetch --locked" : "cargo fetch";
  if (locked) out.build = "cargo build --locked --offline --all-targets || true";
  out.leaves_programs = locked;
  out.renewal = {out.setup};
  out.offline = {{"CARGO_NET_OFFLINE", "true"}};
  return out;
}

std::optional<ProductGuess> rust_product(const FileTree& folder) {
  if (!folder.has("Cargo.toml")) return std::nullopt;
  if (const std::string web = procfile_command(folder, "web"); !web.empty()) {
    const std::string program = captured(web, R"(target/release/(\w[\w-]*))");
    return compiled_in_procfile(folder, R"(target/release/\w[\w-]*)", "cargo run --bin " + program + " --");
  }
  if (!folder.has("src/main.rs")) return std::nullopt;
  const Value manifest = folder.document("Cargo.toml");
  const auto is_required = [&](std::string_view crate) {
    const Value* entry = member_at(manifest, "dependencies").find(crate);
    return entry != nullptr && !entry->bool_or("optional", false);
  };
  const auto frameworks = words_of("axum actix-web rocket warp poem salvo tide ntex rouille tiny_http", " ");
  const bool serves =
      std::ranges::any_of(frameworks, is_required) ||
      (folder.says("src/main.rs", "TcpListener::bind") && folder.says("src/main.rs", "HTTP/1"));
  if (!serves || folder.says("src/main.rs", R"(\b[Ss]ubcommand\b)")) return std::nullopt;
  const std::string package(member_at(manifest, "package").string_or("name", ""));
  const bool is_one_of_several = is_plain_path(package) && folder.has("src/bin/") &&
                                 !has_setting(manifest, "bin") &&
                                 !has_setting(manifest, "package.default-run");
  return ProductGuess{is_one_of_several ? "cargo run --bin " + package : "cargo run", "Cargo.toml"};
}

bool keeps_cargo_settings(const ManifestChange& change) {
  return changes_only(change, R"(^(package|features)\.|dependencies\.)",
                      R"(^package\.(autotests|metadata)\.)");
}

std::filesystem::path rustup_folder() { return folder_named_by("RUSTUP_HOME", ".rustup"); }

std::string toolchain_channel(std::string_view text) {
  const Value file = parse_manifest("rust-toolchain.toml", text);
  return std::string(member_at(file, "toolchain").string_or("channel", ""));
}

std::vector<DefaultVersion> behind_rustup(const std::filesystem::path& folder) {
  const std::filesystem::path cargo = real_path_of(folder / "cargo");
  if (std::error_code failed; !std::filesystem::equivalent(cargo, cargo.parent_path() / "rustup", failed))
    return {};
  const Value settings = parse_manifest("settings.toml", head_of_file(rustup_folder() / "settings.toml"));
  std::string chosen = own_variable("RUSTUP_TOOLCHAIN");
  if (chosen.empty()) chosen = settings.string_or("default_toolchain", "");
  return {{rustup_folder() / "toolchains", chosen}};
}

std::optional<Mutant> cargo_mutant(const Value& outcome) {
  const std::string_view summary = outcome.string_or("summary", "");
  if (!is_listed("CaughtMutant Timeout MissedMutant", summary)) return std::nullopt;
  const Value& mutant = member_at(member_at(outcome, "scenario"), "Mutant");
  const std::string replacement(mutant.string_or("replacement", ""));
  return Mutant{std::string(mutant.string_or("file", "")),
                member_at(member_at(mutant, "span"), "start").int_or("line", 0), summary != "MissedMutant",
                replacement.empty() ? "deleted" : "replaced with " + replacement};
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = out.protected_manifests = "Cargo.toml";
  out.detect = detect_cargo;
  out.registry = "crates";
  out.dependency_lists = {{R"(Cargo\.toml)", R"((?:workspace\.|target\..*\.)?(?:dev-|build-)?dependencies)"}};
  out.package_folders = "**/target/debug/ **/target/release/ **/target/CACHEDIR.TAG .rustc_info.json";
  out.products = {{ProductKind::kCompiled, rust_product}};

  out.installer = rust_installer;
  out.lock_files = out.protected_locks = "Cargo.lock";
  out.lock_tools = {{"Cargo.lock", "cargo update --workspace"}};
  out.few_retries = {{"CARGO_NET_RETRY", "1"}};
  out.authority_variables = "CARGO_HTTP_CAINFO";
  out.installed = "target";

  out.generated_files = "/target/";
  out.test_settings = ".cargo/";
  out.linter_settings = "clippy.toml rustfmt.toml";
  out.redirects_package = R"(\s*=\s*\{\s*path\b)";
  out.keeps_settings = keeps_cargo_settings;

  out.programs = "rustc cargo rustdoc rustfmt cargo-fmt cargo-clippy cargo-nextest cargo-insta";
  out.tools = {{"rustc", "rust", "--version", 2, "rust-toolchain.toml rust-toolchain",
                [] { return Paths{rustup_folder() / "toolchains"}; }, toolchain_channel}};
  out.tools.front().same_version = "cargo";
  out.installations = {{"lib/rustlib", "bin lib libexec"}};
  out.libraries = {{"rustc", "lib/rustlib lib/librustc* lib/libstd* lib/libLLVM*"}};
  out.proxies = "rustup";
  out.behind_proxies = behind_rustup;
  out.credentials = ".cargo/credentials.toml";
  out.test_commands = "cargo test";
  out.mutation_tools = {{"mutants.out/outcomes.json", "outcomes", cargo_mutant}};
  add_registries(out);
  out.is_library = [](const FileTree& top) { return top.has("Cargo.toml") && !top.has("src/main.rs"); };
  add_runners(out);
  return {out};
}

}  // namespace ez::languages::rust
