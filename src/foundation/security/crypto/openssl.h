// What the sources that call OpenSSL share. For .cc files only.
#pragma once

#include <openssl/bio.h>
#include <openssl/err.h>

#include <memory>
#include <string>
#include <string_view>

#include "base/check.h"

namespace ez::security::openssl {

template <typename T, typename Returned>
[[nodiscard]] std::unique_ptr<T, Returned (*)(T*)> own(T* object, Returned (*release)(T*)) {
  return {object, release};
}

[[nodiscard]] inline const unsigned char* input(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.empty() ? "" : bytes.data());
}
[[nodiscard]] inline unsigned char* output(std::string& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}
[[nodiscard]] inline int length(std::string_view bytes) {
  EZ_CHECK(bytes.size() < (1U << 31), "more bytes than OpenSSL takes at once");
  return static_cast<int>(bytes.size());
}

// For calls that fail only without memory.
inline void must(long result) { EZ_CHECK(result > 0, "OpenSSL failed on valid arguments"); }

// Empties the thread's queue of errors at the end of a scope: TLS would take what is left for its own.
struct ErrorScope {
  ~ErrorScope() { ERR_clear_error(); }
};

[[nodiscard]] inline auto reader(std::string_view bytes) {
  return own(BIO_new_mem_buf(input(bytes), length(bytes)), BIO_free);
}

// What `write` writes to the BIO that it gets.
template <typename Write>
[[nodiscard]] std::string written(Write write) {
  const auto bio = own(BIO_new(BIO_s_mem()), BIO_free);
  must(write(bio.get()));
  std::string text(BIO_ctrl_pending(bio.get()), '\0');
  must(BIO_read(bio.get(), text.data(), length(text)));
  return text;
}

// Instead of OpenSSL's question at the terminal.
inline int no_passphrase(char*, int, int, void*) { return -1; }

}  // namespace ez::security::openssl
