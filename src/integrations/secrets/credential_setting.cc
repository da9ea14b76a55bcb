#include "secrets/credential_setting.h"

#include <cstdlib>

namespace ez::secrets {

CredentialSetting CredentialSetting::named(security::Section& section, const std::string& name) {
  CredentialSetting credential{
      Credential::in_file(section.path(name + "_file").value_or(""), read_credential_text),
      section.text(name + "_env").value_or("")};
  if (!credential.file.empty() && !credential.variable.empty())
    section.fail(name + "_env", "cannot stand beside " + name + "_file");
  return credential;
}

Result<std::string> CredentialSetting::read(Code failure) const {
  if (!file.empty()) {
    auto content = file.read();
    if (!content.ok()) return Error(failure, content.error().message());
    return content;
  }
  const char* value = std::getenv(variable.c_str());
  std::string text = value == nullptr ? "" : value;
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  text.erase(text.find_last_not_of("\r\n") + 1);
  if (text.empty()) return Error(failure, "$" + variable + " is empty");
  return text;
}

}  // namespace ez::secrets
