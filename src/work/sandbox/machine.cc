#include "sandbox/machine.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>

#include "base/sha256.h"

namespace ez::agents {

std::string namespace_advice(const std::string& sysctls) {
  // What it says where user namespaces are forbidden, and what allows them.
  struct Switch {
    const char* path;
    int forbidden;
    const char* allowed;
  };
  constexpr std::array<Switch, 3> kSwitches{
      {{"kernel/apparmor_restrict_unprivileged_userns", 1,
        "ez doctor --apparmor | sudo tee /etc/apparmor.d/ez-local && "
        "sudo apparmor_parser -r /etc/apparmor.d/ez-local"},
       {"kernel/unprivileged_userns_clone", 0, "sudo sysctl -w kernel.unprivileged_userns_clone=1"},
       {"user/max_user_namespaces", 0, "sudo sysctl -w user.max_user_namespaces=15000"}}};
  for (const Switch& one : kSwitches) {
    std::ifstream file(sysctls + "/" + one.path);
    int value = 0;
    if (file >> value && value == one.forbidden) return one.allowed;
  }
  return "";
}

Error namespaces_refused(const std::string& what) {
  const std::string command = namespace_advice();
  return Error(
      Code::SandboxUnavailable,
      what + (command.empty() ? "" : "\nThis kernel forbids user namespaces; allow them: `" + command + "`"));
}

std::string apparmor_profile(const std::string& program) {
  std::string pattern;
  for (const char c : program) {
    // The parser unescapes in several passes, so a wildcard stands for each character of its own syntax.
    const bool is_syntax = std::string_view("\"\\*[]{}^,").find(c) != std::string_view::npos;
    pattern += is_syntax || static_cast<unsigned char>(c) < ' ' ? '?' : c;
  }
  return "# Lets ez and the programs that it starts create user namespaces, which sandboxes need.\n"
         "abi <abi/4.0>,\n\n"
         "profile ez-" +
         sha256_hex(program).substr(0, 8) + " \"" + pattern +
         "\" flags=(unconfined) {\n"
         "  userns,\n\n"
         "  include if exists <local/ez-aigent>\n"
         "}\n";
}

bool is_version_at_least(std::string_view version, std::string_view least) {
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
  return numbers(version) >= numbers(least);
}

}  // namespace ez::agents
