#include "workplace/product/product_use.h"

#include <algorithm>
#include <filesystem>

#include "base/embedded_file.h"
#include "environments/guess.h"
#include "environments/product_guess.h"
#include "sandbox/files.h"

namespace ez::workplace {
std::span<const EmbeddedFile> acceptance_files();
}

namespace ez::agents {
namespace {

constexpr std::size_t kMaxProductFileBytes = 1 << 20;
constexpr std::size_t kMaxProductEntries = 20'000;  // that are looked at to recognise a project

std::string text_in_tree(const std::string& tree, const std::string& path) {
  const auto file = open_beneath(tree, path);
  if (!file.ok()) return "";
  auto text = read_all(file->get(), kMaxProductFileBytes);
  return text.ok() ? std::move(*text) : "";
}

// Level by level, so that the limit cuts the deepest ones.
std::vector<std::string> files_of_project(const std::string& tree) {
  std::vector<std::string> files;
  std::vector<std::string> folders = {""};
  std::size_t seen = 0;
  for (int depth = 0; depth <= environments::kProductDepth; ++depth) {
    for (const std::string& folder : std::exchange(folders, {})) {
      std::error_code failed;
      for (std::filesystem::directory_iterator entry(std::filesystem::path(tree) / folder, failed), end;
           !failed && entry != end && ++seen <= kMaxProductEntries; entry.increment(failed)) {
        const std::string name = entry->path().filename();
        std::error_code gone;
        const auto kind = entry->symlink_status(gone).type();
        if (kind == std::filesystem::file_type::regular) files.push_back(folder + name);
        if (kind == std::filesystem::file_type::directory && name[0] != '.' &&
            environments::is_project_folder(folder + name + "/"))
          folders.push_back(folder + name + "/");
      }
    }
  }
  std::ranges::sort(files);
  return files;
}

}  // namespace

Result<std::optional<FoundProduct>> find_product(const protocol::WorkItem& item, const std::string& tree) {
  if (item.environment.is_map()) {
    EZ_ASSIGN(const orchestration::Environment own, orchestration::parse_environment(item.environment));
    if (own.product) return std::optional(FoundProduct{*own.product, "the workflow"});
  }
  const std::string file(orchestration::kEnvironmentFile);
  if (const std::string text = text_in_tree(tree, file); !text.empty()) {
    const auto written = orchestration::parse_environment_file(text);
    if (!written.ok()) return Error(Code::ProductFailed, written.error().message());
    if (written->product) return std::optional(FoundProduct{*written->product, file});
  }
  const auto guess = environments::guess_product(
      {files_of_project(tree), [&](const std::string& path) { return text_in_tree(tree, path); }});
  if (!guess) return std::optional<FoundProduct>();
  return std::optional(FoundProduct{{.run = guess->run, .seed = guess->seed}, guess->by});
}

Error no_product() {
  return Error(Code::ProductFailed,
               "nothing says how the product starts: write `product: {run: COMMAND}` in " +
                   std::string(orchestration::kEnvironmentFile),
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
