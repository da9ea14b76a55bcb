#include "workplace/product/product_use.h"

#include <algorithm>

#include "base/embedded_file.h"
#include "languages/text.h"
#include "project/commit_tree.h"
#include "project/product_guess.h"
#include "sandbox/files.h"

namespace ez::workplace {
std::span<const EmbeddedFile> acceptance_files();
}

namespace ez::agents {
namespace {

constexpr std::size_t kMaxProductFileBytes = 1 << 20;
constexpr std::int64_t kBuildingStartMs = 600'000;
constexpr std::uint16_t kJoinedPort = 8099;  // many backends insist on the usual one

std::string text_in_tree(const std::string& tree, const std::string& path) {
  const auto file = open_beneath(tree, path);
  if (!file.ok()) return "";
  auto text = read_all(file->get(), kMaxProductFileBytes);
  return text.ok() ? std::move(*text) : "";
}

Result<std::optional<FoundProduct>> product_in(const protocol::WorkItem& item,
                                               const project::FileTree& tree) {
  if (item.environment.is_map()) {
    EZ_ASSIGN(const orchestration::Environment own, orchestration::parse_environment(item.environment));
    if (own.product) return std::optional(FoundProduct{*own.product, "the workflow"});
  }
  const std::string file(orchestration::kEnvironmentFile);
  if (const std::string text = tree.text(file); !text.empty()) {
    const auto written = orchestration::parse_environment_file(text);
    if (!written.ok()) return Error(Code::ProductFailed, written.error().message());
    if (written->product) return std::optional(FoundProduct{*written->product, file});
  }
  const auto guess = project::guess_product(tree);
  if (!guess) return std::optional<FoundProduct>();
  FoundProduct found{{.run = guess->run, .seed = guess->seed}, guess->by};
  if (languages::has_match(guess->run, "run build|spring-boot:run|bootRun"))
    found.product.timeout_ms = kBuildingStartMs;
  return std::optional(std::move(found));
}

}  // namespace

Result<std::optional<FoundProduct>> find_product(const protocol::WorkItem& item, const std::string& tree) {
  const auto read = [&](const std::string& path) { return text_in_tree(tree, path); };
  EZ_ASSIGN(auto found, product_in(item, project::folder_tree(tree, project::kWithProduct, read)));
  if (found && found->product.port == 0 && is_joined(found->product)) found->product.port = kJoinedPort;
  return found;
}

bool lacks_product(const protocol::WorkItem& item) {
  const auto git = Git::open(item.workspace.repository);
  if (!git.ok()) return false;
  const auto tree = project::commit_tree(*git, item.workspace.base, project::kWithProduct);
  if (!tree.ok() || tree->has(".gitmodules")) return false;
  const auto found = product_in(item, *tree);
  return found.ok() && !*found;
}

bool is_joined(const orchestration::Product& product) {
  return product.run.find("ez-join") != std::string::npos;
}

Error no_product() {
  return Error(Code::ProductFailed,
               "nothing says how the product starts: write `product: {run: COMMAND}` in " +
                   std::string(orchestration::kEnvironmentFile) +
                   ", or let an agent do it with `ez env setup 'Describe how the product starts'`",
               "docs/agents/product.md has the keys, and the projects that need none.");
}

ProductUse product_use_of(std::string_view command) {
  return {command.find(kProductVariable) != std::string_view::npos,
          command.find("ez-accept") != std::string_view::npos,
          command.find(std::string(kProductVariable) + "=") != std::string_view::npos};
}

bool names_live_product(const protocol::WorkItem& item) {
  return std::ranges::any_of(item.env, [](const auto& one) { return one.first == kProductVariable; });
}

Status write_acceptance_tools(const std::string& ez_dir) {
  EZ_TRY(make_folders(ez_dir + "/acceptance"));
  for (const EmbeddedFile& file : workplace::acceptance_files())
    EZ_TRY(write_file(ez_dir + "/" + std::string(file.path), file.bytes, file.executable ? 0755 : 0644));
  return {};
}

void show_acceptance_tools(const std::string& ez_dir, SandboxSpec& spec) {
  if (std::ranges::count(spec.mounts, "/ez/acceptance", &SandboxMount::target) != 0) return;
  spec.mounts.push_back({ez_dir + "/acceptance", "/ez/acceptance", false});
  std::string path;
  for (const auto& [name, value] : spec.environment) {
    if (name == "PATH") path = value;
  }
  spec.environment.emplace_back("PATH", "/ez/acceptance:" + path);
}

}  // namespace ez::agents
