#include "cluster/member/shared_files.h"

#include <unistd.h>

#include <algorithm>

#include "cluster/store/fields.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"
#include "storage/sqlite.h"
#include "storage/zstd_stream.h"
#include "telemetry/log.h"

namespace ez::cluster {
namespace {

// Keys before what they open.
constexpr std::string_view kSharedFileNames[] = {"master.key",
                                                 "data.keys",
                                                 "identity.keys",
                                                 "secrets.keys",
                                                 "gateway.secret",
                                                 "proof.key",
                                                 "notices.key",
                                                 "identity.db",
                                                 "secrets.db",
                                                 "notices.db",
                                                 "tls/ca.pem",
                                                 "tls/authority.pem",
                                                 "tls/workers.json",
                                                 "price-table.json",
                                                 "price-entries.json",
                                                 "knowledge-edits.db",
                                                 "token",
                                                 "comments.db",
                                                 "mcp-trust.json",
                                                 "added-forges.json"};
constexpr std::string_view kManifestKeys = "file/";
constexpr std::size_t kFileChunkBytes = 64 * 1024;
constexpr std::size_t kMaxSharedFileBytes = 64 * 1024 * 1024;
constexpr int kRestoreTries = 20;
constexpr std::size_t kMaxErasesAtOnce = 100;  // etcd takes 128 operations

bool is_shared_name(std::string_view name) { return std::ranges::count(kSharedFileNames, name) > 0; }

}  // namespace

SharedFiles::SharedFiles(Store& store, std::string data, const std::string& secret,
                         std::function<void()> before_keep)
    : store_(store),
      folder_(std::move(data) + "/"),
      secret_(security::hmac_sha256(secret, "digests of chunks")),
      sealer_(security::master_key_of(secret)),
      before_keep_(std::move(before_keep)) {}

bool SharedFiles::covers(const std::string& path) const {
  return path.starts_with(folder_) && is_shared_name(path.substr(folder_.size()));
}

bool SharedFiles::has(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  return manifests_.contains(name);
}

Result<bool> SharedFiles::download(const std::string& manifest, std::string& bytes) const {
  FieldReader chunks(manifest);
  chunks.text();  // its version
  std::size_t offset = 0;
  while (chunks.more()) {
    const std::string key(chunks.text());
    const std::string_view digest = chunks.text();
    std::string chunk = bytes.substr(offset, kFileChunkBytes);
    if (security::hmac_sha256(secret_, chunk) != digest) {
      EZ_ASSIGN(const std::string sealed, store_.get(key));
      if (sealed.empty()) return false;
      EZ_ASSIGN(const std::string packed, sealer_->unwrap(sealed));
      EZ_ASSIGN(chunk, storage::zstd_unpack(packed, kFileChunkBytes, Code::LogDamaged));
      if (security::hmac_sha256(secret_, chunk) != digest)
        return Error(Code::LogDamaged, "the entry " + key + " of the cluster's store is damaged");
      bytes.replace(offset, kFileChunkBytes, chunk);
    }
    offset += chunk.size();
  }
  bytes.resize(offset);
  return true;
}

Status SharedFiles::restore_file(const std::string& name, std::string manifest) {
  const std::string path = folder_ + name;
  const auto here = security::read_private_file(path, kMaxSharedFileBytes);
  std::string bytes = here.ok() ? *here : "";
  for (int tries = 1;; ++tries) {
    EZ_ASSIGN(const bool whole, download(manifest, bytes));
    if (whole) break;
    if (tries == kRestoreTries) return Error(Code::ClusterUnreachable, "the store lacks a chunk of " + name);
    EZ_ASSIGN(const std::string newer, store_.get(std::string(kManifestKeys) + name));
    if (!newer.empty()) manifest = newer;
  }
  for (const char* journal : {"-wal", "-shm"}) ::unlink((path + journal).c_str());
  if (!here.ok() || *here != bytes) EZ_TRY(security::replace_private_file(path, bytes));
  manifests_[name] = std::move(manifest);
  return {};
}

Status SharedFiles::restore(const std::function<void()>& before_change) {
  const std::lock_guard lock(mutex_);
  EZ_ASSIGN(const auto manifests, store_.list(std::string(kManifestKeys)));
  for (const auto& [key, manifest] : manifests) {
    const std::string name = key.substr(kManifestKeys.size());
    if (!is_shared_name(name) || (manifests_.contains(name) && manifests_[name] == manifest)) continue;
    before_change();
    EZ_TRY(restore_file(name, manifest));
  }
  return {};
}

Status SharedFiles::lead(const std::shared_ptr<SharedFiles>& files, std::shared_ptr<Term> term) {
  files->stop_leading();
  EZ_TRY(files->restore());
  files->term_ = std::move(term);
  set_file_replica(files);
  for (const std::string_view name : kSharedFileNames) {
    const std::string path = files->folder_ + std::string(name);
    if (files->has(std::string(name)) || security::is_absent(path)) continue;
    if (name.ends_with(".db")) {  // keeps itself when it is opened, with what is in its journal
      EZ_TRY(storage::Database::open(path, storage::Database::Mode::kReadWrite, Code::IoFailed));
    } else {
      EZ_ASSIGN(const std::string bytes, security::read_private_file(path, kMaxSharedFileBytes));
      EZ_TRY(files->keep(path, bytes));
    }
  }
  return {};
}

void SharedFiles::stop_leading() {
  set_file_replica(nullptr);
  const std::lock_guard lock(mutex_);
  term_.reset();
  manifests_.clear();
}

Status SharedFiles::keep(const std::string& path, std::string_view bytes) {
  before_keep_();
  const std::lock_guard lock(mutex_);
  if (!term_) return Error(Code::NotLeader, "this server does not lead any more");
  Status kept = upload(path.substr(folder_.size()), bytes);
  if (kept.ok()) return kept;
  EZ_LOG(kWarning, "cluster", "a file is not replicated", {"file", path},
         {"error", kept.error().to_string()});
  term_->end();
  return kept;
}

Status SharedFiles::upload(const std::string& name, std::string_view bytes) {
  if (bytes.size() > kMaxSharedFileBytes)
    return Error(Code::PayloadTooLarge, name + " would have more than the 64 MiB that a cluster replicates");
  const std::string present = manifests_.contains(name) ? manifests_[name] : "";
  const std::string version = term_->unique_name(), all = "chunk/" + name + "/";
  FieldReader before(present);
  before.text();
  FieldWriter manifest;
  manifest.text(version);
  Transaction outdated;
  std::size_t offset = 0;
  for (; offset < bytes.size(); offset += kFileChunkBytes) {
    const std::string_view chunk = bytes.substr(offset, kFileChunkBytes);
    const std::string digest = security::hmac_sha256(secret_, chunk), place = all + sortable(offset) + "/";
    std::string key(before.text());
    if (before.text() != digest) {
      key = place + version;
      EZ_ASSIGN(const std::string sealed, sealer_->wrap(storage::zstd_pack(chunk)));
      EZ_TRY(term_->advance(key, "", sealed));
      // What is left goes when that chunk changes again.
      if (outdated.erases.size() < kMaxErasesAtOnce) outdated.erases.push_back({place, key});
    }
    manifest.text(key).text(digest);
  }
  if (outdated.erases.empty() && manifest.bytes.size() == present.size()) return {};
  outdated.erases.push_back({all + sortable(offset), KeyRange::below(all).to});
  EZ_TRY(term_->advance(std::string(kManifestKeys) + name, present, manifest.bytes, std::move(outdated)));
  manifests_[name] = std::move(manifest.bytes);
  return {};
}

}  // namespace ez::cluster
