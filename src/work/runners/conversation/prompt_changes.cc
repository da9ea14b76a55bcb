#include "runners/conversation/prompt_changes.h"

#include <algorithm>

#include "base/sha256.h"
#include "base/untrusted.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxPromptSections = 200;
constexpr std::string_view kPromptSectionStart = "\n\n## ";

// A frame of untrusted text must stay whole, so the section in which one begins is the last.
std::vector<std::string_view> prompt_sections(std::string_view prompt) {
  std::vector<std::string_view> sections;
  while (!prompt.empty()) {
    const std::string_view next = prompt.substr(0, prompt.find(kPromptSectionStart, 1));
    sections.push_back(sections.size() == kMaxPromptSections || holds_untrusted(next) ? prompt : next);
    prompt.remove_prefix(sections.back().size());
  }
  return sections;
}

}  // namespace

Value::List prompt_fingerprint(std::string_view prompt) {
  const auto hash = [](std::string_view text) { return sha256_hex(text).substr(0, 16); };
  Value::List out;
  for (const std::string_view section : prompt_sections(prompt)) {
    // The text before the first heading is the request itself, on which all sections depend.
    const std::string_view heading = out.empty() ? section : section.substr(0, section.find('\n', 2));
    out.push_back(Value::Map{{"heading", hash(heading)}, {"text", hash(section)}});
  }
  return out;
}

std::string changed_prompt_text(const Value::List& earlier, std::string_view prompt) {
  const Value::List now = prompt_fingerprint(prompt);
  const auto heading = [](const Value& section) { return section.string_or("heading", ""); };
  if (!std::ranges::equal(earlier, now, {}, heading, heading))
    return "The task now reads:\n\n" + std::string(prompt);
  std::string out = "These sections of the task have changed, and the others still apply:";
  const std::vector<std::string_view> sections = prompt_sections(prompt);
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (earlier[i] != now[i]) out += sections[i];
  }
  return out;
}

}  // namespace ez::agents
