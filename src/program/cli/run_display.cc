#include "cli/run_display.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>

#include "base/value_members.h"
#include "cli/review_screen.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kFrameTime{50};  // changes come in bursts, and are drawn together
constexpr std::chrono::milliseconds kIdleTick{250};  // times go on, and the terminal may change
constexpr std::chrono::milliseconds kEscapePause{100};
constexpr std::chrono::seconds kTypingPause{3};
// Of one task, as lines: the first steps, then one now and then, and no more than the maximum.
constexpr std::size_t kFirstPlainSteps = 50;
constexpr std::int64_t kPlainStepEveryMs = 30'000;
constexpr std::size_t kMaxPlainSteps = 500;
constexpr std::size_t kPlainStepWidth = 160;

}  // namespace

RunDisplay::RunDisplay(FollowState& state, Dialogue& dialogue, const FollowChoice& choice, Session& session)
    : state_(state),
      dialogue_(dialogue),
      choice_(choice),
      session_(session),
      prints_lines_(choice.show == FollowChoice::Show::kLines) {
  limits_.color = wants_color();
  limits_.unicode = writes_utf8();
}

void RunDisplay::add_step(const TaskPicture& task, const LogStep& step) {
  // A flood of steps leaves room for questions and failures.
  if ((!has_agent(task) && !state_.picture.is_job()) || state_.notes.size() > FollowState::kMaxNotes / 2)
    return;
  const bool is_alone = state_.picture.takes_replies() && state_.picture.sole_author() != nullptr;
  if (is_alone && step.kind == LogStep::Kind::kCheck) return;  // the job's progress tells of that
  if (!prints_lines_) return state_.add_note(step_text(state_.picture, task, step, limits_));
  if (step.kind != LogStep::Kind::kCall && step.kind != LogStep::Kind::kCheck) return;
  PrintedSteps& printed = printed_[task.id];
  const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
  const bool is_due = printed.count < kFirstPlainSteps || step.kind == LogStep::Kind::kCheck ||
                      now_ms - printed.last_ms >= kPlainStepEveryMs;
  if (!is_due || printed.count == kMaxPlainSteps) return;
  printed = {printed.count + 1, now_ms};
  const std::string name = is_alone ? "" : short_label_of(task) + ": ";
  state_.add_news(name + clipped(step.text, kPlainStepWidth));
  if (printed.count == kFirstPlainSteps)
    state_.add_news(name + "fewer steps are shown from here; `ez logs " + state_.run + " " + task.id +
                    "` has all");
}

int RunDisplay::wait_for(std::chrono::milliseconds time) {
  return state_.signals.wait_for(time, {keyboard_ ? keyboard_->descriptor() : -1});
}

int RunDisplay::wait() {
  if (is_left_) return SIGINT;
  const auto rest = std::chrono::duration_cast<std::chrono::milliseconds>(shown_at_ + kFrameTime -
                                                                          std::chrono::steady_clock::now());
  pollfd key{keyboard_ ? keyboard_->descriptor() : -1, POLLIN, 0};
  if (screen_ && rest.count() > 0) (void)::poll(&key, 1, static_cast<int>(rest.count()));
  const int signal = wait_for(kIdleTick);
  const std::lock_guard lock(state_.mutex);
  return signal == SIGINT && !dialogue_.take_draft().empty() ? 0 : signal;
}

void RunDisplay::read_keys(Attendant& attendant) {
  if (!choice_.converses) return;
  std::unique_lock lock(state_.mutex);
  if (!keyboard_) {
    // While a run has only commands, what is typed ahead is meant for the shell.
    if (dialogue_.can_ask() && std::ranges::none_of(state_.picture.tasks, has_agent)) return;
    keyboard_.emplace(choice_.show == FollowChoice::Show::kLive);
  }
  const std::string bytes = keyboard_->read();
  if (bytes.empty() && std::chrono::steady_clock::now() < typed_at_ + kEscapePause) return;
  if (!bytes.empty()) typed_at_ = std::chrono::steady_clock::now();
  Dialogue::Effects effects = dialogue_.type(bytes);
  for (std::string& note : effects.notes) state_.add_note(std::move(note));
  for (PersonReply& reply : effects.replies) attendant.send(std::move(reply));
  using enum Dialogue::Wish;
  is_left_ = is_left_ || effects.wish == kLeave;
  if (effects.wish == kNone || is_left_) return;
  if (effects.wish != kSuspend && member_at(state_.picture.progress, "draft").is_null())
    return state_.add_note("The diff is there when the author stops.");
  lock.unlock();
  if (screen_) screen_->draw({});
  screen_.reset();
  if (effects.wish != kSuspend) return show_work(effects.wish);
  session_.out << "Run " << state_.run << " goes on; `fg` shows it again." << std::endl;
  keyboard_->suspend();
  (void)keyboard_->read();  // takes the terminal before the input line is back
}

void RunDisplay::show_work(Dialogue::Wish wish) {
  keyboard_.reset();
  Session acting(session_.ports, session_.out, session_.err);
  const auto done = [&]() -> Result<std::string> {
    if (wish == Dialogue::Wish::kTry) return try_in_own_files(acting, choice_.server, state_.run);
    EZ_TRY(show_review(acting, choice_.server, state_.run));
    return std::string();
  }();
  session_.out << (done.ok()
                       ? *done
                       : indented_lines(done.error().message() + "\n" + std::string(done.error().hint()), ""))
               << std::flush;
  (void)keyboard_.emplace(choice_.show == FollowChoice::Show::kLive).read();
}

std::vector<std::string> RunDisplay::live_lines() const {
  const RunPicture& run = state_.picture;
  const std::int64_t now_ms = system_clock().now_ms();
  if (run.id.empty()) return {};
  if (is_closing_ && run.is_job()) {  // its ending says the rest
    if (run.finished_ms == 0 || run.state == "cancelled") return {};
    return {colored("  Took " + duration_text(run.finished_ms - run.created_ms), "2", limits_)};
  }
  std::vector<std::string> input;
  if (keyboard_) input = dialogue_.draw(limits_);
  FrameLimits limits = limits_;
  limits.height -= std::min(limits.height, input.size() + 1);
  limits.asks_here = keyboard_ && !dialogue_.can_ask();
  std::vector<std::string> lines = draw_frame(run, now_ms, limits);
  lines.emplace(lines.begin());
  lines.insert(lines.end(), input.begin(), input.end());
  if (lines.size() > limits_.height)
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(limits_.height));
  return lines;
}

void RunDisplay::show() {
  if (choice_.show == FollowChoice::Show::kLive) {
    prints_lines_ = is_background_job();
    if (prints_lines_) screen_.reset();
    if (!prints_lines_ && !screen_) screen_.emplace(STDOUT_FILENO);
  }
  std::string notes;
  std::vector<std::string> lines;
  {
    const std::lock_guard lock(state_.mutex);
    // In line mode, the terminal holds a half-typed line that the dialogue cannot see.
    if (dialogue_.reveal_request() && keyboard_) discard_typed_input();
    for (const std::string& note : std::exchange(state_.notes, {})) notes += note + "\n";
    if (screen_) {
      const TerminalSize size = terminal_size();
      limits_.width = size.columns;
      limits_.height = size.rows > 1 ? size.rows - 1 : 1;
      lines = live_lines();
    }
  }
  if (screen_) screen_->draw(lines, notes);
  if (prints_lines_) session_.out << notes << std::flush;
  shown_at_ = std::chrono::steady_clock::now();
}

void RunDisplay::let_typing_end(Attendant& attendant) {
  // The next screen would cover a message that is left unsent.
  const bool is_patient = choice_.server.has("from-list");
  if (const std::lock_guard lock(state_.mutex); is_patient && dialogue_.has_draft())
    state_.add_note("The job has ended. Send your message, or delete it to see the result.");
  const auto is_typing = [&] {
    const std::lock_guard lock(state_.mutex);
    return dialogue_.has_draft() &&
           (is_patient || std::chrono::steady_clock::now() < typed_at_ + kTypingPause);
  };
  while (is_typing() && wait_for(kIdleTick) == 0) {
    read_keys(attendant);
    show();
  }
}

void RunDisplay::close() {
  {
    const std::lock_guard lock(state_.mutex);
    if (dialogue_.has_draft()) state_.add_note("Not sent: " + printable(dialogue_.take_draft()));
  }
  is_closing_ = true;
  keyboard_.reset();
  show();
  screen_.reset();
}

}  // namespace ez::cli
