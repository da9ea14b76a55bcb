// The tools of Rust.
#include "languages/commands.h"
#include "languages/text.h"

namespace ez::languages::rust {
namespace {

// Without a lock file, Cargo would ask the registry.
std::string with_fetched_crates(const FileTree& top, const std::string& folder, const std::string& command) {
  const std::string start = captured(command, R"(\A(cargo (?:test|clippy|check))\b)");
  if (start.empty() || contains(command, "--offline") || folder_with(top, folder, "Cargo.lock"))
    return command;
  return start + " --offline" + command.substr(start.size());
}

}  // namespace

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"rust", "*.rs *.toml Cargo.lock *.sql"};
  out.wrappers = {{R"(cargo \+\S+ )", "cargo "}};
  out.tools = {{kPublish, "cargo (?:publish|release)"},
               {kNeedsNetwork, "cargo (?:audit|deny|outdated|semver-checks)"},
               {kNeedsDocker, "cross test"},
               {kLeftOut,
                "rustup|grcov|cargo llvm-cov (?:report|clean|show-env)"
                "|cargo (?:install|binstall|update|fetch|generate-lockfile|clean)"},
               {kBuild, "cargo (?:build|doc|.* --no-run)"},
               {kMeasures, "cargo (?:bench|fuzz|mutants)"},
               {kSubset, R"(cargo test.* (?:--target|-Z\S*)(?:=\S+)?)"},
               {kHarmless, "(?:rustc|cargo) -[vV]+"},
               {kTest, "cargo (?:test|nextest run|llvm-cov|tarpaulin)"},
               {kFormat, "(?:cargo fmt|rustfmt).* --check"},
               {kRewrite, "cargo (?:fmt|fix)|cargo clippy.* --fix"},
               {kLint, "cargo (?:clippy|machete)"},
               {kTypes, "cargo check"}};
  out.changes = {{R"(^(cargo (?:llvm-cov )?nextest.*) (?:--profile|-P)[ =]\S+)", R"(\1)"},
                 {"^cargo (?:nextest run|llvm-cov(?: nextest| test)?|tarpaulin)", "cargo test"},
                 {" --(?:lcov|html|codecov|cobertura|no-report|ignore-tests|locked|(?:output-path"
                  R"(|output-dir|out|timeout|retries|engine)[ =]\S+))",
                  ""}};
  out.actions = {{"actions-rs/cargo clechasseur/rs-cargo", "cargo ${{ inputs.command }} ${{ inputs.args }}"},
                 {"actions-rs/clippy-check clechasseur/rs-clippy-check", "cargo clippy ${{ inputs.args }}"},
                 {"actions-rust-lang/rustfmt", "cargo fmt --all --check"},
                 {"embarkstudios/cargo-deny-action", "cargo deny check"}};
  out.needs = {{R"(\bcargo (?:\+(?:[^s]|stable-)|miri |.* -Z))", "needs another toolchain"}};
  out.with_packages = with_fetched_crates;
  return out;
}

}  // namespace ez::languages::rust
