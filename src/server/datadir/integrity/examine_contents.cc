// Blobs and mirrors: each by itself, and whether they have what the runs name.
#include <algorithm>

#include "base/display_text.h"
#include "base/sha256.h"
#include "config/repository_source.h"
#include "datadir/integrity/examination.h"
#include "datadir/integrity/looking.h"
#include "datadir/integrity/recorded_runs.h"
#include "engine/run_blobs.h"
#include "git/mirror/bare.h"
#include "git/mirror/mirror_check.h"
#include "git/mirror/mirror_keeper.h"
#include "orchestration/labels.h"
#include "security/crypto/private_file.h"
#include "storage/blob_store.h"

namespace ez::datadir {
namespace {

constexpr std::size_t kBlobReadBytes = 1 << 20;
constexpr int kMaxLocalRuns = 100;

// "3 blobs, such as abc".
std::string counted_with_sample(std::size_t count, const std::string& what, const std::string& sample) {
  return count == 1 ? "1 " + what + ": " + sample
                    : std::to_string(count) + " " + what + "s, such as " + sample;
}

Status read_blob_whole(const storage::BlobStore& store, const std::string& sha256) {
  EZ_ASSIGN(storage::BlobReader reader, store.open_blob(sha256));
  while (true) {
    EZ_ASSIGN(const std::string bytes, reader.read(kBlobReadBytes));
    if (bytes.empty()) return {};
  }
}

class ContentsExaminer {
 public:
  explicit ContentsExaminer(Examination& exam) : exam_(exam) {
    if (auto opened = look_into_database(exam.data, "blobs.db", exam.server_runs); opened.ok())
      references_ = std::move(*opened);
    if (!references_) return;
    if (auto select = references_->prepare("SELECT 1 FROM refs WHERE sha256=? LIMIT 1"); select.ok())
      find_reference_ = std::move(*select);
  }

  void run() {
    read_blobs();
    read_mirrors();
    if (exam_.is_member) return;
    follow_references();
    follow_runs();
    tell_of_blobs();
    for (const auto& [folder, commits] : commits_) find_commits(folder, commits);
  }

 private:
  void read_blobs() {
    const auto store = storage::BlobStore::open_for_reading(exam_.data);
    if (exam_.data_keys) store->encrypt_with(*exam_.data_keys);
    Fault fault{Fault::Weight::kBad, "blobs", "", "those artifacts are lost"};
    std::uint64_t files = 0, bytes = 0;
    for (const std::string& shard : folder_entries(exam_.path("blobs"))) {
      for (const std::string& rest : folder_entries(exam_.path("blobs/" + shard))) {
        const std::string sha256 = shard + rest;
        if (!is_sha256_hex(sha256)) continue;
        const auto info = store->stat(sha256);
        const Status sound = !info.ok()          ? Status(info.error())
                             : exam_.is_readable ? read_blob_whole(*store, sha256)
                                                 : Status();
        if (sound.ok()) {
          ++files;
          bytes += info->stored_bytes;
        } else if (sound.error().code() != Code::BlobNotFound) {  // a server has just collected it
          if (fault.aside.empty()) fault.text = named_message(sound.error());
          fault.aside.push_back(blob_file_name(sha256));
        }
      }
    }
    if (files > 0) exam_.tell("blobs", std::to_string(files) + " files, " + size_text(bytes));
    if (fault.aside.empty()) return;
    fault.text = "damage in " + counted_with_sample(fault.aside.size(), "blob", fault.text);
    exam_.faults.push_back(std::move(fault));
  }

  void read_mirrors() {
    std::size_t sound = 0;
    for (const std::string& name : folder_entries(exam_.path("mirrors"))) {
      if (!name.ends_with(".git")) continue;
      const std::string folder = exam_.path("mirrors/" + name);
      Status checked = agents::check_mirror(folder);
      if (!checked.ok() && exam_.server_runs)
        checked = agents::check_mirror(folder);  // it may have been at work
      if (checked.ok() || security::is_absent(folder)) {
        ++sound;
        continue;
      }
      unsound_mirrors_.insert(folder);
      if (checked.error().code() == Code::RepositoryInvalid) {
        exam_.faults.push_back({Fault::Weight::kBad,
                                "mirrors",
                                "mirrors/" + name + ": " + checked.error().message(),
                                "it is fetched again, and work that was not published is lost",
                                {"mirrors/" + name}});
      } else {
        exam_.remarks.push_back({storage::DataVerdict::kNotice, "mirrors",
                                 "mirrors/" + name + " is not verified: " + checked.error().message(), ""});
      }
    }
    if (sound > 0) exam_.tell("mirrors", std::to_string(sound) + " repositories are sound");
  }

  // In doubt it is.
  bool is_referenced(const std::string& sha256) {
    if (!find_reference_) return true;
    const auto found = find_reference_->bind(1, std::string_view(sha256)).step();
    find_reference_->reset();
    return !found.ok() || *found;
  }

  [[nodiscard]] bool has_blob(std::string_view sha256) const {
    return !security::is_absent(exam_.path(blob_file_name(sha256)));
  }

  void follow_references() {
    if (!references_) return;
    std::vector<std::string> absent;
    [[maybe_unused]] const Status told_by_its_own_check = each_database_row(
        *references_, "SELECT DISTINCT sha256 FROM refs", [&](const storage::Statement& row) {
          if (!has_blob(row.text(0))) absent.emplace_back(row.text(0));
        });
    for (const std::string& sha256 : absent) {
      if (is_referenced(sha256))
        missing_.emplace(sha256, sha256);  // else a server has removed both meanwhile
    }
  }

  void follow_runs() {
    const StoreMark* log = exam_.found.find("log");
    if (log == nullptr || !log->unreadable.empty() || !exam_.is_readable) return;
    if (exam_.server_runs) return exam_.tell("runs", "what they name is verified when no server runs");
    const auto recorded =
        read_recorded_runs(exam_.data, exam_.data_keys.get(), [this](const core::Run& run, bool kept) {
          // What an import names may have stayed on the other server.
          if (orchestration::find_label(run.get_labels(), orchestration::kOriginLabel) != nullptr &&
              core::is_terminal(run.state))
            return;
          note_blobs(run, kept);
          note_commits(run);
        });
    if (!recorded.ok()) {
      if (recorded.error().code() == Code::DataDirLocked) return;
      exam_.faults.push_back({.weight = Fault::Weight::kBlocks,
                              .subject = "log",
                              .text = named_message(recorded.error()),
                              .only_way = std::string(recorded.error().hint())});
      return;
    }
    for (const auto& [owner, sha256] : recorded->workflow_files) {
      if (!has_blob(sha256) && !exam_.accepted.contains(sha256)) missing_[sha256] = "a file of " + owner;
    }
    if (!recorded->strays.empty()) {
      exam_.faults.push_back(
          {Fault::Weight::kBad, "history",
           "by the log, history.db cannot have " +
               counted_with_sample(recorded->strays.size(), "run", to_text(recorded->strays.front())),
           "those runs leave history"});
    }
    const auto logs = attempt_log_folders(exam_.data);
    if (const auto stray = logs.lower_bound(RunId{recorded->next_run}); stray != logs.end()) {
      exam_.faults.push_back({Fault::Weight::kBad, "attempt logs",
                              "logs/ has " + to_text(stray->first) + ", which the log does not know",
                              "the logs of such runs are set aside"});
    }
  }

  void note_blobs(const core::Run& run, bool in_history) {
    const std::vector<std::string> named = engine::blobs_of(run);
    const bool whole = std::ranges::all_of(named, [this](const std::string& one) { return has_blob(one); });
    for (const std::string& sha256 : named) {
      if (whole) {
        if (in_history && !is_referenced(sha256)) unreferenced_.emplace(sha256, to_text(run.id));
      } else if (!has_blob(sha256) && !exam_.accepted.contains(sha256)) {
        missing_[sha256] = sha256 + " of " + to_text(run.id);
      }
    }
  }

  void tell_of_blobs() {
    if (!missing_.empty()) {
      Fault fault{Fault::Weight::kBad, "blobs",
                  "blobs/ lacks " + counted_with_sample(missing_.size(), "blob", missing_.begin()->second),
                  "those artifacts and files of workflows are lost"};
      for (const auto& each : missing_) fault.accepted.push_back(each.first);
      exam_.faults.push_back(std::move(fault));
    }
    if (unreferenced_.empty()) return;
    const auto& [sha256, run] = *unreferenced_.begin();
    exam_.faults.push_back(
        {Fault::Weight::kBad, "blobs",
         "blobs.db does not keep " + counted_with_sample(unreferenced_.size(), "blob", sha256 + " of " + run),
         "references are made again from the runs"});
  }

  // Whether the server may have removed that mirror since the run ended.
  [[nodiscard]] bool may_be_swept(const core::Run& run, const std::string& folder) const {
    if (!core::is_terminal(run.state)) return false;
    if (agents::mirror_removed_ms(folder) >= run.finished_ms) return true;
    // A server that kept no inventory left no note of it.
    return (!exam_.noted || run.finished_ms < exam_.noted->since_ms) &&
           !security::is_absent(exam_.path("mirrors")) &&
           system_clock().now_ms() - run.finished_ms > agents::MirrorLimits().keep.count();
  }

  // It is no part of a copy, so it may be absent, or of another time.
  void note_local_repository(const core::Run& run) {
    if (run.repository.empty() || core::is_terminal(run.state) || ++local_runs_ > kMaxLocalRuns) return;
    const std::string needs = to_text(run.id) + " needs the local repository " + run.repository;
    const auto warn = [&](const std::string& why, const char* advice) {
      exam_.remarks.push_back({storage::DataVerdict::kNotice, "repositories", needs + why, advice});
    };
    const auto git = agents::Git::open(run.repository);
    if (!git.ok()) return warn(", which cannot be opened", "Put it at that path before the run continues.");
    const auto head = git->commit_of("refs/heads/" + run.branch);
    if (head.ok() && *head == run.head) return exam_.tell("repositories", needs);
    warn(", where the branch " + run.branch + " is not as the run left it" +
             (run.head.empty() ? "" : " at " + run.head),
         "After a restore, the run may repeat or lack changes: reset the branch, or cancel the run.");
  }

  void note_commits(const core::Run& run) {
    if (!config::is_mirrored(run.repository)) return note_local_repository(run);
    const auto folder = config::repository_folder(exam_.data, run.workflow->namespace_name, run.repository);
    if (!folder.ok() || unsound_mirrors_.contains(*folder) || may_be_swept(run, *folder)) return;
    if (agents::is_object_id(run.head) && !exam_.accepted.contains(run.head))
      commits_[*folder][run.head] = run.id;
  }

  void find_commits(const std::string& folder, const std::map<std::string, RunId>& commits) {
    std::vector<std::string> wanted;
    wanted.reserve(commits.size());
    for (const auto& each : commits) wanted.push_back(each.first);
    const auto absent = agents::absent_commits(folder, wanted);
    if (!absent.ok() || absent->empty()) return;
    const std::string name = folder.substr(exam_.data.size() + 1);
    exam_.faults.push_back(
        {.weight = Fault::Weight::kBad,
         .subject = "mirrors",
         .text = name + " lacks the merged work of " +
                 counted_with_sample(absent->size(), "run", to_text(commits.at(absent->front()))),
         .loss = "work that was not published is lost, and live runs that need it fail",
         .accepted = *absent});
  }

  Examination& exam_;
  std::unique_ptr<storage::Database> references_;
  std::optional<storage::Statement> find_reference_;
  std::map<std::string, std::string> missing_, unreferenced_;  // by hash: how to name it
  std::set<std::string> unsound_mirrors_;
  int local_runs_ = 0;
  std::map<std::string, std::map<std::string, RunId>> commits_;  // by mirror
};

}  // namespace

void examine_contents(Examination& exam) { ContentsExaminer(exam).run(); }

}  // namespace ez::datadir
