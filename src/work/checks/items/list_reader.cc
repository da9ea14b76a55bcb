#include "checks/items/list_reader.h"

#include <algorithm>
#include <utility>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/plain_output.h"
#include "base/re2_text.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/utf8.h"
#include "checks/reading/check_text.h"
#include "orchestration/each_job.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxShownListErrors = 1'000;
constexpr std::size_t kMaxItemMessageBytes = 1'500;  // of one file
constexpr std::size_t kMaxItemMessageWidth = 240;
constexpr std::size_t kMaxSummaryLines = 3, kMaxBannerLines = 4;
constexpr int kStatusOfXargs = 123;  // higher ones are those of timeout, the shell and signals
constexpr int kStatusBeforeHead = 141;

Items printed_lines(std::string text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  std::ranges::replace(text, '\0', '\n');
  Items lines;
  for (const std::string_view line : split_ended<std::string_view>(text, '\n')) {
    std::string& plain = lines.emplace_back(plain_output(strip(line, "\r")));
    plain.erase(plain.find_last_not_of(" \t\r\n") + 1);
  }
  return lines;
}

// npm, pnpm and yarn repeat the script that they run.
bool is_blank_or_banner(std::string_view line) {
  return line.empty() || line.starts_with("> ") || line.starts_with("$ ");
}

// A snippet of source begins with its line number.
bool continues_message(std::string_view line) {
  return line[0] == ' ' || line[0] == '\t' || is_digit(line[0]);
}

// rustc and ruff print a message, and its place in the next line.
bool is_arrow_line(std::string_view line) { return strip(line).starts_with("--> "); }

// Not a frame of a stack trace, which has no message.
bool has_position_and_message(std::string_view rest) {
  static const RE2 kForm(R"(^(?::\d+(?::\d+)?|\([\d,]+\)):? +\S)");
  return RE2::PartialMatch(re2_text(rest), kForm);
}

// A compiler's note explains another message, often with a file that needs no change.
bool is_compiler_note(std::string_view text) {
  static const RE2 kForm(R"(^(?:(?::\d+)*: )?(?:note|help|info): )");
  return RE2::PartialMatch(re2_text(text), kForm);
}

Error list_too_long() {
  return Error(Code::PayloadTooLarge,
               "the list has more than " + std::to_string(orchestration::each::kMaxItems) + " items, " +
                   size_text(kMaxItemListBytes) + " of names or " + size_text(kMaxListOutputBytes) +
                   " of output; list one part at a time, such as a folder");
}

class ListReader {
 public:
  ListReader(const ListOutput& output, const ListedTree& tree, std::optional<ListForm> form)
      : status_(output.status),
        is_of_checker_(output.is_of_checker),
        out_(printed_lines(output.out)),
        errors_(printed_lines(output.errors)),
        tree_(tree),
        known_(form) {}

  Result<ItemList> read() {
    list_.form = known_ == ListForm::kLines ? ListForm::kLines : read_files();
    if (list_.form == ListForm::kLines) {
      found_ = {};
      EZ_TRY(read_lines());
    }
    EZ_TRY(check_status());
    std::size_t bytes = 0;
    for (const std::string& name : found_.names) {
      if (!is_utf8(name))
        return Error(Code::CommandFailed, "an item is not UTF-8: " + shortened(name, kMaxItemBytes));
      bytes += name.size();
    }
    if (found_.names.size() > orchestration::each::kMaxItems || bytes > kMaxItemListBytes)
      return list_too_long();
    for (const std::string& name : found_.names)
      add_item(name, std::min(kMaxItemMessageBytes, (kMaxItemListBytes - bytes) / found_.names.size()));
    list_.unused.assign(found_.untracked.begin(), found_.untracked.end());
    // Among diagnostics, other lines are headings and counts.
    if (!found_.has_messages || list_.form == ListForm::kMentions)
      list_.unused.insert(list_.unused.end(), found_.others.begin(), found_.others.end());
    return std::move(list_);
  }

 private:
  struct Found {
    Items names;
    std::map<std::string, Items> messages;  // by name
    std::set<std::string> untracked;
    Items others;  // lines of standard output that belong to no file
    bool has_messages = false;
  };

  void add(const std::string& name, std::string_view message = "") {
    const auto [known, is_new] = found_.messages.try_emplace(name);
    if (is_new) found_.names.push_back(name);
    if (message.empty()) return;
    known->second.emplace_back(message);
    found_.has_messages = true;
  }

  void add_item(const std::string& name, std::size_t room) {
    const Items& messages = found_.messages.at(name);
    list_.lines += 1 + std::ssize(messages);
    std::string text;
    std::size_t shown = 0;
    for (; shown < messages.size(); ++shown) {
      const std::string line =
          shortened(clipped(messages[shown], kMaxItemMessageWidth), kMaxItemMessageBytes);
      if (text.size() + line.size() >= room) break;
      text.append("\n").append(line);
    }
    if (shown < messages.size()) text += "\n[" + std::to_string(messages.size() - shown) + " more]";
    list_.items.push_back(name + text);
  }

  ListForm read_files() {
    read_diagnostics(out_, false);
    read_diagnostics(errors_, true);
    // The command fails for these alone, and may not have reached the others.
    if (found_.names.empty() && status_ != 0) {
      for (const std::string& path : std::exchange(found_.untracked, {})) add(path);
    }
    if (known_ == ListForm::kMentions || (known_ && found_.names.empty() && status_ != 0)) read_mentions();
    if (known_) return *known_;
    if (!found_.names.empty()) return has_other_names() ? ListForm::kLines : ListForm::kFiles;
    if (is_summary_of_checker()) return ListForm::kFiles;
    const std::size_t lines = found_.others.size();
    read_mentions();
    const bool is_about_files = status_ != 0 || 2 * found_.others.size() <= lines;
    return !found_.names.empty() && is_about_files ? ListForm::kMentions : ListForm::kLines;
  }

  // A checker that has found nothing succeeds, and says so in a sentence or two without a path.
  [[nodiscard]] bool is_summary_of_checker() const {
    const auto is_banner = [](const std::string& line) { return !line.empty() && is_blank_or_banner(line); };
    const auto may_be_item = [this](const std::string& line) {
      const bool is_name =
          line.find_first_of(" \t") == line.npos && std::ranges::any_of(line, is_letter_or_digit);
      return is_name || tree_.paths.within(line).has_value();
    };
    return is_of_checker_ && status_ == 0 && found_.untracked.empty() &&
           found_.others.size() <= kMaxSummaryLines &&
           std::cmp_less_equal(std::ranges::count_if(out_, is_banner), kMaxBannerLines) &&
           std::ranges::none_of(found_.others, may_be_item);
  }

  // As `ls` has, with folders beside files.
  [[nodiscard]] bool has_other_names() const {
    const auto is_name = [](const std::string& line) {
      return !contains(line, " ") && (is_letter_or_digit(line.back()) || line.back() == '/');
    };
    return status_ == 0 && !found_.has_messages && std::ranges::any_of(found_.others, is_name);
  }

  void read_diagnostics(const Items& lines, bool are_errors) {
    open_.reset();
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (is_blank_or_banner(lines[i])) {
        open_.reset();
      } else if (i + 1 < lines.size() && is_arrow_line(lines[i + 1])) {
        read_arrow(strip(lines[i]), strip(lines[i + 1]).substr(4));
        ++i;
      } else {
        read_diagnostic(lines[i], are_errors);
      }
    }
  }

  void read_arrow(std::string_view message, std::string_view place) {
    open_ = "";
    if (is_compiler_note(message)) return;
    const std::optional<ListedPath> file = tree_.paths.at_start(place);
    if (file) add(file->path, std::string(strip(file->rest, ":")).append(": ").append(message));
    if (!file) note_untracked(place);
  }

  void read_diagnostic(std::string_view line, bool is_error) {
    const std::string_view text = strip(line);
    const std::optional<ListedPath> file = subject_of(line, is_error);
    if (file && !is_compiler_note(file->rest)) {
      open_ = file->path;
      has_positions_ = has_positions_ || (text.size() == line.size() && starts_with_position(file->rest));
      if (!add_row_of_paths(*file)) add(file->path, strip(file->rest, ": \t"));
    } else if (open_ && (file || continues_message(line))) {
      if (!open_->empty() && std::ranges::any_of(text, is_letter)) add(*open_, text);
    } else if (!file && !is_error) {
      open_.reset();
      if (!note_untracked(text)) found_.others.emplace_back(text);
    }
  }

  // The file that a line is about, and not one that its message mentions.
  [[nodiscard]] std::optional<ListedPath> subject_of(std::string_view line, bool is_error) const {
    const std::string_view text = strip(line);
    if (has_positions_ && text.size() < line.size()) return std::nullopt;
    std::optional<ListedPath> file = tree_.paths.at_start(text);
    if (file && !is_error) return file;
    if (!file && !continues_message(line) && contains(line, ":")) file = tree_.paths.within(line);
    return file && has_position_and_message(file->rest) ? file : std::nullopt;
  }

  // As `echo *.py` prints them.
  bool add_row_of_paths(ListedPath file) {
    Items paths{file.path};
    while (file.rest.starts_with(' ') || file.rest.starts_with('\t')) {
      std::optional<ListedPath> next = tree_.paths.at_start(strip(file.rest));
      if (!next) return false;
      file = std::move(*next);
      paths.push_back(file.path);
    }
    if (!file.rest.empty()) return false;
    for (const std::string& path : paths) add(path);
    return true;
  }

  bool note_untracked(std::string_view text) {
    const std::string path = tree_.paths.relative(text.substr(0, text.find_first_of(":(")));
    if (!tree_.has_file(path)) return false;
    found_.untracked.insert(path);
    open_ = "";
    return true;
  }

  // A formatter ends its line with the path, which the message of a crash seldom does.
  void read_mentions() {
    const auto take = [this](const std::string& line, bool only_at_end) {
      const auto file = line.size() > kMaxItemBytes ? std::nullopt : tree_.paths.within(line);
      if (!file || (only_at_end && !file->rest.empty())) return false;
      add(file->path, line);
      return true;
    };
    const bool may_have_crashed = known_ == ListForm::kFiles || !is_usual_status();
    std::erase_if(found_.others, [&](const std::string& line) { return take(line, may_have_crashed); });
    for (const std::string& line : errors_) {
      if (status_ == 1 && !is_blank_or_banner(line) && !continues_message(line)) take(line, true);
    }
  }

  Status read_lines() {
    for (std::size_t i = 0; i < out_.size(); ++i) {
      const std::string item(strip(out_[i]));
      if (item.size() > kMaxItemBytes) {
        return Error(Code::PayloadTooLarge, "line " + std::to_string(i + 1) + " of the list has more than " +
                                                std::to_string(kMaxItemBytes) +
                                                " bytes: " + clipped(printable(item), 80));
      }
      list_.repeated += found_.messages.count(item);
      if (!item.empty()) add(item);
    }
    return {};
  }

  // Of grep and linters, also below xargs or before `head`.
  [[nodiscard]] bool is_usual_status() const {
    return status_ <= 1 || status_ == kStatusOfXargs || status_ == kStatusBeforeHead;
  }

  [[nodiscard]] bool has_worked() const {
    const bool has_errors = !std::ranges::all_of(errors_, is_blank_or_banner);
    if (found_.names.empty())
      return known_ && is_usual_status() && !has_errors && std::ranges::all_of(out_, is_blank_or_banner);
    if (list_.form == ListForm::kLines) return is_usual_status() && !has_errors;
    // A search with a mistyped folder has listed only a part.
    const auto lacks_input = [this](const std::string& line) {
      return contains(line, "No such file or directory") && !subject_of(line, true);
    };
    return (is_usual_status() || status_ < kStatusOfXargs) && (found_.has_messages || !has_errors) &&
           std::ranges::none_of(errors_, lacks_input);
  }

  [[nodiscard]] Status check_status() const {
    if (status_ == 0 || has_worked()) return {};
    std::string text = "the command that lists the items failed with status " + std::to_string(status_);
    for (const Items* lines : {&errors_, &out_}) {
      if (const std::string said(strip(join_texts(*lines, "\n"))); !said.empty())
        return Error(Code::CommandFailed, text + ": " + shortened(said, kMaxShownListErrors));
    }
    text += " and printed nothing";
    if (is_usual_status()) text += "; if that means that it found nothing, there is nothing to do";
    return Error(Code::CommandFailed, text);
  }

  const int status_;
  const bool is_of_checker_;
  const Items out_, errors_;
  const ListedTree& tree_;
  const std::optional<ListForm> known_;
  Found found_;
  std::optional<std::string>
      open_;                    // the file whose message may go on; empty: its further lines are left out
  bool has_positions_ = false;  // then an indented path is part of a message
  ItemList list_;
};

}  // namespace

Result<ItemList> read_item_list(const ListOutput& output, const ListedTree& tree,
                                std::optional<ListForm> form) {
  if (std::max(output.out.size(), output.errors.size()) > kMaxListOutputBytes) return list_too_long();
  return ListReader(output, tree, form).read();
}

std::int64_t message_lines_of(std::string_view item) {
  static const RE2 kLeftOut(R"(\n\[(\d{1,9}) more\]$)");
  std::int64_t last = 1;
  RE2::PartialMatch(re2_text(item), kLeftOut, &last);
  return std::ranges::count(item, '\n') - 1 + last;
}

}  // namespace ez::agents::checks
