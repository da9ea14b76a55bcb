#include "secrets/secrets.h"

#include <algorithm>

#include "secrets/embedded_store.h"
#include "secrets/master_key.h"
#include "secrets/vault_store.h"
#include "telemetry/log.h"

namespace ez::secrets {
namespace {

constexpr std::chrono::milliseconds kUpkeepPause{500};
constexpr std::chrono::milliseconds kUpkeepPauseAfterFailure{2'000};
constexpr std::chrono::milliseconds kLookAtToken{60'000};  // at least so often: its file may have a new one

SecretId configured_id(security::Section& entry, std::string name) {
  SecretId id{entry.text("namespace").value_or("default"), std::move(name)};
  if (const Status checked = check_id(id); !checked.ok()) entry.fail("", checked.error().message());
  return id;
}

}  // namespace

Result<std::unique_ptr<Secrets>> Secrets::open(const security::SecurityFile& file, const std::string& data,
                                               security::Audit& audit, Clock& clock) {
  EZ_ASSIGN(auto master, open_master_key(file, data));
  std::unique_ptr<Secrets> made(new Secrets(data, std::move(master), clock));
  EZ_ASSIGN(made->vault_, Vault::configure(file));
  if (made->vault_) made->leases_ = std::make_unique<VaultLeases>(*made->vault_, made->records_, audit);
  security::Section section = file.section("secrets");
  made->read_store(section);
  made->read_dynamic(section);
  made->read_transit(section, file.section("master_key").map("transit"));
  EZ_TRY(section.done());
  return made;
}

Secrets::~Secrets() { stop(); }

void Secrets::read_store(security::Section& section) {
  store_name_ = section.text("store").value_or("embedded");
  if (store_name_ == "embedded") {
    store_ = embedded_store(records_);
  } else if (store_name_ != "vault") {
    section.fail("store", "must be embedded or vault");
  } else if (!vault_) {
    section.fail("store", "needs the section `vault`");
  } else {
    const std::string mount = read_vault_path(section, "mount", "secret");
    store_ = vault_store(*vault_, mount, read_vault_path(section, "prefix", "ez"));
  }
}

void Secrets::read_dynamic(security::Section& section) {
  for (security::Section& entry : section.list("dynamic")) {
    if (!vault_) entry.fail("", "needs the section `vault`");
    const SecretId id = configured_id(entry, entry.need_text("name"));
    if (!dynamic_.emplace(id, read_vault_path(entry, "path")).second) entry.fail("name", "is there twice");
  }
}

void Secrets::read_transit(security::Section& section, security::Section master) {
  const std::string of_master = master.present() ? TransitKey(vault_, master).path() : "";
  for (security::Section& entry : section.list("transit")) {
    const TransitKey key(vault_, entry);
    if (key.path() == of_master) entry.fail("key", "is the master key, which no namespace may use");
    if (!transit_keys_.emplace(configured_id(entry, key.name()), key).second)
      entry.fail("key", "is there twice");
  }
}

void Secrets::start(HasEnded has_ended) {
  if (gateway_keys_.load().ok() && !vault_) return;
  keeper_ = std::thread([this, ended = std::move(has_ended)] { keep_up(ended); });
}

void Secrets::stop() {
  stopping_.cancel();
  if (keeper_.joinable()) keeper_.join();
}

Status Secrets::renew_token() {
  const auto now = std::chrono::steady_clock::now();
  if (now < renew_token_at_) return {};
  EZ_ASSIGN(const std::chrono::milliseconds left, vault_->renew_own_token());
  renew_token_at_ = now + (left.count() > 0 ? std::min(left / 3, kLookAtToken) : kLookAtToken);
  return {};
}

void Secrets::keep_up(const HasEnded& has_ended) {
  std::string reported;
  do {
    std::string trouble;
    const auto note = [&trouble](const Status& done) {
      if (!done.ok()) trouble = done.error().to_string();
    };
    note(gateway_keys_.load());
    if (vault_) {
      note(renew_token());
      note(leases_->tend(has_ended, stopping_));
    }
    if (!trouble.empty() && trouble != reported)
      EZ_LOG(kWarning, "secrets", "keys or leases cannot be looked after", {"error", trouble});
    reported = std::move(trouble);
  } while (!stopping_.wait_for(reported.empty() ? kUpkeepPause : kUpkeepPauseAfterFailure));
  // A server that was started for one run ends right after its last attempt.
  if (vault_ && reported.empty()) (void)leases_->tend(has_ended, stopping_);
}

Value Secrets::view(const SecretId& id, const SecretInfo& stored) const {
  const bool dynamic = dynamic_.contains(id);
  return Value::Map{{"name", id.name},
                    {"namespace", id.name_space},
                    {"source", dynamic ? "dynamic" : store_name_},
                    {"version", dynamic ? Value() : Value(stored.version)},
                    {"updated_at", dynamic ? Value() : Value(format_time(stored.updated_ms))}};
}

Status Secrets::check_stored(const SecretId& id) const {
  if (!dynamic_.contains(id)) return check_id(id);
  return Error(Code::WrongState, "Vault makes the secret " + id.name + " anew for each attempt",
               "It is declared under secrets.dynamic in security.yaml.");
}

Result<Value> Secrets::set(const SecretId& id, const std::string& value) {
  EZ_TRY(check_stored(id));
  if (value.size() < kMinValueBytes || value.size() > kMaxValueBytes) {
    return Error(
        Code::RequestInvalid,
        "a secret has " + std::to_string(kMinValueBytes) + " to " + std::to_string(kMaxValueBytes) + " bytes",
        "A shorter one could not be cut out of logs.");
  }
  EZ_ASSIGN(const SecretInfo stored, store_->put(id, value));
  return view(id, stored);
}

Result<Value> Secrets::describe(const SecretId& id) {
  EZ_TRY(check_id(id));
  if (dynamic_.contains(id)) return view(id, {});
  EZ_ASSIGN(const SecretInfo stored, store_->describe(id));
  return view(id, stored);
}

Result<Value> Secrets::remove(const SecretId& id) {
  EZ_TRY(check_stored(id));
  EZ_ASSIGN(Value removed, describe(id));
  EZ_TRY(store_->remove(id));
  return removed;
}

Result<std::vector<std::string>> Secrets::names(const std::string& name_space) {
  EZ_TRY(check_id({name_space, "any"}));
  EZ_ASSIGN(auto found, store_->names(name_space));
  for (const auto& [id, path] : dynamic_) {
    if (id.name_space == name_space) found.push_back(id.name);
  }
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

Result<SecretFields> Secrets::deliver(const SecretId& id, Fence attempt) {
  EZ_TRY(check_id(id));
  const auto dynamic = dynamic_.find(id);
  return dynamic == dynamic_.end() ? store_->read(id) : leases_->issue(attempt, id, dynamic->second);
}

std::vector<std::string> Secrets::embedded_values(const std::string& name_space, std::size_t most) {
  std::vector<std::string> values;
  if (store_name_ != "embedded") return values;
  const auto all = store_->names(name_space);
  for (std::size_t i = 0; all.ok() && i < std::min(all->size(), most); ++i) {
    if (auto fields = store_->read({name_space, (*all)[i]}); fields.ok())
      values.push_back((*fields)["value"]);
  }
  return values;
}

Result<const TransitKey*> Secrets::transit_key(const SecretId& id) const {
  EZ_TRY(check_id(id));
  const auto found = transit_keys_.find(id);
  if (found != transit_keys_.end()) return &found->second;
  return Error(Code::SecretNotFound, "the namespace " + id.name_space + " has no transit key " + id.name,
               "List it under secrets.transit in security.yaml.");
}

}  // namespace ez::secrets
