// Reads a restored cluster with the code by which a member on an empty disk takes the lead.
#include "backup/restore/cluster_restore.h"
#include "cluster/audit/stored_chain.h"
#include "cluster/member/shared_files.h"
#include "config/repository_source.h"
#include "datadir/integrity/diagnosis.h"
#include "datadir/integrity/recorded_runs.h"
#include "engine/run_blobs.h"
#include "git/mirror/mirror_check.h"
#include "git/mirror/mirror_replica.h"
#include "orchestration/labels.h"
#include "security/audit/verify.h"
#include "security/crypto/private_file.h"
#include "serving/cluster/member_stores.h"
#include "serving/cluster/stored_mirrors.h"
#include "storage/files.h"

namespace ez::backup {
namespace {

constexpr std::chrono::hours kRehearsedLease{24 * 365};
constexpr std::uint64_t kRehearsedSnapshotBytes = 1ULL << 40;

// Fetches every blob that a run names into the directory, where the examination reads it.
Status replay_cluster(Restoration& work, datadir::Stores& stores, const std::string& data) {
  Status whole;
  std::int64_t runs = 0;
  const auto fetch = [&](const std::string& owner, const std::string& sha256) {
    if (whole.ok()) whole = work.pace();
    if (!whole.ok()) return;
    if (const auto blob = stores.blobs->open_blob(sha256); !blob.ok()) whole = blob.error().in(owner);
  };
  const auto visit = [&](const core::Run& run, bool) {
    ++runs;
    // What an import names may have stayed on the other server.
    if (orchestration::find_label(run.get_labels(), orchestration::kOriginLabel) != nullptr) return;
    for (const std::string& sha256 : engine::blobs_of(run)) fetch(to_text(run.id), sha256);
    if (core::is_terminal(run.state) || run.head.empty() || !config::is_mirrored(run.repository)) return;
    const auto folder = config::repository_folder(data, run.workflow->namespace_name, run.repository);
    if (!folder.ok()) return;
    if (const auto absent = agents::absent_commits(*folder, {run.head}); absent.ok() && !absent->empty())
      whole = Error(Code::RepositoryInvalid, "no mirror has the merged work of " + to_text(run.id));
  };
  stores.history.reset();
  EZ_ASSIGN(const auto recorded, datadir::replay_recorded_runs(data, *stores.log, stores.keys.get(), visit));
  for (const auto& [owner, sha256] : recorded.workflow_files) fetch(owner, sha256);
  if (!recorded.strays.empty())
    return Error(Code::DataMismatch, "by the log, history cannot have " + to_text(recorded.strays.front()));
  work.say(storage::DataVerdict::kGood, "log",
           std::to_string(runs) + " runs, up to record " + std::to_string(stores.log->last_index().value));
  return whole;
}

Status verify_stored_audit(Restoration& work, const cluster::Backing& backing) {
  const auto unused = security::Key::generate(security::KeyType::kEd25519);
  EZ_ASSIGN(const auto view, cluster::StoredChain(backing, unused).view(security::AuditPart::kCurrent));
  if (view.head.empty() && view.segments.empty()) return {};
  EZ_ASSIGN(const auto verdict, security::verify_audit(view, view.key.value_or(unused)));
  if (!verdict.findings.empty())
    return Error(Code::AuditDamaged, verdict.findings.front().file + ": " + verdict.findings.front().what);
  work.say(storage::DataVerdict::kGood, "audit",
           std::to_string(verdict.records) + " records, as they were signed");
  return {};
}

Status open_as_leader(Restoration& work, cluster::Backing& backing, const std::string& data) {
  EZ_TRY(cluster::SharedFiles(*backing.store, data, backing.secret).restore());
  const std::string& named = work.command.security_file;
  EZ_ASSIGN(const auto settings,
            security::SecurityFile::load(named.empty() ? data + "/security.yaml" : named));
  EZ_ASSIGN(const auto term, cluster::Term::campaign(*backing.store, system_clock(),
                                                     {.name = "verify", .lease = kRehearsedLease}));
  if (!term) return Error(Code::BackupDamaged, "its store names a leader");
  backing.snapshot_bytes = kRehearsedSnapshotBytes;
  datadir::Stores stores;
  EZ_ASSIGN(stores.keys, datadir::configured_data_keys(data, settings));
  EZ_TRY(serving::open_member_stores(data, backing, term, stores));
  const Cancellation never;
  const auto mirrors = serving::open_mirror_store(backing, *term, stores.keys.get(), never);
  EZ_TRY(storage::make_folders(data + "/mirrors"));
  EZ_TRY(agents::MirrorReplica(*mirrors, data + "/mirrors", never).synchronize());
  return replay_cluster(work, stores, data);
}

}  // namespace

Status examine_cluster(Restoration& work, cluster::Backing& backing, const std::string& data) {
  EZ_TRY(open_as_leader(work, backing, data));
  EZ_TRY(verify_stored_audit(work, backing));
  EZ_TRY(security::replace_private_file(data + cluster::kMemberFile, "{}\n"));
  for (storage::DataFinding& finding : datadir::examine_data(data, work.command.security_file))
    work.findings.push_back(std::move(finding));
  return {};
}

}  // namespace ez::backup
