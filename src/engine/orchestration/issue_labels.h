// What a run that an issue started knows of it, besides kIssueLabel (publishing.h). Pure.
#pragma once

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "orchestration/labels.h"

namespace ez::orchestration {

// These come on top of kMaxLabels.
inline constexpr std::string_view kIssueTitleLabel = "ez/title";
inline constexpr std::string_view kIssueAddressLabel = "ez/issue-url";
inline constexpr std::string_view kTriggerLabel = "ez/trigger";
inline constexpr std::string_view kLastCommentLabel = "ez/last-comment";  // that the run's inputs have

// Ties a run to the review of a watched pull request.
inline constexpr std::string_view kReviewLabel = "ez/review";

// Begins the comment with which ez cancels a run whose issue was withdrawn.
inline constexpr std::string_view kStoppedByIssue = "its issue ";

struct IssuePlace {
  std::string repository;
  std::int64_t number = 0;
};

// `label`: the value of kIssueLabel.
[[nodiscard]] inline IssuePlace issue_place(const std::string& label) {
  const std::size_t hash = label.rfind('#');
  IssuePlace place{label.substr(0, hash)};
  std::from_chars(label.data() + (hash + 1), label.data() + label.size(), place.number);
  return place;
}

// "ENG-12" for a run that the ticket of a tracker has started; else empty.
[[nodiscard]] std::string ticket_key(const Labels& labels);

}  // namespace ez::orchestration
