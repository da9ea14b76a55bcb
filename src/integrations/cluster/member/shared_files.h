// The small files of a data directory that every leader needs: keys, accounts, secrets. They lie in the Store
// in sealed chunks, which a manifest for each file names; a change writes the chunks that differ.
#pragma once

#include <map>
#include <mutex>

#include "base/file_replica.h"
#include "cluster/log/term.h"
#include "security/crypto/keyring.h"

namespace ez::cluster {

class SharedFiles final : public FileReplica {
 public:
  // `data` does not end in a slash. `before_keep` is called before each change is stored.
  SharedFiles(
      Store& store, std::string data, const std::string& secret, std::function<void()> before_keep = [] {});

  // Makes the files what the store says. `before_change` must close those that are open.
  // Errors: the store's, IO_FAILED, DISK_FULL.
  [[nodiscard]] Status restore(const std::function<void()>& before_change = [] {});
  [[nodiscard]] bool has(const std::string& name) const;

  // Restores, and keeps changes in that term from now on. Files that only this directory has are taken over.
  [[nodiscard]] static Status lead(const std::shared_ptr<SharedFiles>& files, std::shared_ptr<Term> term);
  // What was written here and not kept goes with the next restore().
  void stop_leading();

  bool covers(const std::string& path) const override;
  // A failure ends the term, because the file may be ahead of the store.
  Status keep(const std::string& path, std::string_view bytes) override;

 private:
  // Fetches the chunks in which `bytes` differ. False: the leader has replaced one meanwhile.
  [[nodiscard]] Result<bool> download(const std::string& manifest, std::string& bytes) const;
  [[nodiscard]] Status restore_file(const std::string& name, std::string manifest);
  [[nodiscard]] Status upload(const std::string& name, std::string_view bytes);

  Store& store_;
  const std::string folder_, secret_;
  const std::shared_ptr<const security::MasterKey> sealer_;
  const std::function<void()> before_keep_;
  mutable std::mutex mutex_;
  std::shared_ptr<Term> term_;
  std::map<std::string, std::string> manifests_;  // of the files as they are here
};

}  // namespace ez::cluster
