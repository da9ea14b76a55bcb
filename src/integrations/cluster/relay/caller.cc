#include "cluster/relay/caller.h"

#include "base/base64.h"
#include "cluster/store/fields.h"
#include "security/crypto/primitives.h"
#include "security/token_file.h"

namespace ez::cluster {

std::string sign_caller(const std::string& secret, const Caller& caller, http::Method method,
                        std::string_view path) {
  FieldWriter header, covered;
  header.text(caller.address).text(caller.certificate).number(caller.host_checked ? 1 : 0);
  covered.text(kCallerHeader).text(header.bytes).text(http::method_name(method)).text(path);
  return to_base64(header.text(security::hmac_sha256(secret, covered.bytes)).bytes);
}

Status adopt_caller(const std::string& secret, const security::Authority* authority, http::Request& request) {
  const auto header = request.headers.find(kCallerHeader);
  if (!header) return {};
  const std::string bytes = from_base64(*header).value_or("");
  FieldReader in(bytes);
  const Caller caller{std::string(in.text()), std::string(in.text()), in.number() == 1};
  if (!security::same_secret(*header, sign_caller(secret, caller, request.method, request.path)))
    return Error(Code::RequestInvalid,
                 std::string(kCallerHeader) + " was not written by a member of this cluster");
  request.peer_address = caller.address;
  request.host_checked = caller.host_checked;
  request.certified = nullptr;
  if (authority != nullptr && !caller.certificate.empty()) {
    EZ_ASSIGN(const auto chain, security::Certificate::from_pem(caller.certificate));
    request.certified = authority->principal_of(chain.front());
  }
  return {};
}

}  // namespace ez::cluster
