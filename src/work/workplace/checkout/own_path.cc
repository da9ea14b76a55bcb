#include "workplace/checkout/own_path.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/ascii.h"
#include "languages/commands.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {
namespace {

constexpr std::string_view kPathsOfSandbox[] = {"/workspace", "/git", "/ez",      "/proc",
                                                "/dev",       "/etc", "/var/tmp", "/home/ez"};

bool paths_overlap(std::string_view a, std::string_view b) {
  return is_in_folder(a, b) || is_in_folder(b, a);
}

// Tools in the checkout's package folders are replaced by the tree's. Null: it has others.
std::shared_ptr<const ToolView> tools_outside(const ToolView& tools, const std::string& top) {
  auto view = std::make_shared<ToolView>(tools);
  const auto is_package = [&](const std::string& path) {
    return is_in_folder(path, top + "/.venv") || is_in_folder(path, top + "/node_modules");
  };
  std::erase_if(view->shown, is_package);
  std::erase_if(view->links, [&](const auto& link) { return is_package(link.first); });
  const auto is_inside = [&](const std::string& path) { return is_in_folder(path, top); };
  const bool has_others =
      std::ranges::any_of(view->shown, is_inside) ||
      std::ranges::any_of(view->links, [&](const auto& link) { return is_inside(link.first); });
  return has_others ? nullptr : view;
}

}  // namespace

bool is_behind_link(const Workspace& workspace, const std::string& target) {
  const std::pair<std::string_view, std::string> folders[] = {
      {"/workspace/", workspace.tree()}, {"/home/ez/", workspace.home()}, {"/tmp/", workspace.tmp()}};
  return target.starts_with("/var/tmp/") || std::ranges::any_of(folders, [&](const auto& one) {
           return target.starts_with(one.first) && passes_link(one.second, target.substr(one.first.size()));
         });
}

bool is_own_path_free(const Workspace& workspace, const std::string& top,
                      const std::vector<std::string>& shown, const SandboxSpec& spec) {
  const auto overlaps = [&](std::string_view path) { return paths_overlap(top, path); };
  const auto is_inside = [&](const SandboxMount& mount) { return is_in_folder(mount.target, top); };
  return tools_outside(*spec.tools, top) && std::ranges::none_of(kPathsOfSandbox, overlaps) &&
         std::ranges::none_of(shown, overlaps) && std::ranges::none_of(spec.mounts, is_inside) &&
         !is_behind_link(workspace, std::filesystem::path(top).parent_path());
}

bool move_to_own_path(const Workspace& workspace, const std::string& top,
                      const std::vector<std::string>& shown, SandboxSpec& spec) {
  if (!is_own_path_free(workspace, top, shown, spec)) return false;
  if (constexpr std::string_view kTmp = "/tmp"; is_in_folder(top, kTmp))
    ::unlink((workspace.tmp() + top.substr(kTmp.size())).c_str());  // of link_repository_path()
  if (is_behind_link(workspace, top)) return false;
  const auto move = [&](std::string& path) {
    if (is_in_folder(path, languages::kTopInSandbox)) path.replace(0, languages::kTopInSandbox.size(), top);
  };
  for (SandboxMount& mount : spec.mounts) move(mount.target);
  std::ranges::stable_partition(spec.mounts,
                                [&](const SandboxMount& mount) { return !is_in_folder(mount.target, top); });
  for (auto& file : spec.files) move(file.first);
  move(spec.directory);
  std::erase_if(spec.links, [&](const auto& link) { return paths_overlap(top, link.second); });
  spec.links.emplace_back(top, languages::kTopInSandbox);
  spec.tools = tools_outside(*spec.tools, top);
  return true;
}

std::string OwnPathFilter::feed(std::string_view bytes) {
  const std::string text = flush().append(bytes);
  std::string out;
  for (std::string_view rest = text; !rest.empty(); rest.remove_prefix(1)) {
    if (rest.front() == '/' && !is_in_path_) {
      if (rest.starts_with(prefix_)) {
        out += languages::kTopInSandbox;
        rest.remove_prefix(prefix_.size() - 1);
      } else if (prefix_.starts_with(rest)) {
        held_ = rest;
        break;
      }
    }
    const char c = rest.front();
    const bool is_of_name = is_letter_or_digit(c) || c == '.' || c == '_' || c == '-';
    is_in_path_ = is_of_name && (is_in_path_ || last_ == '/');
    out += last_ = c;
  }
  return out;
}

}  // namespace ez::agents
