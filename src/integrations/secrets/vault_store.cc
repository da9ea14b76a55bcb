#include "secrets/vault_store.h"

#include "base/rfc3339.h"

namespace ez::secrets {
namespace {

class VaultStore final : public Store {
 public:
  VaultStore(Vault& vault, std::string mount, std::string prefix)
      : vault_(vault), mount_(std::move(mount)), prefix_(std::move(prefix)) {}

  Result<SecretInfo> put(const SecretId& id, const std::string& value) override {
    EZ_TRY(check_engine());
    const Value body = Value::Map{{"data", Value::Map{{"value", value}}}};
    EZ_ASSIGN(const Vault::Answer answer, vault_.call("POST", path_of("data", id), body));
    const SecretInfo stored = info_of(answer.data(), "version", "created_time");
    if (stored.version == 0) return wrong_engine();
    return stored;
  }

  Result<SecretFields> read(const SecretId& id) override {
    EZ_ASSIGN(const Vault::Answer answer, vault_.call("GET", path_of("data", id)));
    const Value data = answer.data();
    const Value* fields = data.find("data");
    if (fields != nullptr && fields->is_map()) return fields_of(*fields);
    EZ_TRY(check_engine());
    return secret_not_found(id);
  }

  Result<SecretInfo> describe(const SecretId& id) override {
    EZ_ASSIGN(const Vault::Answer answer, vault_.call("GET", path_of("metadata", id)));
    if (answer.body.is_null()) return secret_not_found(id);
    return info_of(answer.data(), "current_version", "updated_time");
  }

  Result<std::vector<std::string>> names(const std::string& name_space) override {
    const std::string folder = path_of("metadata", {name_space, ""});
    EZ_ASSIGN(const Vault::Answer answer, vault_.call("GET", folder + "?list=true"));
    const Value data = answer.data();
    const Value* keys = data.find("keys");
    std::vector<std::string> found;
    if (keys == nullptr || !keys->is_list()) return found;
    for (const Value& key : keys->as_list()) {
      if (key.is_string() && check_id({name_space, key.as_string()}).ok()) found.push_back(key.as_string());
    }
    return found;
  }

  Status remove(const SecretId& id) override {
    EZ_TRY(describe(id));
    EZ_TRY(vault_.call("DELETE", path_of("metadata", id)));
    return {};
  }

 private:
  [[nodiscard]] Error wrong_engine() const {
    return Error(Code::VaultRefused, mount_ + " is no key/value engine of version 2",
                 "Name another `secrets.mount`, or run `vault kv enable-versioning " + mount_ + "`.");
  }
  // Version 1 would store a secret under our path without a complaint. Any token with a right in a mount may
  // ask for its type; for one without, the call that follows gives the better error.
  [[nodiscard]] Status check_engine() {
    const auto answer = vault_.call("GET", "sys/internal/ui/mounts/" + mount_);
    if (!answer.ok()) return answer.error().retry() ? Status(answer.error()) : Status();
    const Value engine = answer->data();
    const Value* options = engine.find("options");
    if (engine.is_null() || (options != nullptr && options->string_or("version", "") == "2")) return {};
    return wrong_engine();
  }
  static SecretInfo info_of(const Value& data, std::string_view version, std::string_view time) {
    return {data.int_or(version, 0), parse_rfc3339(data.string_or(time, "")).value_or(0)};
  }
  [[nodiscard]] std::string path_of(const std::string& part, const SecretId& id) const {
    return mount_ + "/" + part + "/" + prefix_ + "/" + id.name_space + "/" + id.name;
  }

  Vault& vault_;
  const std::string mount_;
  const std::string prefix_;
};

}  // namespace

std::unique_ptr<Store> vault_store(Vault& vault, std::string mount, std::string prefix) {
  return std::make_unique<VaultStore>(vault, std::move(mount), std::move(prefix));
}

}  // namespace ez::secrets
