#include "secrets/embedded_store.h"

namespace ez::secrets {
namespace {

class EmbeddedStore final : public Store {
 public:
  explicit EmbeddedStore(SealedRecords& records) : records_(records) {}

  Result<SecretInfo> put(const SecretId& id, const std::string& value) override {
    EZ_ASSIGN(const auto all, records_.paths(kPrefix));
    if (all.size() >= kMaxSecrets && !describe(id).ok()) {
      return Error(Code::RequestInvalid,
                   "the store holds " + std::to_string(kMaxSecrets) + " secrets already",
                   "Remove some, or keep them in Vault.");
    }
    return records_.put(path_of(id), value);
  }

  Result<SecretFields> read(const SecretId& id) override {
    EZ_TRY(describe(id));
    EZ_ASSIGN(const std::string value, records_.read(path_of(id)));
    return SecretFields{{"value", value}};
  }

  Result<SecretInfo> describe(const SecretId& id) override {
    EZ_ASSIGN(const auto found, records_.describe(path_of(id)));
    if (!found) return secret_not_found(id);
    return *found;
  }

  Result<std::vector<std::string>> names(const std::string& name_space) override {
    const std::string folder = path_of({name_space, ""});
    EZ_ASSIGN(auto found, records_.paths(folder));
    for (std::string& path : found) path.erase(0, folder.size());
    return found;
  }

  Status remove(const SecretId& id) override {
    EZ_TRY(describe(id));
    return records_.remove(path_of(id));
  }

 private:
  static constexpr const char* kPrefix = "secret/";
  static std::string path_of(const SecretId& id) { return kPrefix + id.name_space + "/" + id.name; }

  SealedRecords& records_;
};

}  // namespace

std::unique_ptr<Store> embedded_store(SealedRecords& records) {
  return std::make_unique<EmbeddedStore>(records);
}

}  // namespace ez::secrets
