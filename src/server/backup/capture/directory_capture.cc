// The data directory of a single server, as a crash at one moment would have left it.
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "backup/capture/capture.h"
#include "backup/capture/mirror_capture.h"
#include "backup/capture/small_files.h"
#include "backup/repository/folders.h"
#include "base/display_text.h"
#include "datadir/integrity/inventory.h"
#include "datadir/integrity/looking.h"
#include "log/pinned_log.h"
#include "security/crypto/private_file.h"
#include "storage/data_format.h"

namespace ez::backup {
namespace {

constexpr int kPinTries = 8;

class DirectoryCapture {
 public:
  DirectoryCapture(const Source& source, const std::string& scratch, Writer& writer)
      : source_(source),
        data_(source.data),
        scratch_(scratch),
        writer_(writer),
        commands_(data_ + "/log"),
        queue_(data_ + "/queue"),
        mirrors_(data_, source.engine != nullptr) {}

  // Writes nothing, so another capture may try again after an error.
  Status pin() {
    EZ_TRY(mirrors_.hold(writer_.pace()));
    // First, so that no store is behind the inventory, and history is not behind the log's snapshots.
    EZ_ASSIGN(inventory_, datadir::read_inventory(data_));
    EZ_TRY(advance_logs());
    EZ_ASSIGN(const SmallFiles before, read_small_files(data_, skipped_));
    EZ_TRY(open_databases());
    const auto at_rest = [this]() -> Status {
      EZ_TRY(advance_logs());  // leaves little to read while the engine waits
      EZ_ASSIGN(moment_, Moment::take(source_, [this] { return pin_stores(); }));
      return {};
    };
    EZ_TRY(mirrors_.read_branches(at_rest));
    skipped_.clear();
    EZ_ASSIGN(small_files_, read_small_files(data_, skipped_));
    if (small_files_ != before) return Error(Code::BackupFailed, "keys or settings keep changing");
    return check_inventory();
  }

  Status write() {
    EZ_TRY(add_databases());
    EZ_TRY(add_audit());
    EZ_TRY(add_log("log", commands_));
    EZ_TRY(add_log("queue", queue_));
    EZ_TRY(add_small_files(writer_, small_files_));
    EZ_TRY(add_inventory());
    EZ_TRY(add_folder("sealed-inputs", {}));
    EZ_TRY(mirrors_.add_to(writer_));
    EZ_TRY(add_folder("blobs", [](const std::string& name) { return name != "blobs/new/"; }));
    EZ_TRY(add_attempt_logs());
    add_notes(writer_.manifest().notes);
    return {};
  }

 private:
  Status advance_logs() {
    if (!security::is_absent(data_ + "/queue")) EZ_TRY(queue_.advance());
    return commands_.advance();
  }

  // Only through SQLite: closing another descriptor of a database would drop the server's locks on it.
  Status open_databases() {
    using Mode = storage::Database::Mode;
    EZ_ASSIGN(auto names, sorted_names(data_));
    // A run's references are written before its row, so they are read after it.
    std::ranges::stable_partition(names, [](const std::string& name) { return name == "history.db"; });
    for (const std::string& name : names) {
      if (!name.ends_with(".db")) continue;
      EZ_ASSIGN(auto database,
                storage::Database::open(data_ + "/" + name,
                                        source_.engine ? Mode::kReadOnly : Mode::kUntouched, Code::IoFailed));
      EZ_ASSIGN(const auto tables, datadir::database_number(*database, "SELECT count(*) FROM sqlite_schema"));
      if (tables > 0) databases_.emplace_back(name, std::move(database));
    }
    return {};
  }

  Status pin_stores() {
    for (const auto& database : databases_)
      EZ_TRY(database.second->execute("BEGIN; SELECT count(*) FROM sqlite_schema"));
    return advance_logs();
  }

  // A backup of a directory that has lost something must not push out the backups that have it.
  Status check_inventory() const {
    for (const std::string name : {"/blobs", "/mirrors", "/logs"}) {
      std::error_code failed;
      const bool expected = std::filesystem::is_symlink(data_ + name, failed) ||
                            (name == "/blobs" && source_.engine != nullptr);
      if (expected && !std::filesystem::exists(data_ + name, failed))
        return Error(Code::BackupFailed, data_ + name + " is missing", "Run `ez doctor`.");
    }
    if (!inventory_) return {};
    for (const datadir::StoreKind& kind : datadir::store_kinds()) {
      const std::string name(kind.name);
      if (kind.weight != datadir::Fault::Weight::kBlocks || inventory_->find(name) == nullptr) continue;
      const auto reached = static_cast<std::int64_t>((name == "log" ? commands_ : queue_).end().last_index);
      const bool lost =
          kind.mark == datadir::StoreKind::Mark::kLog
              ? reached < inventory_->position(name)
              : (name.ends_with(".db") || name.ends_with(".keys")) && security::is_absent(data_ + "/" + name);
      if (lost)
        return Error(Code::BackupFailed, data_ + "/" + name + " is missing or damaged", "Run `ez doctor`.");
    }
    return {};
  }

  // Copied before the upload, because a journal grows while a read transaction is open.
  Status add_databases() {
    const auto go_on = [this]() -> Status {
      EZ_TRY(check_scratch_room(scratch_));
      return writer_.pace()();
    };
    for (auto& [name, database] : databases_) {
      EZ_TRY(database->copy_to(scratch_ + "/" + name, go_on));
      database.reset();
    }
    EZ_TRY(writer_.begin_part("databases"));
    for (const auto& database : databases_) {
      EZ_TRY(add_needed(scratch_, database.first));
      ::unlink((scratch_ + "/" + database.first).c_str());
    }
    return {};
  }

  Status add_needed(const std::string& root, const std::string& name) {
    EZ_ASSIGN(const bool found, writer_.add_path(root, name));
    return found ? Status() : Error(Code::BackupFailed, name + " was removed while it was being copied");
  }

  Status add_log(const std::string& folder, const log::PinnedLog& pinned) {
    EZ_TRY(writer_.begin_part(folder));
    const log::PinnedLog::End& end = pinned.end();
    const std::uint64_t padding = std::max(end.allocated_bytes, end.bytes) - end.bytes;
    for (const auto& [name, file] : pinned.files()) {
      const std::string path = folder + "/" + name;
      EZ_TRY(name == end.segment ? writer_.add_contents({path, end.bytes, 0, padding}, file.get())
                                 : writer_.add_open_file(path, file.get()));
    }
    return {};
  }

  // The head is overwritten in place, and names records that were written before it.
  Status add_audit() {
    const std::string head = "audit/head";
    if (security::is_absent(data_ + "/" + head)) return {};
    EZ_TRY(writer_.begin_part("audit"));
    std::string text, again;
    do {
      EZ_ASSIGN(text, security::read_private_file(data_ + "/" + head));
      EZ_ASSIGN(again, security::read_private_file(data_ + "/" + head));
    } while (text != again);
    const auto wanted = [](const std::string& name) {
      return name.ends_with('/') || name.ends_with(".jsonl") || name.ends_with(".jsonl.zst") ||
             name == "audit/archive/head";
    };
    EZ_TRY(walk_folder(data_, "audit/", wanted, [this](const std::string& name) -> Status {
      EZ_ASSIGN(const bool found, writer_.add_path(data_, name));
      return found ? Status() : add_needed(data_, name + ".zst");
    }));
    return writer_.add_bytes(head, text);
  }

  // Digests of keys are compared only after a clean stop, and do not belong into a backup.
  Status add_inventory() {
    if (!inventory_) return {};
    inventory_->stopped = false;
    for (auto& [name, mark] : inventory_->stores) {
      if (small_files_.contains(name)) mark.identity.clear();
    }
    EZ_TRY(datadir::write_inventory(scratch_, *inventory_));
    return add_needed(scratch_, storage::kInventoryFile);
  }

  Status add_folder(const std::string& folder, const NameFilter& wanted) {
    EZ_TRY(writer_.begin_part(folder));
    return walk_folder(data_, folder + "/", wanted, [this](const std::string& name) -> Status {
      if (!name.ends_with('/')) EZ_TRY(writer_.add_path(data_, name));
      return {};
    });
  }

  Status add_attempt_logs() {
    EZ_TRY(writer_.begin_part("attempt logs"));
    const auto wanted = [this](const std::string& name) {
      constexpr std::size_t kAboveRun = sizeof "logs/ab/" - 1;
      const std::string_view stem = std::string_view(name).substr(0, name.rfind('.'));
      return stem.size() <= kAboveRun || moment_.knows_attempt(stem.substr(kAboveRun));
    };
    return walk_folder(data_, "logs/", wanted, [this](const std::string& name) -> Status {
      if (name.ends_with('/')) return {};
      EZ_ASSIGN(const bool found, writer_.add_path(data_, name));
      if (found) return {};
      const char* const renamed = name.ends_with(".log") ? ".open" : ".log";
      EZ_TRY(writer_.add_path(data_, name.substr(0, name.rfind('.')) + renamed));
      return {};
    });
  }

  void add_notes(std::vector<std::string>& notes) const {
    moment_.note_local_repositories(notes);
    for (const std::string& name : skipped_)
      notes.push_back("Not included: " + printable(name) + " of the data directory.");
    if (inventory_ && !inventory_->usual.master_key)
      notes.emplace_back("A restore needs the master key that security.yaml names.");
    if (inventory_ && !inventory_->usual.audit)
      notes.emplace_back("Not included: the audit log, which security.yaml switches off or puts elsewhere.");
  }

  const Source& source_;
  const std::string& data_;
  const std::string& scratch_;
  Writer& writer_;
  log::PinnedLog commands_, queue_;
  MirrorCapture mirrors_;
  std::optional<datadir::Inventory> inventory_;
  std::vector<std::pair<std::string, std::unique_ptr<storage::Database>>> databases_;
  SmallFiles small_files_;
  std::vector<std::string> skipped_;
  Moment moment_;
};

}  // namespace

Status capture_directory(const Source& source, const std::string& scratch, Writer& writer) {
  for (int tries = 1;; ++tries) {
    DirectoryCapture capture(source, scratch, writer);
    Status pinned = capture.pin();
    if (pinned.ok()) return capture.write();
    if (tries == kPinTries || source.engine == nullptr) return pinned;
    EZ_TRY(writer.pace()());
  }
}

}  // namespace ez::backup
