#include "sandbox/machine.h"

#include <array>
#include <charconv>
#include <fstream>

namespace ez::agents {

std::string namespace_advice(const std::string& sysctls) {
  // What it says where user namespaces are forbidden, and what allows them.
  struct Switch {
    const char* path;
    int forbidden;
    const char* allowed;
  };
  constexpr std::array<Switch, 3> kSwitches{
      {{"kernel/apparmor_restrict_unprivileged_userns", 1, "kernel.apparmor_restrict_unprivileged_userns=0"},
       {"kernel/unprivileged_userns_clone", 0, "kernel.unprivileged_userns_clone=1"},
       {"user/max_user_namespaces", 0, "user.max_user_namespaces=15000"}}};
  for (const Switch& one : kSwitches) {
    std::ifstream file(sysctls + "/" + one.path);
    int value = 0;
    if (file >> value && value == one.forbidden) return std::string("sudo sysctl -w ") + one.allowed;
  }
  return "";
}

bool git_merges(std::string_view version) {
  const auto numbers = [](std::string_view text) {
    std::array<int, 2> out{};
    const char* at = text.data() + std::min(text.find_first_of("0123456789"), text.size());
    const char* const end = text.data() + text.size();
    for (int& number : out) {
      at = std::from_chars(at, end, number).ptr;
      if (at == end || *at != '.') break;
      ++at;
    }
    return out;
  };
  return numbers(version) >= numbers(kOldestGit);
}

}  // namespace ez::agents
