#include "base/authorities.h"

#include <openssl/err.h>
#include <openssl/x509.h>
#include <unistd.h>

#include <cstdlib>
#include <set>

#include "base/input_file.h"

namespace ez {
namespace {

constexpr std::size_t kMaxAuthorityBytes = 4 << 20;

// Of a PEM file, without whatever else it holds: a private key, for one.
std::string certificates_in(const std::string& path) {
  constexpr std::string_view kBegin = "-----BEGIN CERTIFICATE-----";
  constexpr std::string_view kEnd = "-----END CERTIFICATE-----";
  const auto text = read_input_file(path, kMaxAuthorityBytes);
  if (!text.ok()) return "";
  std::string out;
  for (std::size_t end = 0;;) {
    const std::size_t begin = text->find(kBegin, end);
    end = text->find(kEnd, begin);
    if (end == std::string::npos) return out;
    out.append(*text, begin, end + kEnd.size() - begin).push_back('\n');
  }
}

}  // namespace

std::string system_authorities_file() {
  for (const char* path : {"/etc/ssl/certs/ca-certificates.crt",                 // Debian, Arch
                           "/etc/pki/tls/certs/ca-bundle.crt",                   // Red Hat
                           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
                           "/etc/ssl/ca-bundle.pem",                             // SUSE
                           "/etc/ssl/cert.pem"}) {                               // Alpine, macOS
    if (::access(path, R_OK) == 0) return path;
  }
  return "";
}

std::string trusted_authorities_file() {
  const char* own = std::getenv("SSL_CERT_FILE");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return own != nullptr && *own != '\0' ? own : system_authorities_file();
}

std::string authorities_with(std::vector<std::string> files) {
  files.push_back(system_authorities_file());
  std::set<std::string> seen;
  std::string all;
  for (const std::string& path : files) {
    if (seen.insert(path).second) all += certificates_in(path);
  }
  return all;
}

bool openssl_finds_authorities() { return ::access(X509_get_default_cert_dir(), X_OK) == 0; }

void add_authorities_unknown_to_openssl(X509_STORE* store) {
  if (openssl_finds_authorities()) return;
  const std::string file = system_authorities_file();
  // A file that cannot be read trusts nobody, which the handshake then says.
  if (!file.empty() && X509_STORE_load_file(store, file.c_str()) != 1) ERR_clear_error();
}

}  // namespace ez
