#include "secrets/credential.h"

#include <cstdlib>

#include "security/crypto/private_file.h"

namespace ez::secrets {

Credential Credential::named(security::Section& section, const std::string& name) {
  Credential credential{section.path(name + "_file").value_or(""), section.text(name + "_env").value_or("")};
  if (!credential.file.empty() && !credential.variable.empty())
    section.fail(name + "_env", "cannot stand beside " + name + "_file");
  return credential;
}

Result<std::string> Credential::read(Code failure) const {
  constexpr std::size_t kMaxBytes = 64 * 1024;
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  std::string text;
  if (!file.empty()) {
    auto bytes = security::read_private_file(file, kMaxBytes);
    if (!bytes.ok()) return Error(failure, bytes.error().message());
    text = std::move(*bytes);
  } else if (const char* value = std::getenv(variable.c_str())) {
    text = value;
  }
  if (text.starts_with(kByteOrderMark)) text.erase(0, kByteOrderMark.size());
  text.erase(text.find_last_not_of("\r\n") + 1);
  if (text.empty()) return Error(failure, (file.empty() ? "$" + variable : file) + " is empty");
  return text;
}

}  // namespace ez::secrets
