#include "orchestration/issue_labels.h"

#include "orchestration/publishing.h"

namespace ez::orchestration {

// A ticket's address ends with its key, and that of a forge's issue with its number alone.
std::string ticket_key(const Labels& labels) {
  const std::string* issue = find_label(labels, kIssueLabel);
  const std::string* address = find_label(labels, kIssueAddressLabel);
  if (issue == nullptr || address == nullptr) return "";
  const IssuePlace place = issue_place(*issue);
  const std::string key =
      place.repository.substr(place.repository.rfind('/') + 1) + "-" + std::to_string(place.number);
  return address->ends_with("/" + key) ? key : "";
}

}  // namespace ez::orchestration
