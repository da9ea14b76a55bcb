// The screen of a bare `ez`: a repository's jobs by what they need, and a line that starts another. Pure.
#pragma once

#include <map>
#include <optional>

#include "cli/frame.h"
#include "cli/job_rows.h"
#include "cli/line_editor.h"

namespace ez::cli {

struct JobWish {
  enum class Kind { kQuit, kStart, kOpen, kApply, kApplyAll, kSendBack, kDiscard, kUndo };
  Kind kind = Kind::kQuit;
  JobRow job = {};
  std::string text = "";
  std::vector<std::string> runs = {};  // of kApplyAll: those that the question has named
};

class JobBoard {
 public:
  // `place`: the repository and its branch, for the heading.
  void set_place(std::string place) { place_ = std::move(place); }
  // The selection stays on its job. True: one has come to need the person, to be ready or to fail.
  bool set_jobs(std::vector<JobRow> jobs);
  // Shown until the next key; with `is_passing`, at most until a job has news.
  void say(std::string message, bool is_passing = false) {
    message_ = std::move(message);
    is_passing_ = is_passing;
  }
  // Of a wish that has failed.
  void restore_text() { editor_.press({Key::kUp}); }

  [[nodiscard]] std::optional<JobWish> press(const KeyPress& key);
  [[nodiscard]] std::vector<std::string> draw(const FrameLimits& limits, std::int64_t now_ms) const;

 private:
  enum class Asking { kNothing, kMessage, kDiscard, kApplyAll };

  [[nodiscard]] const JobRow* selected() const;
  [[nodiscard]] std::vector<JobRow> ready_jobs() const;
  void move(std::ptrdiff_t rows);
  [[nodiscard]] std::optional<JobWish> press_in_list(const KeyPress& key);
  [[nodiscard]] std::optional<JobWish> press_control(char letter);
  [[nodiscard]] std::vector<std::string> list_lines(const FrameLimits& limits, std::int64_t now_ms,
                                                    std::size_t height) const;
  [[nodiscard]] std::vector<std::string> foot_lines(const FrameLimits& limits) const;
  [[nodiscard]] std::vector<std::string> key_hints() const;

  std::string place_;
  std::int64_t today_microusd_ = 0;
  std::vector<JobRow> jobs_;                                    // as they are shown
  std::string selected_;                                        // the first run of that job
  std::optional<std::map<std::string, std::string>> statuses_;  // as last seen, by first run
  LineEditor editor_;
  Asking asking_ = Asking::kNothing;
  JobRow asked_about_;
  std::vector<JobRow> asked_to_apply_;
  bool is_pasting_ = false;
  std::string message_;
  bool is_passing_ = false;
};

}  // namespace ez::cli
