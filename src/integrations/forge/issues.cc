#include "forge/issues.h"

#include <algorithm>

#include "base/ascii.h"

namespace ez::forge {

bool ends_with_mark(std::string_view text) {
  return text.substr(text.rfind('\n') + 1).starts_with(kMarkStart);
}

bool passes_filter(const Issue& issue, const IssueFilter& filter) {
  if (!filter.state.empty()) return lower(issue.state) == lower(filter.state);
  if (!filter.label.empty())
    return std::ranges::any_of(
        issue.labels, [&](const Value& label) { return lower(text_at(label, "")) == lower(filter.label); });
  return std::ranges::any_of(
      issue.assignees, [&](const std::string& login) { return lower(login) == lower(filter.assignee); });
}

std::vector<std::string> IssueSource::link_ends(std::string_view text, std::string_view start) {
  constexpr std::size_t kMostLinks = 100;
  constexpr std::size_t kLongestEnd = 1'000;
  std::vector<std::string> ends;
  for (std::size_t at = text.find(start); at != text.npos && ends.size() < kMostLinks;
       at = text.find(start, at + 1)) {
    const std::string_view rest = text.substr(at + start.size(), kLongestEnd);
    const std::string end(rest.substr(0, rest.find_first_of(" \t\r\n)>\"'?#")));
    if (std::ranges::count(ends, end) == 0) ends.push_back(end);
  }
  return ends;
}

bool IssueSource::is_upload_id(std::string_view text) {
  return text.size() >= 32 && text.size() <= 36 && text.find_first_not_of("0123456789abcdef-") == text.npos;
}

}  // namespace ez::forge
