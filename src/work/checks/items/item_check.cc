#include "checks/items/item_check.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/items/escapes.h"
#include "checks/items/listing.h"
#include "checks/run/clean_check.h"
#include "checks/trials/judged_work.h"
#include "orchestration/each_job.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents::checks {
namespace {

constexpr int kMostItemMends = 2;
constexpr std::size_t kMaxGuideBytes = 6 * 1024;
constexpr std::size_t kMaxStopCauseBytes = 300;
constexpr std::size_t kMaxReportedLeft = 25;
constexpr std::size_t kMaxReportedLeftBytes = 100;

std::string guide_in(Workplace& place) {
  const auto file = open_beneath(place.ez_dir() + "/out", "guide.md");
  const auto text = file.ok() ? read_all(file->get(), 1 << 20) : file.error();
  if (file.ok() && (!text.ok() || strip(*text).size() > kMaxGuideBytes))
    place.note_not_given("all of the first agent's guide; batches get at most " +
                         std::to_string(kMaxGuideBytes) + " bytes of it");
  return text.ok() ? shortened(place.job().secrets.masked(strip(*text)), kMaxGuideBytes) : "";
}

// A question waits for a person, and the server takes no result after a cancel.
bool leaves_work_to_list(const Error& ending) {
  constexpr Code kOthers[] = {Code::AgentAsked,   Code::TaskCancelled, Code::LeaseStale, Code::VerifyFailed,
                              Code::CheckRefused, Code::SecretInWork,  Code::DiskLimit,  Code::DiskFull};
  return std::ranges::count(kOthers, ending.code()) == 0;
}

// Its items were done before it began, so the list cannot show whether it did what it was asked now.
bool revises_done_items(const protocol::WorkItem& item) {
  const std::string_view error = item.conversation.string_or("last_error", "");
  return error == "VERIFY_FAILED" || error == "MERGE_CONFLICT" ||
         (item.task == orchestration::each::kFirst && item.conversation.find("follow_up") != nullptr);
}

// The first agent may run a tool, or take other items than its own.
void add_progress_elsewhere(const protocol::WorkItem& item, const ItemList& list, ItemProgress& progress) {
  const auto first = item.dependencies.find(std::string(orchestration::each::kList));
  if (item.task != orchestration::each::kFirst || first == item.dependencies.end() ||
      progress.left.size() > progress.listed.size())
    return;
  const std::int64_t gone = first->second.output.int_or("count", 0) - std::ssize(list.items);
  progress.done = std::clamp<std::int64_t>(gone, progress.done, progress.done + std::ssize(progress.left));
  progress.has_advanced =
      progress.has_advanced || gone > 0 || list.lines < first->second.output.int_or("lines", 0);
}

}  // namespace

ItemCheck::ItemCheck(Workplace& place, std::string command)
    : place_(place), command_(std::move(command)), own_(own_items(place.item())) {}

// The final judgement raises the same; here the author can still mend it.
Result<std::string> ItemCheck::objections() const {
  const Workspace& workspace = place_.workspace();
  std::vector<std::string> texts = finding_texts(escapes_in(changes_, own_));
  const ProtectedPaths paths = protected_paths_of(place_.item());
  if (std::ranges::any_of(changes_.files,
                          [&](const auto& file) { return paths.role_of(file.path) == FileRole::kTest; })) {
    EZ_ASSIGN(const WorkChanges changes,
              WorkChanges::read(*workspace.git(), paths, workspace.start(), work_));
    if (const Status kept = keeps_tests(changes.tests()); !kept.ok()) texts.push_back(kept.error().message());
  }
  return join_texts(texts, "; ");
}

Status ItemCheck::look() {
  const Workspace& workspace = place_.workspace();
  EZ_TRY(keep_secrets_out(workspace, place_.job().secrets));
  EZ_ASSIGN(const Commit work, place_.job().host.workspaces.snapshot(workspace));
  work_ = work.id;
  EZ_ASSIGN(changes_, work_.empty() ? Changes() : read_changes(*workspace.git(), workspace.start(), work_));
  place_.log().note("verify: the list of items");
  const Result<ItemList> list = list_items(place_, command_);
  broken_.reset();
  progress_ = {};
  if (!list.ok()) {
    if (list.error().code() != Code::CommandFailed) return list.error();
    broken_ = Error(Code::VerifyFailed, list.error().message());
    return {};
  }
  progress_ = progress_of_items(own_, *list, changes_);
  if (!work_.empty()) add_progress_elsewhere(place_.item(), *list, progress_);
  return {};
}

Result<std::pair<Error, std::string>> ItemCheck::feedback() {
  if (broken_) return std::pair(*broken_, broken_->message());
  // An agent is told to leave an item alone if it cannot do it. One that gets no further is not asked again.
  const bool has_skipped = progress_.has_advanced && !progress_.has_touched_listed;
  if (!progress_.listed.empty() && !has_skipped && progress_.listed != told_) {
    told_ = progress_.listed;
    return std::pair(Error(Code::CheckRefused, "items are still listed"),
                     prompts::text("each/still-listed", {{"items", join_texts(told_, "\n")}}));
  }
  EZ_ASSIGN(const std::string objected, has_objected_ ? std::string() : objections());
  has_objected_ = has_objected_ || !objected.empty();
  return std::pair(Error(Code::CheckRefused, objected),
                   objected.empty() ? "" : prompts::text("feedback/flags"));
}

// The diff stands in for the guide of an agent that was stopped before it wrote one.
Status ItemCheck::take_guide() {
  if (place_.item().task != orchestration::each::kFirst) return {};
  guide_ = guide_in(place_);
  if (guide_.empty() && stop_) {
    for (const FileChange& file : changes_.files)
      guide_ += "--- " + file.path + "\n" + file.patch.value_or("");
    guide_ = shortened(guide_, kMaxGuideBytes);
  }
  EZ_ASSIGN(base_, place_.workspace().git()->start_of(place_.item().workspace.base));
  return {};
}

Status ItemCheck::run(const Mend& mend) {
  stop_.reset();
  for (int mends = 0;; ++mends) {
    EZ_TRY(look());
    EZ_ASSIGN(const auto said, feedback());
    if (said.second.empty() || mends == kMostItemMends) break;
    const Result<bool> again = mend(said.first, said.second);
    if (!again.ok() && !leaves_work_to_list(again.error())) return again.error();
    if (!again.ok()) stop_ = again.error();
    if (!again.ok() || !*again) mends = kMostItemMends - 1;
  }
  is_hopeless_ = false;
  if (!broken_ && (progress_.has_advanced || progress_.left.size() < own_.size())) return take_guide();
  if (stop_ && stop_->code() != Code::AgentBlocked) return *stop_;
  if (broken_) return *broken_;
  is_hopeless_ = true;
  return Error(Code::VerifyFailed, "the command still lists " + name_list(progress_.left));
}

bool ItemCheck::passes_after(const Error& ending) {
  if (stop_ || !leaves_work_to_list(ending) || place_.cancel().cancelled() ||
      revises_done_items(place_.item()))
    return false;
  stop_ = ending;
  Status looked = look();
  if (looked.ok()) looked = take_guide();
  if (!looked.ok()) place_.log().note("the unfinished work was not listed: " + looked.error().message());
  if (!looked.ok() || !progress_.has_advanced) return false;
  place_.log().note(ending.to_string() + "; the work so far is kept");
  is_hopeless_ = false;
  return true;
}

void ItemCheck::report(protocol::TaskResult& result) const {
  result.final = result.final || is_hopeless_;
  if (result.outcome != protocol::Outcome::kSucceeded) return;
  const std::string summary = shortened(result.output.string_or("summary", ""), kMaxGuideBytes);
  Value::List left;
  for (std::size_t i = 0; i < std::min(progress_.left.size(), kMaxReportedLeft); ++i)
    left.emplace_back(utf8_prefix(progress_.left[i], kMaxReportedLeftBytes));
  result.output_blob.clear();
  result.output = Value::Map{{"summary", summary}, {"done", progress_.done}, {"left", std::move(left)}};
  if (stop_) {
    const std::string cause = shortened(place_.job().secrets.masked(stop_->message()), kMaxStopCauseBytes);
    result.output.set("stopped", stop_->name());
    result.output.set("stopped_because", cause);
    if (!orchestration::each::is_closing(place_.item().job, place_.item().inputs))
      result.remarks.push_back(
          {"agent_stopped", "an agent stopped early, and its work is kept: " + cause, {}});
    result.exit_code.reset();
  }
  if (base_.empty()) return;
  result.output.set("guide", guide_.empty() ? summary : guide_);
  result.output.set("base", base_);
}

}  // namespace ez::agents::checks
