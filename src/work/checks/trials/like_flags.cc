#include "checks/trials/like_flags.h"

#include <algorithm>
#include <map>

#include "base/ascii.h"
#include "base/split.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kSamplesOfGroup = 3;

using EditWords = std::vector<std::string_view>;

// Names, numbers and operators. Brackets, commas and dots come and go with a call.
void add_edit_words(std::string_view line, EditWords& words) {
  const auto is_word = [](char c) {
    return is_letter_or_digit(c) || c == '_' || static_cast<unsigned char>(c) >= 0x80;
  };
  while (!line.empty()) {
    std::size_t length = 1;
    while (is_word(line[0]) && length < line.size() && is_word(line[length])) ++length;
    if (std::string_view(" \t\r(),.;").find(line[0]) == std::string_view::npos)
      words.push_back(line.substr(0, length));
    line.remove_prefix(length);
  }
}

Finding flag_of_group(const std::vector<Finding>& members) {
  const std::size_t samples = std::min(members.size(), kSamplesOfGroup);
  Finding group = finding_of_parts(
      std::to_string(members.size()) + " tests are changed in the same way, such as " + members[0].test(),
      members);
  group.lines.clear();
  for (std::size_t i = 0; i < samples; ++i) group.lines += members[i * members.size() / samples].lines;
  return group;
}

}  // namespace

std::string shape_of_edit(const Finding& flag) {
  EditWords removed, added;
  for (const std::string_view line : split_ended<std::string_view>(flag.lines, '\n')) {
    if (line.starts_with('-')) add_edit_words(line.substr(1), removed);
    if (line.starts_with('+')) add_edit_words(line.substr(1), added);
  }
  std::map<std::string_view, int> balance;
  for (const std::string_view word : removed) --balance[word];
  for (const std::string_view word : added) ++balance[word];
  std::erase_if(balance, [](const auto& one) { return one.second == 0; });
  for (EditWords* words : {&removed, &added})
    std::erase_if(*words, [&](std::string_view word) { return balance.contains(word); });
  if (balance.empty() || removed != added || flag.lines.find(" left out") != std::string::npos) return "";
  std::string shape = flag.kind;
  for (const auto& [word, count] : balance) shape.append(count > 0 ? " +" : " -").append(word);
  return shape;
}

std::vector<Finding> group_like_flags(std::vector<Finding> flags) {
  std::vector<Finding> out;
  std::map<std::string, std::vector<Finding>> groups;
  for (Finding& flag : flags) {
    const std::string shape = flag.kind == "expectation_changed" ? shape_of_edit(flag) : "";
    (shape.empty() ? out : groups[shape]).push_back(std::move(flag));
  }
  std::vector<Finding> large;
  for (auto& [shape, members] : groups) {
    if (members.size() > 1) large.push_back(flag_of_group(members));
    if (members.size() == 1) out.push_back(std::move(members[0]));
  }
  std::ranges::stable_sort(large, std::greater(), [](const Finding& group) { return group.parts.size(); });
  out.insert(out.begin(), large.begin(), large.end());
  return out;
}

}  // namespace ez::agents::checks
