#include "teamwork/intake/issue_comments.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/read_integer.h"
#include "base/untrusted.h"
#include "teamwork/intake/issue_pictures.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxIssueComments = 40;
constexpr std::size_t kMaxCommentAuthors = 50;
constexpr std::size_t kIssueCommentBytes = 3'300;

// The time serves when the comment with that id has been deleted.
std::size_t first_comment_after(const std::vector<forge::Comment>& all, std::string_view end) {
  if (end.empty()) return 0;
  const auto end_ms = leading_integer<std::int64_t>(end);
  const auto last = std::ranges::find(all, end.substr(end.find(' ') + 1), &forge::Comment::id);
  const auto is_older = [&](const forge::Comment& each) { return each.created_ms < end_ms; };
  return static_cast<std::size_t>(last == all.end() ? std::ranges::count_if(all, is_older)
                                                    : last - all.begin() + 1);
}

}  // namespace

std::string comments_end(const std::vector<forge::Comment>& all) {
  return all.empty() ? "" : std::to_string(all.back().created_ms) + " " + all.back().id;
}

Result<std::vector<IssueComment>> people_comments(forge::IssueSource& project,
                                                  const std::vector<forge::Comment>& all,
                                                  std::string_view after,
                                                  const std::vector<std::string>& allowed) {
  std::vector<IssueComment> out;
  std::map<std::string, bool> trust;
  std::size_t untrusted = 0;
  const std::size_t first = first_comment_after(all, after);
  for (std::size_t end = all.size(); end > first && out.size() < kMaxIssueComments; --end) {
    const forge::Comment& comment = all[end - 1];
    const std::string& login = comment.author.login;
    const std::string_view written = strip(comment.text);
    if (written.empty() || forge::ends_with_mark(written)) continue;
    if (!trust.contains(login)) {
      if (trust.size() == kMaxCommentAuthors) continue;
      EZ_ASSIGN(trust[login], forge::is_trusted(project, comment.author, allowed));
    }
    const bool trusted = trust[login];
    if (!trusted && ++untrusted > kMaxUntrustedComments) continue;
    const std::string text = without_picture_paths(text_start(written, kIssueCommentBytes));
    const std::string name = single_line(comment.author.shown(), 100);
    const bool framed = !trusted || project.tracker() != nullptr;
    out.push_back({comment.id, login, name, trusted,
                   framed ? mark_untrusted(text, "a comment by " + name) : text, end - 1});
  }
  std::reverse(out.begin(), out.end());
  return out;
}

}  // namespace ez::teamwork
