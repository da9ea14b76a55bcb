// ez secrets keygen: the key pairs of sealed inputs.
#include <filesystem>

#include "base/json.h"
#include "base/output_file.h"
#include "cli/commands/commands.h"
#include "security/crypto/private_file.h"
#include "security/jose/jwk.h"

namespace ez::cli {
namespace {

Result<int> generate_key_pair(Session& session, const Arguments& arguments) {
  using security::KeyType;
  const bool worker = arguments.text("KIND") == "worker";
  if (!worker && arguments.text("KIND") != "submitter")
    return Error(Code::InvalidArgument, "KIND is worker or submitter");
  std::error_code failed;
  const std::string path = std::filesystem::absolute(arguments.text("FILE"), failed).string();
  if (std::filesystem::exists(std::filesystem::symlink_status(path, failed)))
    return Error(Code::InvalidArgument, path + " is there already",
                 "A key is never replaced; name another file.");
  EZ_ASSIGN(const auto shared, OutputFile::create(path + ".pub", OutputFile::Existing::kKeep));

  const KeyType curve = worker ? KeyType::kX25519 : KeyType::kEd25519;
  const security::Key key = security::Key::generate(arguments.has("rsa") ? KeyType::kRsa : curve);
  const security::Jwk pair{key, security::jwk_thumbprint(key), worker ? "enc" : "sig"};
  const std::string public_key = to_json(security::public_jwk(pair)) + "\n";
  EZ_TRY(shared->write(public_key));
  EZ_TRY(security::replace_private_file(path, to_json(security::private_jwk(pair)) + "\n"));
  EZ_TRY(shared->finish());
  if (arguments.has("json")) {
    session.out << public_key;
  } else {
    session.out << "Keep " << path << " here, and give " << path << ".pub to "
                << (worker ? "submitters" : "workers") << ".\n";
  }
  return kExitOk;
}

}  // namespace

Command secrets_keygen_command() {
  return {"secrets keygen",
          "Make a key pair for inputs that the server cannot read",
          "  ez secrets keygen worker worker.key\n  ez secrets keygen submitter me.key\n",
          {{"--rsa", "", "RSA instead of X25519 or Ed25519"}, {"--json", "", "print the public key"}},
          {{"KIND", "worker (decrypts) or submitter (signs)"},
           {"FILE", "for the private key; FILE.pub gets the public one"}},
          false,
          generate_key_pair};
}

}  // namespace ez::cli
