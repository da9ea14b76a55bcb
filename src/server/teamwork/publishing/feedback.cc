#include "teamwork/publishing/feedback.h"

#include <algorithm>
#include <array>

#include "base/ascii.h"
#include "base/untrusted.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxThreadComments = 4;  // before a reply
constexpr std::size_t kThreadCommentBytes = 600;
constexpr std::size_t kFindingBytes = 2'500;
constexpr std::size_t kHunkBytes = 1'000;

bool has_line_with(const std::string& text, std::string_view start) {
  return ("\n" + text).find("\n" + std::string(start)) != text.npos;
}

bool only_points(const std::string& command) {
  constexpr std::array<std::string_view, 5> kPointers{"/ez fix", "/ez fix this", "/ez fix that", "/ez fix it",
                                                      "/ez fix these"};
  return std::ranges::count(kPointers, lower(strip(command, " .!\r\n"))) > 0;
}

// Outside of threads, that is the comment above a command.
std::vector<const forge::Comment*> comments_before(const forge::Comment& comment,
                                                   const std::vector<forge::Comment>& all) {
  std::vector<const forge::Comment*> earlier;
  const forge::Comment* above = nullptr;
  for (const forge::Comment& each : all) {
    const bool is_older =
        each.created_ms == comment.created_ms ? &each < &comment : each.created_ms < comment.created_ms;
    if (is_older && each.path.empty() && !strip(each.text).empty() && !is_written_by_ez(each) &&
        (above == nullptr || each.created_ms >= above->created_ms))
      above = &each;
    if (&each >= &comment || each.thread.empty() || each.thread != comment.thread ||
        (!earlier.empty() && !each.is_open_reply))
      continue;
    if (earlier.size() == kMaxThreadComments) earlier.erase(earlier.begin() + 1);  // the first one stays
    earlier.push_back(&each);
  }
  if (earlier.empty() && comment.path.empty() && above != nullptr && is_fix_command(comment.text) &&
      (above->author.is_bot || only_points(comment.text)))
    earlier.push_back(above);
  return earlier;
}

std::string comment_place(const forge::Comment& comment, const std::string& path) {
  std::string place = path.empty() ? "" : " at " + single_line(path, 300);
  if (comment.line.empty()) return place;
  const bool is_range = !comment.start_line.empty() && comment.start_line != comment.line;
  place += (is_range ? ", lines " + comment.start_line + " to " : ", line ") + comment.line;
  if (comment.on_old_side) return place + " as the base has it";
  return comment.outdated ? place + " of an earlier commit" : place;
}

}  // namespace

bool is_written_by_ez(const forge::Comment& comment) { return has_line_with(comment.text, kMarkStart); }

bool is_answer(const forge::Comment& comment, const std::string& account) {
  return comment.author.login == account && has_line_with(comment.text, std::string(kMarkStart) + "answer ");
}

bool is_fix_command(const std::string& text) {
  return std::ranges::any_of(std::string_view(" :\t\r\n"), [&](char after) {
    return has_line_with(text + "\n", std::string("/ez fix") + after);
  });
}

Result<std::string> feedback_text(const forge::Comment& comment, const std::vector<forge::Comment>& all,
                                  const std::string& path, const std::string& account,
                                  const std::function<Result<bool>(const forge::Person&)>& trusts) {
  const std::vector<const forge::Comment*> earlier = comments_before(comment, all);
  std::string out;
  for (const forge::Comment* each : earlier) {
    const bool is_finding = each == earlier.front() && is_fix_command(comment.text);
    const std::string text =
        is_finding ? text_start(each->text, kFindingBytes) : single_line(each->text, kThreadCommentBytes);
    if (is_answer(*each, account)) {
      out += "ez answered:\n" + mark_untrusted(text, "an agent") + "\n";
      continue;
    }
    EZ_ASSIGN(const bool trusted, trusts(each->author));
    if (trusted) {
      out += each->author.login + " wrote \"" + text + "\"\n";
    } else if (is_finding) {
      out += each->author.login + " wrote:\n" + mark_untrusted(text, "a comment") + "\n";
    }
  }
  if (!out.empty()) out = "Earlier in a thread:\n" + out + "In reply, ";
  out += comment.author.login + " writes" + comment_place(comment, path) + ":\n" +
         text_start(comment.text, kFeedbackBytes);
  if (comment.hunk.empty()) return out;
  return out + "\nThe diff up to that line:\n" +
         mark_untrusted(text_end(comment.hunk, kHunkBytes), "the diff");
}

}  // namespace ez::teamwork
