#include "cli/attendant.h"

#include "base/ascii.h"
#include "cli/keyboard.h"
#include "cli/question_text.h"
#include "cli/terminal.h"

namespace ez::cli {
namespace {

constexpr std::chrono::seconds kAttendantPause{1};
constexpr std::size_t kMaxWaitingReplies = 1'000;

}  // namespace

Attendant::Attendant(FollowState& state, Dialogue& dialogue, const FollowChoice& choice)
    : state_(state), dialogue_(dialogue), choice_(choice), thread_([this] { work(); }) {}

Attendant::~Attendant() {
  {
    const std::lock_guard lock(state_.mutex);
    stopping_ = true;
  }
  wake();
  thread_.join();
}

void Attendant::send(PersonReply reply) {
  if (replies_.size() == kMaxWaitingReplies) return state_.add_note("Not sent: the server does not answer");
  replies_.push_back(std::move(reply));
  wake();
}

void Attendant::drain(std::chrono::seconds most) {
  Lock lock(state_.mutex);
  wake_.wait_for(lock, most, [&] { return replies_.empty(); });
}

void Attendant::work() {
  if (!choice_.converses && !choice_.takes_defaults) return;
  Lock lock(state_.mutex);
  while (!stopping_) {
    if (!replies_.empty()) {
      post_reply(lock);
    } else if (const TaskPicture* task = next_task(); task == nullptr) {
      wake_.wait(lock);
    } else if (!attend_to(TaskPicture(*task), lock)) {
      wake_.wait_for(lock, kAttendantPause, [&] { return stopping_ || !replies_.empty(); });
    }
  }
}

const TaskPicture* Attendant::next_task() const {
  if (!dialogue_.can_ask()) return nullptr;
  for (const TaskPicture& task : state_.picture.tasks) {
    if (!dialogue_.is_new(task) || (choice_.approve && task.state == "approval")) continue;
    if (choice_.converses || task.state == "question") return &task;
  }
  return nullptr;
}

void Attendant::post_reply(Lock& lock) {
  const PersonReply reply = replies_.front();
  lock.unlock();
  const auto posted = state_.api.post(reply.target, reply.body);
  lock.lock();
  replies_.pop_front();
  wake();
  if (posted.ok())
    return choice_.converses ? state_.add_note("> " + reply.done) : state_.add_news(reply.done);
  state_.add_note("Not sent: " + printable(posted.error().message()));
  dialogue_.ask_again();
  if (const TaskPicture* task = state_.picture.find(defaulted_)) dialogue_.postpone(*task);
}

bool Attendant::attend_to(const TaskPicture& task, Lock& lock) {
  const bool of_goal = state_.picture.is_goal, is_alone = state_.picture.sole_author() != nullptr;
  lock.unlock();
  const auto request = load_request(state_.api, state_.run, task.id, of_goal, is_alone);
  lock.lock();
  if (!request.ok()) {
    if (!request.error().retry()) dialogue_.postpone(task);
    return false;
  }
  if (request->lacks_budget && choice_.asks_for_budget) {
    dialogue_.postpone(task);  // one question covers all tasks, once the others have stopped
    return true;
  }
  if (!dialogue_.can_ask()) return true;  // the person has begun to type
  dialogue_.ask(task, *request);
  if (!choice_.converses) {
    take_default(task, *request);
  } else {
    state_.add_note("\n" + word_wrapped(strip(request->text), terminal_size().columns));
    if (is_background_job())
      state_.add_note("`fg`, or `ez follow " + state_.run + "` in a terminal, lets you reply.");
    if (choice_.show == FollowChoice::Show::kLines) state_.add_note(request_hint(*request) + ":");
  }
  return true;
}

void Attendant::take_default(const TaskPicture& task, const PersonRequest& request) {
  const std::string fallback(request.question.string_or("default", ""));
  if (fallback.empty()) return dialogue_.postpone(task);
  defaulted_ = task.id;
  send({task_target(state_.run, task.id, "/answer"),
        answer_body(request.question, "Nobody can answer here, so your default holds: " + fallback),
        request.text + "  Nobody can answer here, so the default holds."});
}

}  // namespace ez::cli
