#include "evaluation/commits.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/as_text.h"
#include "base/ascii.h"
#include "base/shortened.h"
#include "base/split.h"

namespace ez::evaluation {
namespace {

constexpr std::size_t kMaxRequestBytes = 12'000;

Result<std::vector<std::string>> logged(const agents::Git& git, const std::vector<std::string>& arguments,
                                        const std::vector<std::string>& outside) {
  agents::GitCall call;
  call.arguments = {"log", "-z", "--no-show-signature", "--no-notes", "--encoding=UTF-8"};
  call.arguments.insert(call.arguments.end(), arguments.begin(), arguments.end());
  call.arguments.insert(call.arguments.end(), outside.begin(), outside.end());
  call.arguments.emplace_back("--");
  EZ_ASSIGN(const std::string text, git.text(call));
  return split_ended(text, '\0');
}

std::string without_references(const std::string& message) {
  static const RE2 kReference(
      R"((?im)^(?:[a-z-]+-(?:by|id|on|url)|ez-[a-z-]+): .*$)"
      R"(|^Merge (?:pull request #|(?:remote-tracking )?branch(?:es)? '|tag '|commit ').*$)"
      R"(|^(?:See merge request |\(cherry picked from |This reverts commit |Squashed commit of ).*$)"
      R"(|^commit [0-9a-f]{40,64}\nAuthor: .*\nDate: .*$| ?\([#!]\d+\))"
      R"(|https?://\S+/(?:commits?|pulls?|merge_requests|compare)/\S+)");
  static const RE2 kGap(R"(\n{3,})");
  std::string text = shortened(as_text(message), kMaxRequestBytes);
  RE2::GlobalReplace(&text, kReference, "");
  RE2::GlobalReplace(&text, kGap, "\n\n");
  return std::string(strip(text));
}

// Other hexadecimal words may be what the task is about.
std::string without_commit_ids(const agents::Git& git, const std::string& text) {
  static const RE2 kId(R"(\b([0-9a-f]{7,64})\b)");
  std::string out = text;
  std::string word;
  for (re2::StringPiece rest(text); RE2::FindAndConsume(&rest, kId, &word);) {
    if (const auto commit = git.commit_of(word); commit.ok() && !commit->empty())
      RE2::GlobalReplace(&out, "\\b" + word + "\\b", "(a commit)");
  }
  return out;
}

}  // namespace

Result<std::vector<PastChange>> line_of(const agents::Git& git, const std::string& tip,
                                        const std::vector<std::string>& outside) {
  EZ_ASSIGN(
      const auto lines,
      logged(git, {"--first-parent", "--format=%H %P", "-" + std::to_string(kMaxCommits), tip}, outside));
  std::vector<PastChange> changes;
  for (const std::string& line : lines) {
    const std::vector<std::string> ids = split_between(strip(line), ' ');
    changes.push_back({ids.front(), {ids.begin() + 1, ids.end()}, outside});
  }
  return changes;
}

Result<std::vector<PastChange>> merged_by(const agents::Git& git, const PastChange& merge) {
  std::vector<PastChange> changes;
  std::vector<std::string> outside = merge.outside;
  for (std::size_t i = 1; i < merge.parents.size(); ++i) {
    outside.push_back("^" + merge.parents[i - 1]);
    EZ_ASSIGN(const auto line, line_of(git, merge.parents[i], outside));
    changes.insert(changes.end(), line.begin(), line.end());
  }
  return changes;
}

Result<std::vector<std::string>> messages_of(const agents::Git& git, const PastChange& change) {
  return logged(git,
                {"--no-merges", "--reverse", "--format=%B", "-" + std::to_string(kMaxBranchCommits + 1),
                 change.commit, "^" + change.parents.front()},
                change.outside);
}

Result<std::string> request_of(const agents::Git& git, const PastChange& change,
                               std::vector<std::string> messages) {
  if (change.parents.size() > 1) {
    EZ_ASSIGN(const auto own, logged(git, {"--format=%B", "-1", change.commit}, {}));
    messages.insert(messages.begin(), own.begin(), own.end());
  }
  std::string request;
  for (const std::string& message : messages) {
    const std::string text = without_references(message);
    if (text.starts_with(request)) {
      request = text;
    } else if (request.find(text) == std::string::npos) {
      request.append("\n\n").append(text);
    }
  }
  return without_commit_ids(git, shortened(request, kMaxRequestBytes));
}

}  // namespace ez::evaluation
