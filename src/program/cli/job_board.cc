#include "cli/job_board.h"

#include <algorithm>
#include <array>

#include "base/ascii.h"
#include "base/split.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxEndedJobsShown = 30;
constexpr std::size_t kMaxBoardMessageRows = 8;
constexpr std::size_t kMinBoardColumns = 40;
constexpr std::ptrdiff_t kBoardPage = 10;

struct JobGroup {
  std::string_view status, heading, state;  // `state`: of a run with the same mark
};
constexpr std::array<JobGroup, 5> kJobGroups{{{"needs_you", "Needs you", "question"},
                                              {"ready", "Ready", "succeeded"},
                                              {"working", "Working", "running"},
                                              {"failed", "Failed", "failed"},
                                              {"", "Done", "waiting"}}};
constexpr std::size_t kMaxFailedJobsShown = 5;

const JobGroup& group_of_job(const JobRow& job) {
  return *std::ranges::find(kJobGroups.begin(), kJobGroups.end() - 1, job.status, &JobGroup::status);
}

std::string age_text(std::int64_t ms) {
  constexpr std::int64_t kMinute = 60'000, kHour = 60 * kMinute, kDay = 24 * kHour;
  if (ms >= kDay) return std::to_string(ms / kDay) + "d";
  if (ms >= kHour) return std::to_string(ms / kHour) + "h";
  return ms >= kMinute ? std::to_string(ms / kMinute) + "m"
                       : std::to_string(std::max<std::int64_t>(ms, 0) / 1000) + "s";
}

// Cut or filled to that many columns.
std::string job_cell(std::string_view text, std::size_t width, bool unicode) {
  std::string_view rest = text;
  std::string cell(take_columns(rest, width, false));
  if (!rest.empty()) cell = std::string(take_columns(text, width - 1, false)) + (unicode ? "…" : "~");
  return padded(cell, width);
}

std::string job_line(const JobRow& job, bool is_selected, const FrameLimits& limits, std::int64_t now_ms) {
  const std::string money = job.cost_text();
  const std::string end = std::string(8 - std::min<std::size_t>(money.size(), 7), ' ') + money + " " +
                          padded(age_text(now_ms - job.changed_ms), 3);
  const std::string id = padded(printable(job.id), 4) + " ";
  const std::size_t room = limits.width - std::min(limits.width - 10, 4 + id.size() + end.size());
  const std::size_t note_width = room - std::min<std::size_t>(room * 2 / 5, 50) - 1;
  const std::string note = (job.size.empty() ? "" : padded(job.size, 8) + " ") + printable(job.note);
  const std::string text = id + job_cell(printable(job.label()), room - note_width - 1, limits.unicode) +
                           " " + job_cell(note, note_width, limits.unicode) + end;
  return (is_selected ? "> " : "  ") + state_mark(group_of_job(job).state, limits) + " " +
         colored(text,
                 is_selected     ? "1"
                 : job.is_open() ? ""
                                 : "2",
                 limits);
}

}  // namespace

bool JobBoard::set_jobs(std::vector<JobRow> jobs) {
  bool has_news = false;
  today_microusd_ = 0;
  std::map<std::string, std::string> statuses;
  for (const JobRow& job : jobs) {
    const std::string& status = statuses[job.id] = job.run + " " + job.status;
    today_microusd_ += job.today_microusd;
    const bool calls = job.status == "needs_you" || job.status == "ready" || job.status == "failed" ||
                       (job.status == "done" && job.kind == "change");
    has_news = has_news || (calls && statuses_ && (*statuses_)[job.id] != status);
  }
  statuses_ = std::move(statuses);
  if (has_news && is_passing_) message_.clear();
  jobs_.clear();
  for (const JobGroup& group : kJobGroups) {
    const std::size_t first = jobs_.size();
    const std::size_t most = group.status == "failed" ? kMaxFailedJobsShown
                             : group.status.empty()   ? kMaxEndedJobsShown
                                                      : SIZE_MAX;
    for (JobRow& job : jobs) {
      if (&group_of_job(job) == &group && (jobs_.size() - first < most || job.id == selected_))
        jobs_.push_back(job);
    }
  }
  if (selected() == nullptr && !jobs_.empty()) selected_ = jobs_.front().id;
  return has_news;
}

const JobRow* JobBoard::selected() const {
  const auto found = std::ranges::find(jobs_, selected_, &JobRow::id);
  return found == jobs_.end() ? nullptr : &*found;
}

std::vector<JobRow> JobBoard::ready_jobs() const {
  std::vector<JobRow> ready;
  std::ranges::copy_if(jobs_, std::back_inserter(ready),
                       [](const JobRow& job) { return job.status == "ready" && job.kind != "goal"; });
  return ready;
}

void JobBoard::move(std::ptrdiff_t rows) {
  if (const JobRow* job = selected())
    selected_ = jobs_[static_cast<std::size_t>(
                          std::clamp<std::ptrdiff_t>(job - jobs_.data() + rows, 0, std::ssize(jobs_) - 1))]
                    .id;
}

std::optional<JobWish> JobBoard::press(const KeyPress& key) {
  using enum JobWish::Kind;
  message_.clear();
  if (asking_ == Asking::kDiscard || asking_ == Asking::kApplyAll) {
    const Asking asked = std::exchange(asking_, Asking::kNothing);
    if (key != KeyPress{Key::kCharacter, 'y'}) return std::nullopt;
    if (asked == Asking::kDiscard) return JobWish{kDiscard, asked_about_};
    JobWish wish{kApplyAll};
    for (const JobRow& job : asked_to_apply_) wish.runs.push_back(job.run);
    return wish;
  }
  if (key.key == Key::kPasteStart || key.key == Key::kPasteEnd) is_pasting_ = key.key == Key::kPasteStart;
  if (key.key == Key::kEscape && (asking_ == Asking::kMessage || !editor_.empty())) {
    asking_ = Asking::kNothing;
    editor_.take();
    return std::nullopt;
  }
  if (key.key == Key::kEnter && !is_pasting_ && !editor_.empty()) {
    const bool sends_back = std::exchange(asking_, Asking::kNothing) == Asking::kMessage;
    const std::string text(strip(editor_.take()));
    if (text.empty()) return std::nullopt;
    return sends_back ? JobWish{kSendBack, asked_about_, text} : JobWish{kStart, {}, text};
  }
  if (editor_.empty() && !is_pasting_ && key.key != Key::kCharacter)
    return asking_ == Asking::kMessage ? std::nullopt : press_in_list(key);
  editor_.press(key);
  return std::nullopt;
}

std::optional<JobWish> JobBoard::press_in_list(const KeyPress& key) {
  if (key.key == Key::kUp || key.key == Key::kDown) move(key.key == Key::kUp ? -1 : 1);
  if (key.key == Key::kPageUp || key.key == Key::kPageDown)
    move(key.key == Key::kPageUp ? -kBoardPage : kBoardPage);
  if (key.key == Key::kHome || key.key == Key::kEnd)
    move(std::ssize(jobs_) * (key.key == Key::kHome ? -1 : 1));
  if (key.key == Key::kEscape) return JobWish{};
  if (key.key == Key::kEnter && selected() != nullptr) return JobWish{JobWish::Kind::kOpen, *selected()};
  return key.key == Key::kControl ? press_control(key.character) : std::nullopt;
}

std::optional<JobWish> JobBoard::press_control(char letter) {
  if (letter == 'd') return JobWish{};
  if (letter == 'e' && !(asked_to_apply_ = ready_jobs()).empty()) asking_ = Asking::kApplyAll;
  const JobRow* job = selected();
  if (job == nullptr) return std::nullopt;
  asked_about_ = *job;
  // Work that nothing has checked is read first.
  if (letter == 'a' && job->offers("apply"))
    return JobWish{job->outcome == "not_checked" ? JobWish::Kind::kOpen : JobWish::Kind::kApply, *job};
  if (letter == 'a') message_ = job->id + " has nothing to apply now. Enter opens it.";
  if (letter == 'r' && job->offers("reply")) asking_ = Asking::kMessage;
  if (letter == 'x' && job->offers("discard")) return JobWish{JobWish::Kind::kDiscard, *job};
  if (letter == 'x' && job->offers("cancel")) asking_ = Asking::kDiscard;
  if (letter == 'u' && (job->offers("undo") || job->offers("restore")))
    return JobWish{JobWish::Kind::kUndo, *job};
  return std::nullopt;
}

std::vector<std::string> JobBoard::key_hints() const {
  if (asking_ == Asking::kDiscard || asking_ == Asking::kApplyAll) return {"y yes", "any other key no"};
  if (asking_ == Asking::kMessage) return {"Enter send", "Esc leave it"};
  if (!editor_.empty()) return {"Enter start", "Esc clear", "@FILE attaches"};
  std::vector<std::string> hints;
  if (const JobRow* job = selected()) {
    hints.emplace_back("Enter open");
    for (const std::string hint :
         {"^A apply", "^R reply", "^X discard", "^X cancel", "^U undo", "^U restore"}) {
      if (job->offers(hint.substr(3)) && (hint != "^U restore" || !job->offers("undo")))
        hints.push_back(hint);
    }
  }
  if (ready_jobs().size() > 1) hints.emplace_back("^E apply all");
  hints.emplace_back("Esc quit");
  return hints;
}

std::vector<std::string> JobBoard::foot_lines(const FrameLimits& limits) const {
  std::string text = message_;
  // What its row has no room for.
  if (const JobRow* job = selected();
      text.empty() && job != nullptr &&
      job_line(*job, false, limits, 0).find(printable(job->note)) == std::string::npos)
    text = job->id + "  " + job->note;
  if (asking_ == Asking::kApplyAll) {
    text.clear();
    for (const JobRow& job : asked_to_apply_) text += (text.empty() ? "Apply " : ", ") + job.id;
    text += "?";
  }
  if (asking_ == Asking::kDiscard) text = "Cancel " + asked_about_.id + ", " + asked_about_.title + "?";
  std::vector<std::string> lines;
  for (const std::string& line : split_ended(text, '\n')) {
    const std::string shown = printable(strip(line));
    for (std::string_view rest = shown; !rest.empty() && lines.size() < kMaxBoardMessageRows;)
      lines.push_back(
          colored(std::string(take_columns(rest, limits.width, true)), message_.empty() ? "" : "33", limits));
  }
  std::string rule;
  for (std::size_t i = 0; i < limits.width; ++i) rule += limits.unicode ? "─" : "-";
  lines.push_back(colored(rule, "2", limits));
  const std::string prompt =
      asking_ == Asking::kMessage ? "To " + printable(asked_about_.id) + ": " : "New job: ";
  for (std::string& row : editor_.rows(prompt, limits.width, limits.color)) lines.push_back(std::move(row));
  std::vector<std::string> hints;
  add_key_hints(hints, key_hints(), limits.width);
  for (const std::string& row : hints) lines.push_back(colored(row, "2", limits));
  return lines;
}

std::vector<std::string> JobBoard::list_lines(const FrameLimits& limits, std::int64_t now_ms,
                                              std::size_t height) const {
  struct Row {
    const JobRow* job;  // null: a heading, or an empty line
    std::string text;
  };
  std::vector<Row> rows;
  std::size_t at = 0;
  for (const JobRow& job : jobs_) {
    const JobGroup& group = group_of_job(job);
    if (&job == jobs_.data() || &group != &group_of_job(*(&job - 1))) {
      rows.push_back({nullptr, ""});
      rows.push_back({nullptr, colored(std::string(group.heading), "1", limits)});
    }
    if (job.id == selected_) at = rows.size();
    rows.push_back({&job, ""});
  }
  if (jobs_.empty())
    rows = {{nullptr, ""},
            {nullptr, fitted("No jobs yet. Describe a change, and press Enter.", limits.width)}};
  const std::size_t room = rows.size() > height && height > 1 ? height - 1 : height;
  const std::size_t first = at < room ? 0 : at + 1 - room;
  std::vector<std::string> lines;
  for (std::size_t i = first; i < std::min(rows.size(), first + room); ++i)
    lines.push_back(rows[i].job == nullptr ? rows[i].text : job_line(*rows[i].job, i == at, limits, now_ms));
  const auto below = std::count_if(rows.begin() + static_cast<std::ptrdiff_t>(first + lines.size()),
                                   rows.end(), [](const Row& row) { return row.job != nullptr; });
  if (below > 0) lines.push_back(colored("  and " + std::to_string(below) + " more", "2", limits));
  lines.resize(height);
  return lines;
}

std::vector<std::string> JobBoard::draw(const FrameLimits& given, std::int64_t now_ms) const {
  FrameLimits limits = given;
  // Erasing the rest of a full row would take its last character.
  limits.width = std::max(limits.width, kMinBoardColumns) - 1;
  const std::string today = " today " + money_text(today_microusd_);
  std::vector<std::string> lines{
      colored(job_cell(printable(place_), limits.width - today.size(), limits.unicode), "1", limits) + today};
  const std::vector<std::string> foot = foot_lines(limits);
  const std::size_t room = limits.height - std::min(limits.height, foot.size() + 1);
  for (std::string& line : list_lines(limits, now_ms, room)) lines.push_back(std::move(line));
  lines.insert(lines.end(), foot.begin(), foot.end());
  if (lines.size() > limits.height)
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(limits.height));
  return lines;
}

}  // namespace ez::cli
