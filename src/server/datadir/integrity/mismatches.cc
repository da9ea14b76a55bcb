#include "datadir/integrity/mismatches.h"

#include <algorithm>
#include <set>

#include "datadir/integrity/looking.h"
#include "security/crypto/private_file.h"
#include "storage/data_format.h"

namespace ez::datadir {
namespace {

constexpr int kSampledBlobs = 64;

const StoreKind& kind_of_store(std::string_view name) {
  const auto kinds = store_kinds();
  const auto found = std::ranges::find(kinds, name, &StoreKind::name);
  EZ_CHECK(found != kinds.end(), "a store that the inventory does not know");
  return *found;
}

Fault fault_of_store(std::string_view name, std::string text) {
  const StoreKind& kind = kind_of_store(name);
  return {kind.weight, std::string(kind.subject), std::move(text), std::string(kind.loss)};
}

class Comparison {
 public:
  Comparison(const std::string& data, const Inventory& noted, const Inventory& found, bool server_runs)
      : data_(data), noted_(noted), found_(found), server_runs_(server_runs) {}

  Faults run() {
    // Every start adds to the audit record: an ez that keeps no inventory may have run here since.
    const bool audit_went_on = is_ahead("audit");
    exact_ = noted_.stopped && !audit_went_on;
    for (const StoreKind& kind : store_kinds()) {
      if (is_in_use(kind.name)) compare(kind);
    }
    if (noted_.stopped && audit_went_on && !is_ahead("log"))
      add("audit", {Fault::Weight::kBad, "audit", "audit/ is newer than the other stores",
                    "it tells of acts that the other stores do not have"});
    check_history();
    check_keys();
    check_blobs();
    if (!noted_.stopped) check_companions();
    return std::move(faults_);
  }

 private:
  [[nodiscard]] bool has(std::string_view name) const { return found_.find(name) != nullptr; }
  [[nodiscard]] bool has_file(std::string_view name) const {
    return !security::is_absent(data_ + "/" + std::string(name));
  }
  [[nodiscard]] bool has_keyring() const {
    return has("secrets.keys") || has("identity.keys") || has("data.keys");
  }
  [[nodiscard]] bool is_ahead(std::string_view name) const {
    return noted_.find(name) != nullptr && found_.position(name) > noted_.position(name);
  }
  [[nodiscard]] bool is_in_use(std::string_view name) const {
    if (name == "master.key") return found_.usual.master_key && noted_.usual.master_key && has_keyring();
    if (name == "audit") return found_.usual.audit;
    return name != "audit.key" || found_.usual.audit_key;
  }

  void add(std::string_view name, Fault fault) {
    if (told_.emplace(name).second) faults_.push_back(std::move(fault));
  }

  void lacks(std::string_view name, const std::string& why = "") {
    const std::string shown = std::string(name) + (name.find('.') == name.npos && name != "token" ? "/" : "");
    Fault fault =
        unusable_store(data_, name, (has_file(name) ? shown + " is empty" : "it has no " + shown) + why);
    fault.weight = kind_of_store(name).weight;
    if (name == "log") fault.aside = {"history.db"};
    const StoreMark* before = noted_.find(name);
    if (name == "knowledge.db" && before != nullptr && before->identity.empty()) {
      fault.weight = Fault::Weight::kNotice;
      fault.loss = "it is learned again from history";
    }
    add(name, std::move(fault));
  }

  void compare(const StoreKind& kind) {
    const std::string name(kind.name);
    const StoreMark* before = noted_.find(name);
    const StoreMark* now = found_.find(name);
    if (now != nullptr && !now->unreadable.empty())
      return add(name, unusable_store(data_, name, now->unreadable));
    if (now == nullptr) {
      if (before != nullptr) lacks(name);
      return;
    }
    if (before == nullptr || name == "history.db" || name == "logs") {
      if (name == "logs" && exact_ && now->position > noted_.position(name)) {
        add(name,
            {Fault::Weight::kBlocks, "attempt logs", "logs/ has runs that are newer than the other stores",
             "the logs of those runs are set aside"});
      } else if (before == nullptr && exact_ && (name == "identity.db" || name == "secrets.db")) {
        add(name, fault_of_store(name, name + " is newer than the other stores"));
      }
      return;
    }
    const bool differs = now->identity != before->identity;
    if (kind.mark == StoreKind::Mark::kDigest) {
      if (exact_ && differs)
        add(name, fault_of_store(name, name + " is not as the server left it: older, newer or changed"));
    } else if (differs) {
      Fault fault = fault_of_store(name, name + "/ belongs to another data directory");
      if (name == "log") fault.aside = {"history.db"};
      add(name, std::move(fault));
    } else {
      compare_positions(name, before->position, now->position);
    }
  }

  void compare_positions(const std::string& name, std::int64_t before, std::int64_t now) {
    if (name == "audit" && now == 0) return;  // a damaged head is evidence, which the server records
    // Commands that only look may add references again.
    if (now == before || (now > before && (!exact_ || name == "blobs.db"))) return;
    add(name,
        fault_of_store(name, name + (name.ends_with(".db") ? " is " : "/ is ") +
                                 (now < before ? "older" : "newer") + " than the other stores: it ends at " +
                                 std::to_string(now) + " instead of " + std::to_string(before)));
  }

  void check_history() {
    const std::int64_t position = found_.position("history.db");
    const StoreMark* log = found_.find("log");
    if (server_runs_ || (log != nullptr && !log->unreadable.empty())) return;
    if (position > found_.position("log")) {
      if (log == nullptr) return lacks("log", ", though history.db has runs");
      return add("log",
                 fault_of_store("log", "log/ ends with record " + std::to_string(log->position) +
                                           ", but history.db has seen record " + std::to_string(position)));
    }
    const std::int64_t oldest = oldest_log_snapshot(data_);
    if (position >= oldest) return;
    // One that was removed is rebuilt as far as that goes; an older one would have a gap.
    faults_.push_back({position > 0 ? Fault::Weight::kBlocks : Fault::Weight::kBad, "history",
                       "history.db reaches record " + std::to_string(position) +
                           ", and the log can only rebuild it from record " + std::to_string(oldest),
                       "the runs that finished in between are lost"});
  }

  void check_keys() {
    if (found_.usual.master_key && has_keyring() && !has("master.key"))
      lacks("master.key", ", which opens its other keys");
    if (found_.usual.audit && found_.usual.audit_key && has("audit") && !has("audit.key"))
      lacks("audit.key", ", which signs audit/");
    if (has("tls/workers.json") && !has("tls/authority.pem")) lacks("tls/authority.pem");
    if (has("secrets.keys")) return;
    const auto secrets = look_into_database(data_, "secrets.db", server_runs_);
    if (!secrets.ok() || !*secrets) return;
    const auto records = database_number(**secrets, "SELECT 1 FROM records LIMIT 1");
    if (records.ok() && *records > 0) lacks("secrets.keys", ", which opens secrets.db");
  }

  void check_blobs() {
    const auto references = look_into_database(data_, "blobs.db", server_runs_);
    if (!references.ok() || !*references) return;
    int sampled = 0, there = 0;
    const Status read = each_database_row(
        **references, "SELECT DISTINCT sha256 FROM refs LIMIT " + std::to_string(kSampledBlobs),
        [&](const storage::Statement& row) {
          ++sampled;
          there += has_file(blob_file_name(row.text(0))) ? 1 : 0;
        });
    if (read.ok() && sampled > 0 && there == 0) {
      add("blobs", {Fault::Weight::kBlocks, "blobs", "blobs/ does not have what blobs.db refers to",
                    "those artifacts and files of workflows are lost"});
    }
  }

  // Stores that are made together, for a directory whose inventory is absent or may lag.
  void check_companions() {
    if (has("queue") && !has("log")) lacks("log", ", though it has a queue");
    for (const char* name : {"identity.db", "secrets.db"}) {
      if (!has(name) && (has_file(name + std::string("-wal")) != has_file(name))) lacks(name);
    }
    if (has("secrets.keys") && !has("secrets.db")) lacks("secrets.db", ", though it has secrets.keys");
    if (has("identity.keys") && !has("identity.db")) lacks("identity.db", ", though it has identity.keys");
    if (found_.position("log") == 0) return;
    for (const char* name : {"queue", "blobs.db"}) {
      if (!has(name)) lacks(name);
    }
    if (found_.usual.audit && noted_.usual.audit && has("audit.key") && !has("audit"))
      lacks("audit", ", though it has audit.key");
  }

  const std::string& data_;
  const Inventory& noted_;
  const Inventory& found_;
  const bool server_runs_;
  bool exact_ = false;
  std::set<std::string, std::less<>> told_;
  Faults faults_;
};

}  // namespace

Fault unusable_store(const std::string& data, std::string_view name, std::string text) {
  Fault fault = fault_of_store(name, std::move(text));
  fault.weight = std::max(fault.weight, Fault::Weight::kBad);
  fault.aside = {std::string(name)};
  if (name == "secrets.db" || name == "secrets.keys") fault.aside = {"secrets.db", "secrets.keys"};
  if (name == "audit" || name == "audit.key") fault.aside = {"audit", "audit.key"};
  if (name == "tls/authority.pem") fault.aside = {"tls"};
  if (name == "master.key") {
    fault.aside = {"master.key", "secrets.db", "secrets.keys", "identity.keys"};
    fault.loss =
        "secrets have to be set again, and accounts with an authenticator app need `ez account reset`";
  }
  if (name == "data.keys" || (name == "master.key" && !security::is_absent(data + "/data.keys")))
    fault.only_way =
        "Bring the key back: without it the encrypted data cannot be read, and only an empty --data starts.";
  return fault;
}

Faults find_mismatches(const std::string& data, const Result<std::optional<Inventory>>& noted,
                       const Inventory& found, bool server_runs) {
  const Inventory known = noted.ok() ? noted->value_or(Inventory()) : Inventory();
  Faults faults = Comparison(data, known, found, server_runs).run();
  if (!noted.ok()) {
    faults.push_back({Fault::Weight::kBlocks,
                      "inventory",
                      noted.error().message(),
                      "stores that are missing or older may go unnoticed",
                      {storage::kInventoryFile}});
  }
  return faults;
}

}  // namespace ez::datadir
