#include "secrets/transit.h"

#include "base/base64.h"

namespace ez::secrets {

TransitKey::TransitKey(std::shared_ptr<Vault> vault, security::Section& section)
    : vault_(std::move(vault)),
      mount_(read_vault_path(section, "mount", "transit")),
      name_(read_vault_path(section, "key")) {
  if (!vault_) section.fail("", "needs the section `vault`");
}

Result<std::string> TransitKey::ask(const std::string& operation, const Value& body,
                                    std::string_view field) const {
  const std::string target = mount_ + "/" + operation + "/" + name_;
  EZ_ASSIGN(const Vault::Answer answer, vault_->call("POST", target, body));
  const Value data = answer.data();
  const Value* found = data.find(field);
  if (found == nullptr || !found->is_string())
    return Error(Code::VaultRefused, "Vault answers " + target + " without " + std::string(field));
  return found->as_string();
}

Result<std::string> TransitKey::encrypt(std::string_view bytes) const {
  return ask("encrypt", Value::Map{{"plaintext", to_base64(bytes)}}, "ciphertext");
}

Result<std::string> TransitKey::decrypt(std::string_view ciphertext) const {
  EZ_ASSIGN(const std::string text, ask("decrypt", Value::Map{{"ciphertext", ciphertext}}, "plaintext"));
  auto bytes = from_base64(text);
  if (!bytes) return Error(Code::VaultRefused, "Vault's plaintext is not in base64");
  return std::move(*bytes);
}

Result<std::string> TransitKey::rewrap(std::string_view ciphertext) const {
  return ask("rewrap", Value::Map{{"ciphertext", ciphertext}}, "ciphertext");
}

Result<std::string> TransitKey::sign(std::string_view bytes) const {
  return ask("sign", Value::Map{{"input", to_base64(bytes)}}, "signature");
}

}  // namespace ez::secrets
