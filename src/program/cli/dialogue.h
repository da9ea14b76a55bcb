// The input line below a followed run: what it asks, and where a typed text goes. Pure.
//
// A text belongs to what the line showed when its first key was pressed. So a message that is half typed
// never answers a request that arrives meanwhile.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/frame.h"
#include "cli/line_editor.h"
#include "cli/person_request.h"

namespace ez::cli {

class Dialogue {
 public:
  enum class Wish { kNone, kSuspend, kDiff, kTry, kLeave };
  struct Effects {
    std::vector<std::string> notes;
    std::vector<PersonReply> replies;
    Wish wish = Wish::kNone;
  };

  // The picture outlives it.
  explicit Dialogue(const RunPicture& run, bool can_apply = true) : run_(run), can_apply_(can_apply) {}

  // No request is open and nothing is half typed.
  [[nodiscard]] bool can_ask() const { return editor_.empty() && !is_asking(); }
  // The task waits for a person, and has not been put to this one.
  [[nodiscard]] bool is_new(const TaskPicture& task) const;
  // The request lasts until the task changes its state.
  void ask(const TaskPicture& task, PersonRequest request);
  // Before each drawing. True: it is the request's first, and only keys from now on reply to it.
  bool reveal_request();
  // After a reply that the server did not take.
  void ask_again() { is_replied_ = false; }
  // Nobody here is going to decide on it.
  void postpone(const TaskPicture& task) { postponed_[task.id] = task.moves; }
  [[nodiscard]] bool is_postponed(const TaskPicture& task) const;

  // The bytes of one read of the terminal. None: there was a pause, so an Escape stands alone.
  [[nodiscard]] Effects type(std::string_view bytes);
  [[nodiscard]] bool has_draft() const { return !editor_.empty(); }
  std::string take_draft() { return editor_.take(); }

  [[nodiscard]] std::vector<std::string> draw(const FrameLimits& limits) const;

 private:
  // Whom a text is for.
  struct Address {
    bool is_reply = false;
    std::vector<std::string> tasks;
  };

  [[nodiscard]] bool is_asking() const;
  [[nodiscard]] std::vector<std::string> listeners() const;
  [[nodiscard]] Address address() const;
  void press(const KeyPress& key, bool is_text, Effects& effects);
  void choose_next();
  void send(Effects& effects);
  void tell(std::vector<std::string> tasks, std::string text, Effects& effects) const;

  const RunPicture& run_;
  const bool can_apply_;
  KeyReader keys_;
  LineEditor editor_;
  bool is_pasting_ = false;
  std::optional<PersonRequest> request_;
  std::int64_t request_moves_ = 0;  // of its task
  bool is_revealed_ = false;
  bool is_replied_ = false;
  std::map<std::string, std::int64_t> postponed_;  // tasks, with their moves at that time
  std::string chosen_;                             // by Tab; empty: all
  Address draft_address_;
};

}  // namespace ez::cli
