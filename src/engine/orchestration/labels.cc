#include "orchestration/labels.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/utf8.h"
#include "orchestration/issue_labels.h"
#include "orchestration/own_workflows.h"

namespace ez::orchestration {
namespace {

bool counts_as_label(std::string_view name) {
  return name != kOriginLabel && name != kIssueTitleLabel && name != kIssueAddressLabel &&
         name != kTriggerLabel && name != kLastCommentLabel && name != kDerivedFromLabel &&
         name != kFollowsLabel;
}

Labels::const_iterator place_of(const Labels& labels, std::string_view name) {
  return std::lower_bound(labels.begin(), labels.end(), name,
                          [](const auto& label, std::string_view key) { return label.first < key; });
}

}  // namespace

bool is_label_name(std::string_view text) {
  if (text.empty() || text.size() > kMaxLabelNameBytes || !is_letter_or_digit(text[0])) return false;
  return is_lower_alphanumeric_or(text, "._/-");
}

bool is_label_value(std::string_view text) {
  if (text.empty() || text.size() > kMaxLabelValueBytes) return false;
  return is_utf8(text) && std::ranges::none_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

Status set_label(Labels& labels, std::string_view name, std::string_view value) {
  if (!is_label_name(name)) {
    return Error(
        Code::InputInvalid, "labels: `" + std::string(name.substr(0, 80)) + "` is not the name of a label",
        "A name starts with a-z or 0-9, goes on with a-z, 0-9, `.`, `_`, `/` or `-` and has at most 63 "
        "characters.");
  }
  if (!is_label_value(value)) {
    return Error(Code::InputInvalid, "labels: the value of " + std::string(name) + " must have 1 to " +
                                         std::to_string(kMaxLabelValueBytes) +
                                         " bytes and no control characters");
  }
  const auto place = place_of(labels, name);
  const auto at = labels.begin() + (place - labels.begin());
  if (at != labels.end() && at->first == name) {
    at->second = value;
    return {};
  }
  const auto own = std::ranges::count_if(labels, counts_as_label, &Labels::value_type::first);
  if (static_cast<std::size_t>(own) >= kMaxLabels && counts_as_label(name)) {
    return Error(Code::InputInvalid, "labels: a run has at most " + std::to_string(kMaxLabels));
  }
  labels.emplace(at, std::string(name), std::string(value));
  return {};
}

const std::string* find_label(const Labels& labels, std::string_view name) {
  const auto place = place_of(labels, name);
  return place != labels.end() && place->first == name ? &place->second : nullptr;
}

}  // namespace ez::orchestration
