#include "checks/items/item_check.h"

#include <algorithm>
#include <set>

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

}  // namespace

ItemCheck::ItemCheck(Workplace& place, std::string command)
    : place_(place), command_(std::move(command)), own_(own_items(place.item())) {}

// The final judgement raises the same; here the author can still mend it.
Result<std::string> ItemCheck::objections() const {
  const Workspace& workspace = place_.workspace();
  EZ_TRY(keep_secrets_out(workspace, place_.job().secrets));
  EZ_ASSIGN(const Commit work, place_.job().host.workspaces.snapshot(workspace));
  if (work.id.empty()) return std::string();
  EZ_ASSIGN(const Changes lines, read_changes(*workspace.git(), workspace.start(), work.id));
  std::vector<std::string> texts = finding_texts(escapes_in(lines, own_));
  const ProtectedPaths paths = protected_paths_of(place_.item());
  if (std::ranges::any_of(lines.files,
                          [&](const auto& file) { return paths.role_of(file.path) == FileRole::kTest; })) {
    EZ_ASSIGN(const WorkChanges changes,
              WorkChanges::read(*workspace.git(), paths, workspace.start(), work.id));
    if (const Status kept = keeps_tests(changes.tests()); !kept.ok()) texts.push_back(kept.error().message());
  }
  return join_texts(texts, "; ");
}

// It has done other items and not touched these, as it is told to where it cannot do one.
bool ItemCheck::has_skipped_left() const {
  const Workspace& workspace = place_.workspace();
  std::vector<std::string> arguments{"diff", "--quiet", workspace.start(), "--"};
  for (const std::string& item : left_) {
    const std::string path = path_of_item(item);
    if (!protocol::is_safe_path(path) || !open_beneath(workspace.tree(), path).ok()) return false;
    arguments.push_back(":(literal)" + path);
  }
  return left_.size() < own_.size() && workspace.git()->text(workspace.git_call(std::move(arguments))).ok();
}

Result<std::pair<Error, std::string>> ItemCheck::look() {
  place_.log().note("verify: the list of items");
  const Result<ItemList> list = list_items(place_, command_);
  broken_.reset();
  if (!list.ok()) {
    if (list.error().code() != Code::CommandFailed) return list.error();
    broken_ = Error(Code::VerifyFailed, list.error().message());
    return std::pair(*broken_, broken_->message());
  }
  const std::set<std::string> listed(list->items.begin(), list->items.end());
  const std::size_t before = std::exchange(left_, {}).size();
  std::ranges::copy_if(own_, std::back_inserter(left_),
                       [&](const auto& one) { return listed.contains(one); });
  // An author that was told and has got no further is not asked again.
  if (!left_.empty() && left_.size() != before && !has_skipped_left()) {
    return std::pair(Error(Code::CheckRefused, "items are still listed"),
                     prompts::text("each/still-listed", {{"items", join_texts(left_, "\n")}}));
  }
  EZ_ASSIGN(const std::string objected, has_objected_ ? std::string() : objections());
  has_objected_ = has_objected_ || !objected.empty();
  return std::pair(Error(Code::CheckRefused, objected),
                   objected.empty() ? "" : prompts::text("feedback/flags"));
}

// Unless other items of such a file are done.
Status ItemCheck::undo_left() const {
  const Workspace& workspace = place_.workspace();
  std::set<std::string> paths;
  for (const std::string& item : left_) paths.insert(path_of_item(item));
  for (const std::string& item : own_) {
    if (std::ranges::count(left_, item) == 0) paths.erase(path_of_item(item));
  }
  for (const std::string& path : paths) {
    if (!protocol::is_safe_path(path)) continue;
    const auto type = workspace.git()->text({"cat-file", "-t", workspace.start() + ":" + path});
    if (!type.ok() || *type != "blob") continue;
    EZ_TRY(workspace.git()->text(
        workspace.git_call({"checkout", workspace.start(), "--", ":(literal)" + path})));
  }
  return {};
}

Status ItemCheck::run(const Mend& mend) {
  for (int mends = 0;; ++mends) {
    EZ_ASSIGN(const auto said, look());
    if (said.second.empty() || mends == kMostItemMends) break;
    const Result<bool> again = mend(said.first, said.second);
    // What is done stays, although its author gives up on the rest or has no money left.
    const bool has_stopped = !again.ok() && (again.error().code() == Code::AgentBlocked ||
                                             again.error().code() == Code::BudgetExceeded);
    if (!has_stopped) EZ_TRY(again);
    if (has_stopped || !*again) mends = kMostItemMends - 1;
  }
  if (broken_) return *broken_;
  is_hopeless_ = left_.size() == own_.size();
  if (is_hopeless_) return Error(Code::VerifyFailed, "the command still lists " + name_list(left_));
  if (place_.item().task == orchestration::each::kFirst) {
    guide_ = guide_in(place_);
    EZ_ASSIGN(base_, place_.workspace().git()->start_of(place_.item().workspace.base));
  }
  return undo_left();
}

void ItemCheck::report(protocol::TaskResult& result) const {
  result.final = result.final || is_hopeless_;
  if (result.outcome != protocol::Outcome::kSucceeded) return;
  const std::string summary = shortened(result.output.string_or("summary", ""), kMaxGuideBytes);
  Value::List left;
  for (std::size_t i = 0; i < std::min(left_.size(), kMaxReportedLeft); ++i)
    left.emplace_back(utf8_prefix(left_[i], kMaxReportedLeftBytes));
  result.output_blob.clear();
  result.output = Value::Map{
      {"summary", summary}, {"done", std::ssize(own_) - std::ssize(left_)}, {"left", std::move(left)}};
  if (base_.empty()) return;
  result.output.set("guide", guide_.empty() ? summary : guide_);
  result.output.set("base", base_);
}

}  // namespace ez::agents::checks
