#include "cli/dialogue.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/session.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxListeners = 100;

}  // namespace

bool Dialogue::is_postponed(const TaskPicture& task) const {
  const auto found = postponed_.find(task.id);
  return found != postponed_.end() && found->second == task.moves;
}

bool Dialogue::is_new(const TaskPicture& task) const {
  return waits_for_person(task.state) && !is_postponed(task);
}

bool Dialogue::is_asking() const {
  const TaskPicture* task = request_ ? run_.find(request_->task) : nullptr;
  return task != nullptr && task->moves == request_moves_ && !is_postponed(*task);
}

void Dialogue::ask(const TaskPicture& task, PersonRequest request) {
  request_ = std::move(request);
  request_moves_ = task.moves;
  is_revealed_ = false;
  is_replied_ = false;
}

bool Dialogue::reveal_request() {
  if (is_revealed_ || !is_asking() || has_draft()) return false;
  is_revealed_ = true;
  return true;
}

// The agents at work, or else those that have yet to start.
std::vector<std::string> Dialogue::listeners() const {
  std::vector<std::string> working, coming;
  for (const TaskPicture& task : run_.tasks) {
    if (!has_agent(task) || task.is_group || task.is_unused || is_done(task.state) ||
        is_in_merge_queue(task.state))
      continue;
    std::vector<std::string>& list = task.state == "waiting" ? coming : working;
    if (list.size() < kMaxListeners) list.push_back(task.id);
  }
  return working.empty() ? coming : working;
}

Dialogue::Address Dialogue::address() const {
  if (has_draft()) return draft_address_;
  if (is_asking() && is_revealed_ && !is_replied_) return {true, {request_->task}};
  std::vector<std::string> tasks = listeners();
  if (std::ranges::count(tasks, chosen_) != 0) tasks = {chosen_};
  return {false, std::move(tasks)};
}

void Dialogue::choose_next() {
  std::vector<std::string> tasks = listeners();
  const auto present = std::ranges::find(tasks, chosen_);
  const auto next = present == tasks.end() ? tasks.begin() : present + 1;
  chosen_ = next == tasks.end() ? "" : *next;
  if (!chosen_.empty()) tasks = {chosen_};
  draft_address_.tasks = std::move(tasks);
}

Dialogue::Effects Dialogue::type(std::string_view bytes) {
  Effects effects;
  std::string typed(bytes);
  for (std::size_t at = 0; (at = typed.find("\r\n", at)) != std::string::npos;) typed.erase(at, 1);
  const std::vector<KeyPress> keys = typed.empty() && !is_pasting_ ? keys_.flush() : keys_.take(typed);
  for (const KeyPress& key : keys) {
    if (key.key == Key::kPasteStart || key.key == Key::kPasteEnd) is_pasting_ = key.key == Key::kPasteStart;
    // Where a terminal does not mark a paste, more text arrives together with its line breaks.
    press(key, is_pasting_ || (key.key == Key::kEnter && &key != &keys.back()), effects);
  }
  return effects;
}

void Dialogue::press(const KeyPress& key, bool is_text, Effects& effects) {
  if (!has_draft()) draft_address_ = address();
  if (is_text) {
    if (key.key == Key::kCharacter || key.key == Key::kEnter || key.key == Key::kTab) editor_.press(key);
  } else if (key.key == Key::kEnter) {
    send(effects);
  } else if (key.key == Key::kTab) {
    if (!draft_address_.is_reply) choose_next();
  } else if (key == KeyPress{Key::kControl, 'z'}) {
    effects.wish = Wish::kSuspend;
  } else if (run_.takes_replies() && key.key == Key::kEscape && !has_draft()) {
    effects.wish = Wish::kLeave;
  } else if (run_.takes_replies() && key.key == Key::kControl &&
             (key.character == 'o' || key.character == 't')) {
    effects.wish = key.character == 'o' ? Wish::kDiff : Wish::kTry;
  } else if (key == KeyPress{Key::kControl, 'd'} && !has_draft() && draft_address_.is_reply) {
    postpone(*run_.find(request_->task));
  } else {
    editor_.press(key);
  }
}

void Dialogue::send(Effects& effects) {
  const std::string text(strip(editor_.take()));
  if (is_over(run_.state) && !run_.takes_replies()) {
    if (!text.empty()) effects.notes.push_back("Not sent, the run is over: " + printable(text));
  } else if (text == "/cancel") {
    effects.replies.push_back({run_target(run_.id, "/cancel"), Value::Map{}, "Cancelling the run."});
  } else if (run_.takes_replies() && (text == "/diff" || text == "/try")) {
    effects.wish = text == "/diff" ? Wish::kDiff : Wish::kTry;
  } else if (!draft_address_.is_reply) {
    if (!text.empty()) tell(draft_address_.tasks, text, effects);
  } else if (!is_asking()) {
    effects.notes.push_back("Not sent, " + request_->task + " no longer waits for it: " + printable(text));
  } else if (asks_for_details(*request_, text)) {
    effects.notes.push_back(request_->details + request_hint(*request_));
  } else if (auto reply = reply_to(*request_, text)) {
    is_replied_ = reply->settles;
    effects.replies.push_back(std::move(*reply));
  } else if (!text.empty()) {
    effects.notes.push_back(request_hint(*request_));
  }
}

void Dialogue::tell(std::vector<std::string> tasks, std::string text, Effects& effects) const {
  std::string_view rest = text;
  const std::string_view first = take_until(rest, ' ');
  if (first.starts_with('@') && run_.find(first.substr(1)) != nullptr) {
    tasks = {std::string(first.substr(1))};
    text = std::string(strip(rest));
  }
  if (run_.takes_replies()) {
    const std::string task = tasks.size() == 1 && run_.sole_author() == nullptr ? tasks[0] : "";
    return effects.replies.push_back({run_target(run_.id, "/reply"),
                                      Value::Map{{"text", text}, {"task", task}, {"answers", false}},
                                      (task.empty() ? "" : "To " + task + ": ") + printable(text)});
  }
  if (tasks.empty()) effects.notes.push_back("Not sent, no agent is at work: " + printable(text));
  for (const std::string& id : tasks) {
    const TaskPicture& task = *run_.find(id);
    std::string done = "To " + short_label_of(task) + ": " + printable(text);
    if (is_at_work(task) && task.activity.is_check)
      done += "\n  Its agent has finished, and gets this only if the check sends the work back.";
    effects.replies.push_back(
        {task_target(run_.id, id, "/tell"), Value::Map{{"text", text}}, std::move(done)});
  }
}

std::vector<std::string> Dialogue::draw(const FrameLimits& limits) const {
  const Address to = address();
  const bool has_several = listeners().size() > 1;
  const std::string name = !has_several           ? ""
                           : to.tasks.size() == 1 ? short_label_of(*run_.find(to.tasks[0]))
                                                  : "all";
  const bool is_for_author = run_.takes_replies() && !to.is_reply;
  const std::string prompt = is_for_author ? "Message to " + (has_several ? name : "the author") : name;
  std::vector<std::string> lines = editor_.rows(
      fitted(prompt, limits.width / 3) + (is_for_author ? ": " : "> "), limits.width, limits.color);
  if (to.is_reply)
    lines.insert(lines.begin(), colored(fitted(request_hint(*request_), limits.width), "33;1", limits));
  lines.emplace(lines.begin());
  const std::string help = to.is_reply        ? "Ctrl-D decides later; "
                           : to.tasks.empty() ? ""
                           : has_several      ? "Type to steer; Tab picks the agent; "
                                              : "Type to steer the agent; ";
  const bool has_diff = member_at(run_.progress, "draft").is_map();
  std::string keys = to.is_reply ? "^D decide later  " : has_several ? "Tab other agent  " : "";
  if (has_diff) keys += can_apply_ && !to.is_reply ? "^O diff  ^T try in my files  " : "^O diff  ";
  keys += "Esc back  /cancel stop";
  lines.push_back(
      colored(fitted(run_.takes_replies() ? keys : "  " + help + "/cancel stops the run; Ctrl-C detaches",
                     limits.width),
              "2", limits));
  return lines;
}

}  // namespace ez::cli
