#include "models/cloud/entra_account.h"

#include "models/cloud/token_client.h"

namespace ez::models {

CloudSource entra_source(const EntraApplication& application) {
  return {[application](TokenClient& client) -> Result<CloudKey> {
    TokenForm form{{"grant_type", "client_credentials"},
                   {"client_id", application.client},
                   {"scope", "https://cognitiveservices.azure.com/.default"}};
    if (application.token_file.empty()) {
      client.hide(application.secret);
      form.emplace_back("client_secret", application.secret);
    } else {
      EZ_ASSIGN(std::string token, client.token_file(application.token_file));
      form.emplace_back("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
      form.emplace_back("client_assertion", std::move(token));
    }
    const std::string url = application.authority + "/" + application.tenant + "/oauth2/v2.0/token";
    return client.access_token("Entra ID", post_form(url, form));
  }};
}

}  // namespace ez::models
