#include "serving/cluster/loss_watch.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "base/json.h"
#include "base/shell_word.h"
#include "git/mirror/replicated_mirror.h"
#include "security/crypto/private_file.h"
#include "storage/files.h"
#include "telemetry/log.h"

namespace ez::serving {
namespace {

constexpr char kSeenFile[] = "/seen.json";
constexpr char kPendingLossFile[] = "/store-loss.json";  // `ez cluster recover` sets "accepted" in it

Value json_file_or_null(const std::string& path) {
  const auto text = security::read_private_file(path);
  const auto json = parse_json(text.ok() ? *text : "");
  return json.ok() ? *json : Value();
}

// The branches go back with the store. Their commits stay in the mirrors, where these lists find them.
Status list_branches_aside(const std::string& mirrors, const std::string& aside) {
  std::error_code absent;
  for (std::filesystem::directory_iterator at(mirrors, absent), end; !absent && at != end;
       at.increment(absent)) {
    if (security::is_absent(at->path().string() + "/HEAD")) continue;
    const auto git = agents::Git::open_dir(at->path().string());
    if (!git.ok()) continue;
    const auto branches = git->text({"show-ref", "--heads"});
    if (!branches.ok()) continue;
    EZ_TRY(storage::make_folders(aside));
    EZ_TRY(security::replace_private_file(aside + "/" + at->path().filename().string() + ".branches",
                                          *branches + "\n"));
  }
  return {};
}

}  // namespace

LossWatch::LossWatch(cluster::Backing& backing, std::string data, std::string member)
    : backing_(backing),
      witness_(*backing.witness),
      data_(std::move(data)),
      member_(std::move(member)),
      saved_(json_file_or_null(data_ + kSeenFile)) {
  if (saved_.string_or("cluster", "") != backing_.cluster_id) return;
  const auto number = [this](const char* name) { return static_cast<std::uint64_t>(saved_.int_or(name, 0)); };
  witness_.note(
      cluster::RecordMark{number("index"), static_cast<std::uint32_t>(number("checksum")), number("epoch")});
  witness_.note(cluster::NextNumbers{number("run"), number("agent"), number("fence")});
  known_loss_ms_ = saved_.int_or("loss_ms", 0);
}

void LossWatch::save() {
  const cluster::RecordMark mark = witness_.mark();
  const cluster::NextNumbers next = witness_.numbers();
  const auto number = [](std::uint64_t value) { return static_cast<std::int64_t>(value); };
  const Value seen(Value::Map{{"cluster", backing_.cluster_id},
                              {"index", number(mark.index)},
                              {"checksum", number(mark.checksum)},
                              {"epoch", number(mark.epoch)},
                              {"run", number(next.run)},
                              {"agent", number(next.agent)},
                              {"fence", number(next.fence)},
                              {"loss_ms", known_loss_ms_}});
  if (seen != saved_ && security::replace_private_file(data_ + kSeenFile, to_json(seen) + "\n").ok())
    saved_ = seen;
}

bool LossWatch::alarmed(const cluster::Member& member) const {
  return member.figures().loss_ms > known_loss_ms_ || witness_.has_lost_write();
}

Status LossWatch::admit() {
  using Verdict = cluster::Witness::Verdict;
  EZ_ASSIGN(const Verdict verdict, witness_.compare(*backing_.store));
  EZ_ASSIGN(const std::string stored, backing_.store->get(cluster::kLossKey));
  cluster::StoreLoss loss = cluster::StoreLoss::parse(stored);
  const bool reported = loss.at_ms > known_loss_ms_;
  // A loss outside the log leaves no mark that a restart could check again.
  const Value pending = json_file_or_null(data_ + kPendingLossFile);
  const bool outside_log =
      witness_.has_lost_write() ||
      (!pending.bool_or("late", true) && pending.int_or("seen_index", 0) <= pending.int_or("kept_index", 0));
  const bool noticed = verdict != Verdict::kHeld || outside_log;
  const bool covered = reported && witness_.mark().index <= loss.resume_index() &&
                       witness_.numbers().run <= loss.resume_numbers().run;
  if ((noticed || (reported && witness_.mark().index > 0)) && !covered) {
    EZ_ASSIGN(const std::uint64_t kept, cluster::last_command_index(*backing_.store));
    loss = {.at_ms = std::max({system_clock().now_ms(), loss.at_ms + 1, known_loss_ms_ + 1}),
            .member = member_,
            .kept_index = kept,
            .seen_index = witness_.mark().index,
            .seen = witness_.numbers(),
            .late = verdict == Verdict::kReplaced || !noticed};
    EZ_TRY(report(loss, stored));
  }
  ::unlink((data_ + kPendingLossFile).c_str());
  if (!noticed && !reported) return {};
  EZ_TRY(set_history_aside(loss.at_ms));
  EZ_TRY(agents::outdate_mirror_copies(data_ + "/mirrors"));
  witness_.forget_records();
  known_loss_ms_ = loss.at_ms;
  save();
  return {};
}

Status LossWatch::report(const cluster::StoreLoss& loss, const std::string& stored) {
  const std::string path = data_ + kPendingLossFile;
  if (backing_.stops_on_loss && !json_file_or_null(path).bool_or("accepted", false)) {
    Value pending = loss.view();
    pending.set("summary", loss.summary());
    EZ_TRY(security::replace_private_file(path, to_json(pending) + "\n"));
    return Error(Code::ClusterMismatch, loss.summary(),
                 "Bring back the store's newest state, or accept the loss: ez cluster recover --data " +
                     pasteable_word(data_));
  }
  EZ_ASSIGN(const bool done,
            backing_.store->commit({.conditions = {backing_.charter, {cluster::kLossKey, stored}},
                                    .puts = {{cluster::kLossKey, to_json(loss.view())}}}));
  if (!done) return Error(Code::ClusterUnreachable, "the store changed while this member reported a loss");
  EZ_LOG(kError, "cluster", loss.summary());
  return {};
}

// It is the only copy of the runs that finished in the lost records. A new one is built from the stores.
Status LossWatch::set_history_aside(std::int64_t loss_ms) const {
  const std::string aside = data_ + "/lost/" + std::to_string(loss_ms);
  for (const char* file : {"/history.db-wal", "/history.db-shm", "/history.db"}) {
    if (security::is_absent(data_ + file)) continue;
    EZ_TRY(storage::make_folders(aside));
    if (std::rename((data_ + file).c_str(), (aside + file).c_str()) != 0)
      return storage::file_error("move", data_ + file, errno);
  }
  // The cached output of attempts. As a volume of its own it stays, which is no reason not to serve.
  (void)std::rename((data_ + "/logs").c_str(), (aside + "/logs").c_str());
  EZ_TRY(list_branches_aside(data_ + "/mirrors", aside));
  return sync_folder(data_);
}

}  // namespace ez::serving
