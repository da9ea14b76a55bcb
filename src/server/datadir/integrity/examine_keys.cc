// The keys of a data directory, what they seal, and the audit record.
#include "base/clock.h"
#include "datadir/integrity/examination.h"
#include "datadir/integrity/looking.h"
#include "datadir/integrity/mismatches.h"
#include "secrets/master_key.h"
#include "security/audit/segments.h"
#include "security/audit/verify.h"
#include "security/crypto/private_file.h"
#include "security/tls/certificate.h"
#include "security/token_file.h"

namespace ez::datadir {
namespace {

constexpr std::size_t kNoticesKeyBytes = 32;
constexpr char kNameSecurityFile[] = "Give the server's file with --security, and what that file names.";

// The comparison makes a fault of it.
void mark_unusable(Examination& exam, const std::string& name, const std::string& why) {
  if (const auto mark = exam.found.stores.find(name); mark != exam.found.stores.end())
    mark->second.unreadable = name + " is damaged: " + why;
}

Result<security::Key> read_signing_key(const std::string& path) {
  EZ_ASSIGN(const std::string pem, security::read_private_file(path));
  return security::Key::from_pem(pem);
}

void examine_plain_keys(Examination& exam) {
  for (const std::string name : {"audit.key", "proof.key"}) {
    if (const auto key = read_signing_key(exam.path(name)); !key.ok())
      mark_unusable(exam, name, key.error().message());
  }
  if (const auto pem = security::read_private_file(exam.path("tls/authority.pem")); pem.ok()) {
    const auto authority = security::CertifiedKey::from_pem(*pem, *pem, system_clock().now_ms());
    if (authority.ok()) exam.tell("tls", "the certificate authority is sound");
    if (!authority.ok()) mark_unusable(exam, "tls/authority.pem", authority.error().message());
  }
  if (const auto key = security::read_private_file(exam.path("notices.key"));
      key.ok() && key->size() != kNoticesKeyBytes)
    mark_unusable(exam, "notices.key", "it has the wrong length");
  for (const std::string name : {"token", "gateway.secret"}) {
    const auto token = security::read_token(exam.path(name));
    // The owner and the mode of a copy are no damage.
    if (!token.ok() && token.error().message().ends_with("does not hold a token of ez"))
      exam.faults.push_back(
          {Fault::Weight::kBad, "token", name + " is damaged", "a new one is made", {name}});
  }
}

void examine_secrets(Examination& exam, const security::Keyring& ring) {
  const auto database = look_into_database(exam.data, "secrets.db", exam.server_runs);
  if (!database.ok() || !*database) return;
  std::int64_t sound = 0;
  std::string broken;
  const Status read =
      each_database_row(**database, "SELECT path, sealed FROM records", [&](const storage::Statement& row) {
        if (ring.unseal(row.blob(1), row.text(0)).ok()) {
          ++sound;
        } else {
          broken = row.text(0);
        }
      });
  if (!broken.empty()) return mark_unusable(exam, "secrets.db", "secrets.keys does not open " + broken);
  if (read.ok()) exam.tell("secrets", std::to_string(sound) + " records open with the master key");
}

// Null when it is not at hand. A key outside of the directory is no part of a copy.
std::shared_ptr<const security::MasterKey> master_key_at_hand(Examination& exam) {
  if (exam.found.usual.master_key && exam.found.find("master.key") == nullptr) return nullptr;
  std::string why = "security.yaml of the server names it";
  bool lies_inside = exam.found.usual.master_key;
  if (usual_places(exam.security).master_key == exam.found.usual.master_key) {
    const auto master = secrets::open_master_key(exam.security, exam.data);
    const auto tried = master.ok() ? (*master)->wrap("trial") : Result<std::string>(master.error());
    if (tried.ok()) return *master;
    why = named_message(tried.error());
    lies_inside = lies_inside ||
                  exam.security.section("master_key").path("file").value_or("").starts_with(exam.path(""));
  }
  if (lies_inside) {
    exam.faults.push_back(unusable_store(exam.data, "master.key", why));
    if (why.find("everybody") != std::string::npos)
      exam.faults.back().only_way = "Give the key the mode 0600.";
  } else {
    exam.remarks.push_back({storage::DataVerdict::kNotice, "master key",
                            "what it seals is not verified, because it is not at hand: " + why,
                            kNameSecurityFile});
  }
  return nullptr;
}

}  // namespace

void examine_keys(Examination& exam) {
  examine_plain_keys(exam);
  exam.is_readable =
      exam.found.find("data.keys") == nullptr && (!exam.noted || !exam.noted->find("data.keys"));
  std::vector<std::string> rings{"data.keys", "secrets.keys", "identity.keys"};
  std::erase_if(rings, [&exam](const std::string& name) { return exam.found.find(name) == nullptr; });
  const auto master = rings.empty() ? nullptr : master_key_at_hand(exam);
  if (!master) return;
  for (const std::string& name : rings) {
    auto ring = security::Keyring::open(exam.path(name), master);
    if (!ring.ok()) {
      exam.found.stores[name].unreadable = named_message(ring.error());
    } else if (name == "secrets.keys") {
      examine_secrets(exam, **ring);
    } else if (name == "data.keys") {
      exam.data_keys = std::move(*ring);
      exam.is_readable = true;
    }
  }
}

void examine_audit(Examination& exam) {
  if (!exam.found.usual.audit || exam.found.find("audit") == nullptr) return;
  const std::string folder = exam.path("audit");
  const auto named = exam.security.section("audit").path("key");
  const auto key = read_signing_key(named.value_or(exam.found.usual.audit_key ? exam.path("audit.key") : ""));
  if (!key.ok()) {
    if (!exam.found.usual.audit_key)
      exam.remarks.push_back({storage::DataVerdict::kNotice, "audit", "not verified: its key is not at hand",
                              kNameSecurityFile});
    return;
  }
  const auto verdict = security::verify_audit(folder, *key);
  if (verdict.ok() && verdict->findings.empty()) {
    exam.tell("audit", std::to_string(verdict->records) + " records, as they were signed");
  } else {
    const std::string what = verdict.ok() ? "AUDIT_DAMAGED: audit/" + verdict->findings.front().file + ": " +
                                                verdict->findings.front().what
                                          : named_message(verdict.error());
    exam.faults.push_back(unusable_store(exam.data, "audit", what));
    exam.faults.back().loss = "a new audit record begins";
  }
  // Without an inventory only the audit record tells that there were accounts.
  const auto segments = security::list_audit_segments(folder);
  if (exam.noted || exam.is_member || !segments.ok() || !security::is_absent(exam.path("identity.db")) ||
      !security::is_absent(exam.path("snapshots")))
    return;
  bool had_accounts = false;
  for (const security::AuditSegment& segment : *segments) {
    [[maybe_unused]] const auto verified_above =
        security::read_audit_lines(segment.path, [&](std::string_view line) {
          had_accounts =
              had_accounts || line.find(R"(,"action":"account.create",)") != std::string_view::npos;
          return !had_accounts;
        });
  }
  if (had_accounts)
    exam.faults.push_back(
        unusable_store(exam.data, "identity.db", "it has no identity.db, though accounts were made"));
}

}  // namespace ez::datadir
