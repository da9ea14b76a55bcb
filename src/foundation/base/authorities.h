// Where this system keeps its certificate authorities. OpenSSL and libcurl know only the places of the system
// that built them, and a bundle of ez carries them to others.
#pragma once

#include <string>
#include <vector>

struct x509_store_st;

namespace ez {

// Empty: it has none.
[[nodiscard]] std::string system_authorities_file();
// $SSL_CERT_FILE, else the system's: for a library that takes one file.
[[nodiscard]] std::string trusted_authorities_file();
// The certificates of those PEM files and of the system, as one. A file that cannot be read adds none.
[[nodiscard]] std::string authorities_with(std::vector<std::string> files);
// Whether OpenSSL's default paths exist here.
[[nodiscard]] bool openssl_finds_authorities();
// Adds the system's authorities where they do not.
void add_authorities_unknown_to_openssl(x509_store_st* store);

}  // namespace ez
