#include "datadir/integrity/inventory.h"

#include <algorithm>
#include <filesystem>

#include "base/json.h"
#include "base/sha256.h"
#include "datadir/integrity/looking.h"
#include "security/audit/chain.h"
#include "security/audit/segments.h"
#include "security/crypto/private_file.h"
#include "storage/data_format.h"

namespace ez::datadir {
namespace {

using StoreMarkKind = StoreKind::Mark;
constexpr auto kLossBlocks = Fault::Weight::kBlocks;
constexpr auto kLossIsBad = Fault::Weight::kBad;
constexpr auto kLossIsNoted = Fault::Weight::kNotice;
constexpr std::string_view kSettingsLost = "the server goes on without these settings";
constexpr std::string_view kSecretsLost = "secrets have to be set again";
constexpr std::string_view kWorkersLost = "workers have to join again";

constexpr StoreKind kStoreKinds[] = {
    {"log", "log", StoreMarkKind::kLog, kLossBlocks,
     "what the log lacks is lost, and the numbers of those runs are given again"},
    {"queue", "queue", StoreMarkKind::kLog, kLossBlocks,
     "messages and triggers are lost, or delivered again"},
    {"blobs.db", "blobs", StoreMarkKind::kPosition, kLossBlocks, "references are made again from the runs"},
    {"logs", "attempt logs", StoreMarkKind::kPosition, kLossIsNoted, "what attempts printed is lost"},
    {"identity.db", "identity", StoreMarkKind::kDigest, kLossBlocks,
     "accounts and API keys are lost, and revoked ones may be valid again"},
    {"identity.keys", "identity", StoreMarkKind::kDigest, kLossBlocks,
     "accounts with an authenticator app need `ez account reset`"},
    {"secrets.db", "secrets", StoreMarkKind::kDigest, kLossBlocks, kSecretsLost},
    {"secrets.keys", "secrets", StoreMarkKind::kDigest, kLossBlocks, kSecretsLost},
    {"data.keys", "encryption", StoreMarkKind::kDigest, kLossBlocks, "what it encrypted cannot be read"},
    {"master.key", "master key", StoreMarkKind::kDigest, kLossBlocks, "what it sealed cannot be read"},
    {"audit", "audit", StoreMarkKind::kPosition, kLossBlocks, "audit records are lost"},
    {"audit.key", "audit", StoreMarkKind::kDigest, kLossBlocks, "a new audit record begins"},
    {"tls/authority.pem", "tls", StoreMarkKind::kDigest, kLossBlocks, kWorkersLost},
    {"tls/workers.json", "tls", StoreMarkKind::kDigest, kLossBlocks,
     "workers have to join again, and removed ones may be admitted"},
    {"knowledge.db", "knowledge", StoreMarkKind::kDigest, kLossIsBad,
     "the graph is learned again from history, without the lessons that people wrote"},
    {"proof.key", "proof key", StoreMarkKind::kDigest, kLossIsBad, "older proofs need the old public key"},
    {"comments.db", "comments", StoreMarkKind::kPresence, kLossIsBad, "comments on changes are lost"},
    {"mcp-trust.json", "settings", StoreMarkKind::kPresence, kLossIsNoted, "no .mcp.json is trusted"},
    {"notices.key", "notices", StoreMarkKind::kDigest, kLossIsBad, "links in older notices stop working"},
    {"notices.db", "notices", StoreMarkKind::kPresence, kLossIsNoted, "what waits is told once more"},
    {"telemetry.db", "telemetry", StoreMarkKind::kPresence, kLossIsNoted, "traces and silences are lost"},
    {"history.db", "history", StoreMarkKind::kPosition, kLossIsNoted, "it is rebuilt from the log"},
    {"token", "token", StoreMarkKind::kPresence, kLossIsNoted, "the next start makes a new one"},
    {"security.yaml", "settings", StoreMarkKind::kPresence, kLossIsBad, kSettingsLost},
    {"agents.yaml", "settings", StoreMarkKind::kPresence, kLossIsNoted, kSettingsLost},
    {"models.yaml", "settings", StoreMarkKind::kPresence, kLossIsNoted, kSettingsLost},
    {"queues.yaml", "settings", StoreMarkKind::kPresence, kLossIsNoted, kSettingsLost},
    {"forges.yaml", "settings", StoreMarkKind::kPresence, kLossIsNoted, kSettingsLost},
    {"notices.yaml", "settings", StoreMarkKind::kPresence, kLossIsNoted, kSettingsLost},
    {"telemetry.yaml", "settings", StoreMarkKind::kPresence, kLossIsNoted, kSettingsLost},
    {"knowledge.yaml", "settings", StoreMarkKind::kPresence, kLossIsNoted, kSettingsLost},
    {"price-table.json", "prices", StoreMarkKind::kPresence, kLossIsNoted, "the built-in prices apply"},
    {"price-entries.json", "prices", StoreMarkKind::kPresence, kLossIsNoted, "the built-in prices apply"},
};

using FoundMark = std::optional<StoreMark>;

FoundMark audit_mark(const std::string& folder) {
  const auto segments = security::list_audit_segments(folder);
  if (!segments.ok() || std::ranges::all_of(*segments, [](const auto& one) { return one.bytes == 0; }))
    return std::nullopt;
  const auto head = security::parse_seal_line(security::first_audit_line(security::audit_head_path(folder)));
  return StoreMark{.position = head ? static_cast<std::int64_t>(head->link.seq) : 0};
}

FoundMark attempt_logs_mark(const std::string& data) {
  const auto runs = attempt_log_folders(data);
  if (runs.empty()) return std::nullopt;
  return StoreMark{.position = static_cast<std::int64_t>(runs.rbegin()->first.value)};
}

// Empty when there are no rows.
Result<std::string> digest_of_rows(storage::Database& database, const std::vector<std::string>& selects) {
  Sha256 hash;
  bool any = false;
  for (const std::string& select : selects) {
    EZ_TRY(each_database_row(database, select, [&](const storage::Statement& row) {
      any = true;
      for (int column = 0; column < row.columns(); ++column) {
        const std::string_view bytes = row.blob(column);
        hash.update(std::to_string(bytes.size()) + ":");
        hash.update(bytes);
      }
    }));
  }
  return any ? hash.finish_hex() : std::string();
}

// By contents, so that a copy which SQLite's own backup made has the same mark.
Result<FoundMark> database_mark(const std::string& data, std::string_view name, bool server_runs) {
  EZ_ASSIGN(const auto database, look_into_database(data, name, server_runs));
  if (!database) return FoundMark();
  StoreMark mark;
  if (name == "history.db") {
    EZ_ASSIGN(mark.position, database_number(*database, "SELECT applied FROM position"));
  } else if (name == "blobs.db") {
    EZ_ASSIGN(mark.position, database_number(*database, "SELECT value FROM facts WHERE name='revision'"));
  } else if (name == "knowledge.db") {
    EZ_ASSIGN(
        mark.identity,
        digest_of_rows(*database, {"SELECT namespace, id FROM nodes WHERE label='Lesson' ORDER BY 1, 2"}));
  } else {
    std::vector<std::string> selects;
    EZ_TRY(each_database_row(
        *database, "SELECT replace(name, '\"', '\"\"') FROM sqlite_schema WHERE type='table' ORDER BY name",
        [&](const storage::Statement& row) {
          selects.push_back("SELECT * FROM \"" + std::string(row.text(0)) + "\" ORDER BY 1");
        }));
    EZ_ASSIGN(mark.identity, digest_of_rows(*database, selects));
  }
  return FoundMark(std::move(mark));
}

Result<FoundMark> store_mark(const std::string& data, const StoreKind& kind, Look look, bool server_runs) {
  const std::string path = data + "/" + std::string(kind.name);
  if (kind.name == "audit") return audit_mark(path);
  if (kind.name == "logs") return look == Look::kGlance ? FoundMark() : attempt_logs_mark(data);
  if (security::is_absent(path)) return FoundMark();
  std::error_code failed;
  if (!kind.name.ends_with(".yaml") && std::filesystem::file_size(path, failed) == 0) return FoundMark();
  if (kind.mark == StoreMarkKind::kPresence || look == Look::kGlance ||
      (look == Look::kStart && kind.weight == kLossIsBad))
    return FoundMark(StoreMark());
  if (kind.name.ends_with(".db")) return database_mark(data, kind.name, server_runs);
  EZ_ASSIGN(const std::string bytes, security::read_private_file(path));
  return FoundMark(StoreMark{.identity = sha256_hex("inventory " + bytes)});
}

}  // namespace

const StoreMark* Inventory::find(std::string_view name) const {
  const auto found = stores.find(name);
  return found == stores.end() ? nullptr : &found->second;
}

std::int64_t Inventory::position(std::string_view name) const {
  const StoreMark* mark = find(name);
  return mark == nullptr ? 0 : mark->position;
}

std::span<const StoreKind> store_kinds() { return kStoreKinds; }

UsualPlaces usual_places(const security::SecurityFile& file) {
  security::Section master = file.section("master_key");
  security::Section audit = file.section("audit");
  const bool audits = audit.flag("enabled").value_or(true);
  return {!master.has("file") && !master.has("passphrase_file") && !master.has("passphrase_env") &&
              !master.has("transit"),
          audits && !audit.has("folder"), audits && !audit.has("key")};
}

bool holds_log(const std::string& folder) {
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed)) {
    if (at->path().extension() == ".seg" || at->path().extension() == ".snap") return true;
  }
  return failed && failed != std::errc::no_such_file_or_directory;  // whoever opens it tells why
}

Inventory take_inventory(const std::string& data, const UsualPlaces& usual, Look look, bool server_runs) {
  Inventory inventory;
  inventory.usual = usual;
  for (const StoreKind& kind : kStoreKinds) {
    if (kind.mark == StoreMarkKind::kLog) continue;
    const auto mark = store_mark(data, kind, look, server_runs);
    if (!mark.ok()) {
      inventory.stores.emplace(kind.name, StoreMark{.unreadable = named_message(mark.error())});
    } else if (*mark) {
      inventory.stores.emplace(kind.name, **mark);
    }
  }
  return inventory;
}

Result<std::optional<Inventory>> read_inventory(const std::string& data) {
  const std::string path = data + "/" + storage::kInventoryFile;
  if (security::is_absent(path)) return std::optional<Inventory>();
  EZ_ASSIGN(const std::string text, security::read_private_file(path));
  const Result<Value> document = parse_json(text);
  const Value* stores = document.ok() ? document->find("stores") : nullptr;
  if (stores == nullptr || !stores->is_map()) return Error(Code::DataMismatch, path + " is damaged");
  Inventory inventory;
  inventory.stopped = document->bool_or("stopped", false);
  inventory.since_ms = document->int_or("since_ms", 0);
  inventory.usual = {document->bool_or("usual_master_key", true), document->bool_or("usual_audit", true),
                     document->bool_or("usual_audit_key", true)};
  for (const auto& [name, mark] : stores->as_map())
    inventory.stores[name] = {std::string(mark.string_or("identity", "")), mark.int_or("position", 0)};
  return std::optional(std::move(inventory));
}

Status write_inventory(const std::string& data, const Inventory& inventory) {
  Value::Map stores;
  for (const auto& [name, mark] : inventory.stores)
    stores.emplace_back(name, Value::Map{{"identity", mark.identity}, {"position", mark.position}});
  const Value document(Value::Map{{"stopped", inventory.stopped},
                                  {"since_ms", inventory.since_ms},
                                  {"usual_master_key", inventory.usual.master_key},
                                  {"usual_audit", inventory.usual.audit},
                                  {"usual_audit_key", inventory.usual.audit_key},
                                  {"stores", std::move(stores)}});
  return security::replace_private_file(data + "/" + storage::kInventoryFile, to_json(document) + "\n");
}

}  // namespace ez::datadir
