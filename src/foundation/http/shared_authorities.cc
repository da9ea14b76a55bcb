#include "http/shared_authorities.h"

#include <curl/curl.h>
#include <openssl/ssl.h>

#include <filesystem>
#include <memory>
#include <mutex>

#include "base/authorities.h"

namespace ez::http {
namespace {

CURLcode give_shared_authorities(CURL*, void* context, void*) {
  static std::mutex mutex;
  static std::pair<std::string, std::filesystem::file_time_type> source;
  static std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(nullptr, X509_STORE_free);
  const std::string file = trusted_authorities_file();
  std::error_code missing;
  const std::pair present(file, std::filesystem::last_write_time(file, missing));
  const std::lock_guard lock(mutex);
  if (!store || source != present) {
    store.reset(X509_STORE_new());
    if (!store || X509_STORE_load_locations(store.get(), file.c_str(), X509_get_default_cert_dir()) != 1) {
      store.reset();
      return CURLE_SSL_CACERT_BADFILE;
    }
    X509_STORE_set_flags(store.get(), X509_V_FLAG_PARTIAL_CHAIN);  // as libcurl does
    source = present;
  }
  SSL_CTX_set1_cert_store(static_cast<SSL_CTX*>(context), store.get());
  return CURLE_OK;
}

}  // namespace

void use_shared_authorities(void* easy) {
  if (trusted_authorities_file().empty()) return;
  curl_easy_setopt(easy, CURLOPT_CAINFO, nullptr);
  curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
  curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, give_shared_authorities);
}

}  // namespace ez::http
