#include "orchestration/file/scenarios.h"

#include "base/ascii.h"
#include "base/sha256.h"
#include "base/split.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxScriptWordBytes = 40;
constexpr std::string_view kScenarioComment = "# Scenario: ";
constexpr std::string_view kBeforeOwnCheck = "# its check, then acceptance\n(\n";
// A subshell that fails does not end every shell by itself.
constexpr std::string_view kAfterOwnCheck = "\n)\ntest $? = 0\n";

}  // namespace

std::string plain_scenario(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    // JavaScript ends a comment at these two as well.
    const bool ends_line = text.substr(i).starts_with("\u2028") || text.substr(i).starts_with("\u2029");
    if (ends_line) i += 2;
    if (!ends_line && static_cast<unsigned char>(text[i]) > ' ' && text[i] != 0x7f) {
      out += text[i];
    } else if (!out.empty() && out.back() != ' ') {
      out += ' ';
    }
  }
  return std::string(strip(out));
}

std::string script_name(std::string_view scenario) {
  std::string name;
  for (const char c : lower(scenario.substr(0, kMaxScriptWordBytes))) {
    const bool kept = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    if (kept || (!name.empty() && name.back() != '-')) name += kept ? c : '-';
  }
  if (scenario.size() > kMaxScriptWordBytes) name.resize(name.rfind('-') + 1);
  if (!name.empty() && name.back() != '-') name += '-';
  return name + sha256_hex(scenario).substr(0, 8);
}

std::string script_path(std::string_view scenario) {
  return std::string(kScriptFolder) + script_name(scenario) + ".js";
}

std::string replay_command(const std::vector<std::string>& scenarios) {
  std::string command = "ez-accept";
  for (const std::string& scenario : scenarios) command += " " + script_path(scenario);
  return command + "\n";
}

std::string check_of_scenarios(const std::vector<std::string>& scenarios) {
  std::string check;
  for (const std::string& scenario : scenarios) check.append(kScenarioComment).append(scenario) += "\n";
  return check + replay_command(scenarios);
}

std::vector<std::string> scenarios_of_check(std::string_view check) {
  if (!check.starts_with(kScenarioComment)) return {};
  std::vector<std::string> scenarios;
  for (const std::string_view line : split_ended<std::string_view>(check, '\n')) {
    if (line.starts_with(kScenarioComment)) {
      scenarios.push_back(plain_scenario(line.substr(kScenarioComment.size())));
    } else if (!strip(line).empty() &&
               (!line.starts_with("ez-accept ") || line.find_first_of(";&|<>$`") != std::string_view::npos)) {
      return {};
    }
  }
  return scenarios;
}

std::string with_replay(std::string_view verify, const std::vector<std::string>& scenarios) {
  return std::string(kBeforeOwnCheck)
      .append(verify.empty() ? kNoOwnCheck : verify)
      .append(kAfterOwnCheck)
      .append(replay_command(scenarios));
}

std::string without_replay(std::string_view verify) {
  const std::size_t end = verify.rfind(kAfterOwnCheck);
  if (!verify.starts_with(kBeforeOwnCheck) || end == std::string_view::npos) return std::string(verify);
  return std::string(verify.substr(0, end).substr(kBeforeOwnCheck.size()));
}

}  // namespace ez::orchestration
