#include "security/calling_agent.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/utf8.h"

namespace ez::security {
namespace {

constexpr std::size_t kMaxClientLabelBytes = 64;

constexpr PermissionSet kClientReads = set_of(Permission::kWorkflowRead) | set_of(Permission::kRunRead) |
                                       set_of(Permission::kAgentRead) | set_of(Permission::kArtifactRead) |
                                       set_of(Permission::kMetricsRead) | set_of(Permission::kSelf);

// By route, because permissions alone are too wide: workflow.write also runs commands that see secrets.
constexpr std::pair<std::string_view, PermissionSet> kClientPosts[] = {
    {kMcpPath, 0},
    {"/v1/workflows/validate", 0},
    {"/v1/jobs", set_of(Permission::kWorkflowWrite) | set_of(Permission::kRunStart)},
    {"/v1/runs/*/follow-ups", set_of(Permission::kRunControl) | set_of(Permission::kRunStart)},
    {"/v1/runs/*/cancel", set_of(Permission::kRunControl)},
    {"/v1/runs/*/tasks/*/answer", set_of(Permission::kRunControl)},
    {"/v1/runs/*/tasks/*/tell", set_of(Permission::kRunControl)}};

bool fits_route(std::string_view pattern, std::string_view path) {
  for (const char c : pattern) {
    if (c != '*' && !path.starts_with(c)) return false;
    path.remove_prefix(c == '*' ? std::min(path.find('/'), path.size()) : 1);
  }
  return path.empty();
}

// Controls, zero-width characters and changes of direction.
bool is_invisible(std::uint32_t c) {
  return c < 0x20 || (c >= 0x7F && c <= 0x9F) || (c >= 0x200B && c <= 0x200F) ||
         (c >= 0x2028 && c <= 0x202E) || (c >= 0x2060 && c <= 0x206F) || c == 0xFEFF;
}

}  // namespace

std::string client_label(std::string_view name) {
  std::string label;
  while (!name.empty() && label.size() < kMaxClientLabelBytes) {
    const std::uint32_t c = take_code_point(name);
    append_utf8(label, is_invisible(c) ? std::uint32_t{' '} : c);
  }
  return strip(label).empty() ? "unknown" : std::string(strip(label));
}

std::shared_ptr<const Principal> with_client(std::shared_ptr<const Principal> principal,
                                             std::string_view name) {
  if (!principal->client.empty()) return principal;
  auto narrowed = std::make_shared<Principal>(*principal);
  narrowed->client = client_label(name);
  return narrowed;
}

bool is_closed_to_client(const Question& question) {
  if (question.principal.client.empty()) return false;
  PermissionSet open = question.method == "GET" || question.method == "HEAD" ? kClientReads : 0;
  for (const auto& [pattern, more] : kClientPosts) {
    if (question.method == "POST" && fits_route(pattern, question.path)) open = kClientReads | more;
  }
  return (open & set_of(question.permission)) == 0;
}

}  // namespace ez::security
