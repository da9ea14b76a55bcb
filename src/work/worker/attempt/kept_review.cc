#include "worker/attempt/kept_review.h"

#include <unistd.h>

#include "base/json.h"
#include "runners/conversation/conversation.h"
#include "runners/conversation/session_files.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxReviewerFiles = 2'000;

Value review_session_state(const Workplace& place, const std::string& subject) {
  return Value::Map{{"subject", subject + " " + place.item().agent_type + "/" + place.item().agent_model}};
}

bool has_had_answer(const Conversation& talk) {
  bool has_reply = false;
  read_transcript(talk.transcript_path(), [&](std::string_view type, const Value&) {
    has_reply = has_reply || type == "reply" || type == "exit";
  });
  return has_reply && talk.has_session();
}

}  // namespace

void KeptReview::note_failure(const Status& kept) const {
  if (!kept.ok()) attempt_.job.log.note("this review cannot go on after a stop: " + kept.error().message());
}

Value KeptReview::open(const std::string& key) {
  const Job& job = attempt_.job;
  if (attempt_.server == nullptr || job.secrets.any()) return {};
  const Value whole = Value::List{job.item.namespace_name, job.item.workspace.repository, job.item.task, key};
  auto opened = attempt_.server->sessions.open_review(to_json(whole), job.cancel);
  if (opened.ok()) return folder_.emplace(std::move(*opened)).progress();
  note_failure(opened.error());
  return {};
}

void KeptReview::save(const Value& progress) {
  if (folder_) note_failure(folder_->save_progress(progress));
}

void KeptReview::remove() {
  if (folder_) folder_->remove();
  folder_.reset();
}

void KeptReview::begin_session(const Workplace& place, const std::string& subject) {
  if (!folder_ || subject.empty()) return;
  Value state = review_session_state(place, subject);
  const std::string& ez_dir = place.ez_dir();
  std::optional<KeptSession> last = folder_->session();
  const bool goes_on = last && last->state.string_or("subject", "") == state.string_or("subject", "");
  if (goes_on) {
    const auto unpacked = unpack_session_files(last->files, ez_dir, true);
    place.log().note(unpacked.ok() ? "the reviewer goes on where it was stopped"
                                   : "the reviewer's session is damaged: " + unpacked.error().message());
    // An early answer, and requests for probes.
    const std::string out = ez_dir + "/out/";
    for (const std::string& name : list_files(out, kMaxReviewerFiles).files) ::unlink((out + name).c_str());
    Transcript(ez_dir + "/" + std::string(kTranscriptName))
        .add("follow_up", Value::Map{{"run", place.item().run}});
  }
  state.set("root", place.workspace().root());
  const std::string no_files;
  note_failure(folder_->save_session(state, last && !goes_on ? &no_files : nullptr));
  displaced_ = goes_on ? std::nullopt : std::move(last);
}

void KeptReview::end_session(const Workplace& place, const std::string& subject, const Conversation& talk) {
  if (!folder_ || subject.empty()) return;
  // A model that the account lacks is tried before the one that was stopped.
  if (displaced_ && !has_had_answer(talk))
    return note_failure(folder_->save_session(displaced_->state, &displaced_->files));
  const std::string files = pack_session_files(
      place.ez_dir(), [&](std::string text) { return talk.without_secrets(std::move(text)); });
  note_failure(folder_->save_session(review_session_state(place, subject), &files));
}

void KeptReview::drop_session() {
  if (folder_) note_failure(folder_->save_session(Value::Map{}));
}

}  // namespace ez::agents
