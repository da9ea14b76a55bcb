#include "cli/review_browser.h"

#include <algorithm>
#include <utility>

#include "base/ascii.h"
#include "base/split.h"
#include "base/utf8.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kCursorColumns = 2;
constexpr std::size_t kMinReviewColumns = 16;
constexpr std::size_t kMaxOverviewTextRows = 30;
constexpr std::int64_t kMaxInlineDiffLines = 300;
constexpr std::size_t kMaxFindingPartLines = 200;
constexpr std::size_t kMaxTypedKeys = 4;  // in one read; more were pasted

}  // namespace

ReviewBrowser::ReviewBrowser(const ReviewContent& review, ReviewMarks& marks, const FrameLimits& limits)
    : review_(review), marks_(marks), only_news_(review.news.has_value()) {
  resize(limits);
  const auto first =
      std::ranges::find_if(lines_, [](const Line& line) { return line.opens.kind > Target::kSummary; });
  if (first != lines_.end() && std::cmp_less(first - lines_.begin(), room())) move(first - lines_.begin());
  if (!review.job.question.empty()) begin_comment("", "");  // what is typed next is the answer
}

void ReviewBrowser::resize(const FrameLimits& limits) {
  // Erasing the rest of a full row would take its last character.
  const std::size_t width = std::max(limits.width, kMinReviewColumns) - 1;
  if (!lines_.empty() && width == limits_.width && limits.height == limits_.height) return;
  limits_ = limits;
  limits_.width = width;
  lay_out();
}

const std::vector<ReviewFile>& ReviewBrowser::files() const {
  return only_news_ ? *review_.news : review_.files;
}

bool ReviewBrowser::is_shown(const ReviewFile& file) const {
  return !file.folded || unfolded_.contains(file.group);
}

std::vector<std::string> ReviewBrowser::footer() const {
  std::vector<std::string> rows, hints;
  if (commented_) {
    rows = editor_.rows(commented_->empty() ? "Reply: " : "Comment: ", limits_.width, limits_.color);
    hints = {commented_->empty() ? "Enter sends it with your comments" : "Enter keeps it", "Esc cancels"};
  } else if (unconfirmed_) {
    hints = {unconfirmed_ != ReviewChoice::kDiscard ? "Your comments are not sent. Go on without them?"
             : !is_over(review_.state)              ? "Cancel all of its work?"
             : review_.job.run == review_.run       ? "Discard the whole review?"
                                                    : "Discard the fix?",
             "[y]es", "[n]o"};
  } else if (page_.kind == Target::kOverview) {
    if (review_.offers("apply"))
      hints.emplace_back(review_.kind == "review"  ? "[a]pply fix"
                         : review_.waiting.empty() ? "[a]pply"
                                                   : "[a]ccept and apply");
    if (review_.offers("pull_request")) hints.emplace_back("[p]ull request");
    if (review_.offers("send_back")) hints.emplace_back("[r]eply");
    if (review_.offers("discard"))
      hints.emplace_back(review_.kind == "review"       ? "[d]iscard"
                         : review_.job.offers("cancel") ? "[x] cancel"
                                                        : "[x] discard");
    if (review_.offers("undo")) hints.emplace_back("[u]ndo");
    add_key_hints(rows, hints, limits_.width);
    hints = {review_.findings.empty() ? "Enter opens" : "Number or Enter opens", "[s] evidence", "[v]iewed",
             "[q]uit"};
  } else {
    hints = {"[n]ext", "[b]ack", "[q] overview"};
    if (lines_[cursor_].row.file != nullptr)
      hints.emplace_back(page_.kind == Target::kFile ? "[v]iewed" : "Enter: file");
    if (review_.offers("send_back") && page_.kind != Target::kSummary) hints.emplace_back("[c]omment");
    hints.push_back("row " + std::to_string(cursor_ + 1) + " of " + std::to_string(lines_.size()));
  }
  if (const verdict::Finding* at = finding(); at != nullptr && !commented_ && !unconfirmed_) {
    if (review_.offers("dismiss", *at))
      hints.insert(hints.begin(), marks_.dismissed.contains(at->key) ? "[x] restore" : "[x] dismiss");
    if (review_.offers("fix", *at)) hints.insert(hints.begin(), "[f]ix");
  }
  add_key_hints(rows, hints, limits_.width);
  return rows;
}

const verdict::Finding* ReviewBrowser::finding() const {
  const Target at =
      page_.kind == Target::kOverview && cursor_ < lines_.size() ? lines_[cursor_].opens : page_;
  return at.kind == Target::kFinding ? &review_.findings[at.index] : nullptr;
}

ReviewRow ReviewBrowser::with_dismissal(ReviewRow row, std::size_t finding) const {
  if (!marks_.dismissed.contains(review_.findings[finding].key)) return row;
  row.text.replace(1, 2, "  (dismissed) ");
  row.color = "2";
  return row;
}

std::optional<ReviewChoice> ReviewBrowser::act_on_finding(char key) {
  const verdict::Finding* at = finding();
  if (at == nullptr) return std::nullopt;
  if (key == 'x' && review_.offers("dismiss", *at)) {
    if (marks_.dismissed.erase(at->key) == 0) marks_.dismissed.insert(at->key);
    lay_out();
  }
  return key == 'f' && review_.offers("fix", *at) ? std::optional(ReviewChoice::kFix) : std::nullopt;
}

std::size_t ReviewBrowser::room() const {
  const std::size_t used = footer().size();
  return limits_.height > used ? limits_.height - used : 1;
}

void ReviewBrowser::add_line(ReviewRow row, Target opens) {
  std::string_view rest = row.text;
  const std::string shown(take_columns(rest, limits_.width - kCursorColumns - 1, false));
  if (rest.size() > 1) row.text = shown + "…";
  lines_.push_back({std::move(row), opens});
}

void ReviewBrowser::add_wrapped(const ReviewRow& row) {
  std::string_view rest = row.text;
  std::string indent;
  do {
    const std::string part(take_columns(rest, limits_.width - kCursorColumns - indent.size(), true));
    lines_.push_back({{indent + part, row.color, row.file, row.place}, {}});
    indent = padded("", row.place.empty() ? 3 : kCodeGutter);
  } while (!rest.empty());
}

// The words get the rows that the findings leave.
void ReviewBrowser::lay_out_findings() {
  const Target summary{Target::kSummary, 0};
  add_line({review_title(review_) + (review_.job.kind.empty() ? "" : "  " + review_.job.cost_text()), "1"},
           summary);
  const auto has_room = [&](std::size_t each) {
    return lines_.size() + each * review_.findings.size() < room();
  };
  for (const std::string& line : review_.brief) {
    if (has_room(1)) add_wrapped({printable(line)});
  }
  const bool shows_values = has_room(3);
  for (std::size_t i = 0; i < review_.findings.size(); ++i) {
    add_line(with_dismissal(finding_row(review_, i), i), {Target::kFinding, i});
    if (!shows_values || marks_.dismissed.contains(review_.findings[i].key)) continue;
    for (ReviewRow& row : value_rows(review_.findings[i])) add_line(std::move(row), {Target::kFinding, i});
  }
  for (const ReviewRow& row : story_rows(review_, review_.files.empty() ? SIZE_MAX : kMaxOverviewTextRows))
    add_wrapped(row);
  if (review_.verdict.left_out > 0) add_line({review_.verdict.lines().back()}, summary);
  for (const auto& [place, comment] : marks_.comments)
    add_line({printable("Not sent yet: " + join_texts({place, comment.text}, ": ")), "36", nullptr, place},
             {Target::kComment, 0});
}

void ReviewBrowser::lay_out_files() {
  add_line({}, {});
  if (review_.news)
    add_wrapped({only_news_ ? "Only what changed since your last look; [l] shows all"
                            : "The whole change; [l] shows what is new since your last look",
                 "36"});
  for (std::size_t i = 0; i < files().size(); ++i) {
    const ReviewFile& file = files()[i];
    if (i == 0 || files()[i - 1].group != file.group) {
      const bool hides = std::ranges::any_of(
          files(), [&](const ReviewFile& one) { return one.group == file.group && !is_shown(one); });
      add_line({group_title(files(), file.group) + (hides ? ", folded" : ""), "1"}, {Target::kGroup, i});
    }
    if (is_shown(file))
      add_line({(marks_.viewed.contains(file.version()) ? "[x] " : "[ ] ") + file_title(file), "", &file},
               {Target::kFile, i});
  }
  if (review_.more_files > 0)
    add_line({"and " + std::to_string(review_.more_files) + " more, which `git diff` shows"}, {});
  if (review_.added + review_.removed > kMaxInlineDiffLines) return;
  for (const ReviewFile& file : files()) {
    if (!is_shown(file)) continue;
    add_line({}, {});
    for (const ReviewRow& row : file_rows(review_, file)) add_wrapped(row);
  }
}

void ReviewBrowser::lay_out() {
  lines_.clear();
  only_news_ = only_news_ && review_.news;
  if (page_.kind == Target::kOverview) {
    lay_out_findings();
    lay_out_files();
  } else {
    ReviewRows rows = page_.kind == Target::kFinding
                          ? finding_rows(review_, page_.index, kMaxFindingPartLines)
                      : page_.kind == Target::kFile ? file_rows(review_, files()[page_.index])
                                                    : summary_rows(review_, SIZE_MAX);
    if (page_.kind == Target::kFinding) rows.front() = with_dismissal(rows.front(), page_.index);
    for (const ReviewRow& row : rows) {
      add_wrapped(row);
      if (!row.place.empty() && marks_.comments.contains(row.place))
        add_wrapped(
            {"Not sent yet: " + printable(marks_.comments[row.place].text), "36", row.file, row.place});
    }
  }
  move(0);
}

std::vector<std::string> ReviewBrowser::draw() {
  const std::size_t rows = room();
  top_ = std::min(top_, lines_.size() - std::min(lines_.size(), rows));
  top_ = std::clamp(top_, cursor_ - std::min(cursor_, rows - 1), cursor_);
  std::vector<std::string> out;
  for (std::size_t i = top_; i < lines_.size() && out.size() < rows; ++i)
    out.push_back((i == cursor_ ? "> " : "  ") + colored(lines_[i].row.text, lines_[i].row.color, limits_));
  out.resize(rows);
  for (const std::string& row : footer())
    out.push_back(commented_ ? row : colored(padded(row, limits_.width), "7", limits_));
  out.resize(limits_.height);
  return out;
}

void ReviewBrowser::move(std::ptrdiff_t distance) {
  cursor_ = static_cast<std::size_t>(
      std::clamp<std::ptrdiff_t>(static_cast<std::ptrdiff_t>(cursor_) + distance, 0, std::ssize(lines_) - 1));
}

void ReviewBrowser::open(Target page) {
  if (page_.kind == Target::kOverview) overview_cursor_ = cursor_;
  page_ = page;
  cursor_ = page.kind == Target::kOverview ? overview_cursor_ : 0;
  top_ = 0;
  lay_out();
}

void ReviewBrowser::open_selected() {
  const Line line = lines_[cursor_];
  if (line.opens.kind == Target::kGroup) {
    const std::string& group = files()[line.opens.index].group;
    if (unfolded_.erase(group) == 0) unfolded_.insert(group);
    lay_out();
  } else if (line.opens.kind == Target::kComment) {
    begin_comment(line.row.place, marks_.comments[line.row.place].task);
  } else if (line.opens.kind != Target::kNothing) {
    open(line.opens);
  } else if (page_.kind == Target::kFinding && line.row.file != nullptr) {
    only_news_ = false;  // a finding is about the whole change
    open({Target::kFile, static_cast<std::size_t>(line.row.file - files().data())});
    move(std::ranges::find(lines_, line.row.place, [](const Line& one) { return one.row.place; }) -
         lines_.begin());
    top_ = cursor_ - std::min(cursor_, room() / 2);
  }
}

// Through the findings, then through the files that are not folded.
void ReviewBrowser::open_neighbour(int direction) {
  const std::size_t findings = review_.findings.size();
  auto at = static_cast<std::ptrdiff_t>(page_.index + (page_.kind == Target::kFile ? findings : 0));
  if (page_.kind < Target::kFinding) at = -1;
  for (at += direction; at >= 0 && at < std::ssize(review_.findings) + std::ssize(files()); at += direction) {
    const auto index = static_cast<std::size_t>(at);
    if (index < findings) return open({Target::kFinding, index});
    if (is_shown(files()[index - findings])) return open({Target::kFile, index - findings});
  }
  open({Target::kOverview, 0});
}

void ReviewBrowser::toggle_viewed() {
  const ReviewFile* file = lines_[cursor_].row.file;
  if (file == nullptr || page_.kind == Target::kFinding) return;
  const bool is_new = marks_.viewed.insert(file->version()).second;
  if (page_.kind == Target::kFile) return open_neighbour(1);
  if (!is_new) marks_.viewed.erase(file->version());
  lay_out();
}

void ReviewBrowser::begin_comment(const std::string& place, const std::string& task) {
  if (!review_.offers("send_back")) return;
  commented_ = place;
  commented_task_ = task;
  editor_ = {};
  if (!marks_.comments.contains(place)) return;
  for (const char c : marks_.comments[place].text) editor_.press({Key::kCharacter, c});
}

void ReviewBrowser::comment_here() {
  const ReviewRow& row = lines_[cursor_].row;
  if (page_.kind == Target::kOverview && (row.place.empty() || row.file == nullptr)) {
    begin_comment("", "");
  } else if (page_.kind == Target::kFile || page_.kind == Target::kOverview) {
    begin_comment(row.place.empty() ? row.file->path : row.place, row.file->task);
  } else if (page_.kind == Target::kFinding) {
    const verdict::Finding& finding = review_.findings[page_.index];
    begin_comment(row.place.empty() ? finding.label + " " + finding.subject : row.place, finding.task);
  }
}

void ReviewBrowser::navigate(const KeyPress& key) {
  const char letter = key.key == Key::kCharacter ? key.character : '\0';
  for (std::size_t i = 0; i < review_.findings.size(); ++i) {
    if (letter == finding_key(i)) return open({Target::kFinding, i});
  }
  if (key.key == Key::kDown || letter == 'j') move(1);
  if (key.key == Key::kUp || letter == 'k') move(-1);
  if (key.key == Key::kPageDown || letter == ' ') {
    top_ += room();
    move(static_cast<std::ptrdiff_t>(room()));
  }
  if (key.key == Key::kPageUp) {
    top_ -= std::min(top_, room());
    move(-static_cast<std::ptrdiff_t>(room()));
  }
  if (key.key == Key::kHome) move(-std::ssize(lines_));
  if (key.key == Key::kEnd) move(std::ssize(lines_));
  if (key.key == Key::kEnter || key.key == Key::kRight) open_selected();
  if (key.key == Key::kEscape || key.key == Key::kLeft || letter == 'q') open({Target::kOverview, 0});
  if (letter == 'n' || letter == 'b') open_neighbour(letter == 'n' ? 1 : -1);
  if (letter == 's') open({Target::kSummary, 0});
  if (letter == 'v') toggle_viewed();
  if (letter == 'c') comment_here();
  if (letter == 'r') begin_comment("", "");
  if (letter == 'l' && review_.news) {
    only_news_ = !only_news_;
    open({Target::kOverview, 0});
  }
}

std::optional<ReviewChoice> ReviewBrowser::edit(const KeyPress& key) {
  if (key.key != Key::kEnter && key.key != Key::kEscape) {
    editor_.press(key);
    return std::nullopt;
  }
  const std::string place = *std::exchange(commented_, std::nullopt), text(strip(editor_.take()));
  if (key.key == Key::kEscape) return std::nullopt;
  marks_.comments[place] = {commented_task_, text};
  if (text.empty()) marks_.comments.erase(place);
  lay_out();
  return place.empty() && !marks_.comments.empty() ? std::optional(ReviewChoice::kSendBack) : std::nullopt;
}

std::optional<ReviewChoice> ReviewBrowser::decide(char key) {
  if ((key == 'a' && review_.offers("apply")) || (key == 'p' && review_.offers("pull_request"))) {
    unconfirmed_ = key == 'a' ? ReviewChoice::kApply : ReviewChoice::kPullRequest;
    return marks_.comments.empty() ? std::exchange(unconfirmed_, {}) : std::nullopt;
  }
  if (key == 'u' && review_.offers("undo")) return ReviewChoice::kUndo;
  if ((key != 'd' && (key != 'x' || review_.kind == "review")) || !review_.offers("discard"))
    return std::nullopt;
  unconfirmed_ = ReviewChoice::kDiscard;
  // No undo takes a cancellation back. In a review, `d` may be meant as "dismiss".
  return review_.kind != "review" && is_over(review_.state) ? std::exchange(unconfirmed_, {}) : std::nullopt;
}

std::optional<ReviewChoice> ReviewBrowser::press(const std::vector<KeyPress>& keys) {
  const bool is_pasted = keys.size() > kMaxTypedKeys;
  for (const KeyPress& key : keys) {
    const char letter = key.key == Key::kCharacter && page_.kind == Target::kOverview ? key.character : '\0';
    std::optional<ReviewChoice> choice;
    if (commented_) {
      const bool breaks_line = is_pasted && key.key == Key::kEnter && &key != &keys.back();
      choice = edit(breaks_line ? KeyPress{Key::kCharacter, ' '} : key);
    } else if (const auto asked = std::exchange(unconfirmed_, {})) {
      if (letter == 'y') choice = asked;
    } else if (letter == 'q' || (key.key == Key::kEscape && page_.kind == Target::kOverview)) {
      choice = ReviewChoice::kLeave;
    } else if (!is_pasted || (letter != 'c' && letter != 'r')) {
      if (!is_pasted) choice = decide(letter);
      if (!is_pasted && !choice && key.key == Key::kCharacter) choice = act_on_finding(key.character);
      navigate(key);
    }
    if (choice) return choice;
  }
  return std::nullopt;
}

}  // namespace ez::cli
