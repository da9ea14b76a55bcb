#include "http/tls.h"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <cstdlib>

#include "base/authorities.h"
#include "security/crypto/openssl.h"

namespace ez::http {
namespace {

namespace openssl = security::openssl;

constexpr std::size_t kTlsRecordBytes = 16 * 1024;

// It does not own what is put on it.
auto certificate_stack() {
  return openssl::own(
      sk_X509_new_null(), +[](STACK_OF(X509) * stack) { sk_X509_free(stack); });
}

auto issuers_of(const security::CertifiedKey& key) {
  auto issuers = certificate_stack();
  for (std::size_t i = 1; i < key.chain.size(); ++i)
    openssl::must(sk_X509_push(issuers.get(), key.chain[i].native()));
  return issuers;
}

// The usual verification, in which only a certificate with that key is trusted.
int verify_by_thumbprint(X509_STORE_CTX* check, void* thumbprint) {
  const auto trusted = certificate_stack();
  STACK_OF(X509)* sent = X509_STORE_CTX_get0_untrusted(check);
  for (int i = 0; i < sk_X509_num(sent); ++i) {
    X509* each = sk_X509_value(sent, i);
    openssl::must(X509_up_ref(each));
    if (security::Certificate(each).key_thumbprint() == *static_cast<const std::string*>(thumbprint))
      openssl::must(sk_X509_push(trusted.get(), each));
  }
  X509_STORE_CTX_set0_trusted_stack(check, trusted.get());
  return X509_verify_cert(check) == 1 ? 1 : 0;
}

void ask_for_authority(SSL_CTX* context, const std::string& common_name) {
  X509_NAME* name = X509_NAME_new();
  openssl::must(X509_NAME_add_entry_by_NID(name, NID_commonName, MBSTRING_UTF8, openssl::input(common_name),
                                           openssl::length(common_name), -1, 0));
  STACK_OF(X509_NAME)* names = sk_X509_NAME_new_null();
  openssl::must(sk_X509_NAME_push(names, name));
  SSL_CTX_set0_CA_list(context, names);
}

// By the extension certificate_authorities (RFC 8446 section 4.2.4).
bool asks_for_our_authority(const SSL* session) {
  const X509_NAME* ours = sk_X509_NAME_value(SSL_get0_CA_list(session), 0);
  const STACK_OF(X509_NAME)* asked = SSL_get0_peer_CA_list(session);
  for (int i = 0; i < sk_X509_NAME_num(asked); ++i) {
    if (X509_NAME_cmp(sk_X509_NAME_value(asked, i), ours) == 0) return true;
  }
  return false;
}

}  // namespace

TlsContext::TlsContext() : native_(SSL_CTX_new(TLS_method()), SSL_CTX_free) {
  SSL_CTX* context = native_.get();
  openssl::must(context != nullptr && SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  // Nothing is resumed: connections are kept, and each one shows its certificates.
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
}

std::shared_ptr<TlsContext> TlsContext::for_server(const security::Certificate& authority) {
  std::shared_ptr<TlsContext> made(new TlsContext);
  openssl::must(X509_STORE_add_cert(SSL_CTX_get_cert_store(made->native_.get()), authority.native()));
  openssl::must(SSL_CTX_add1_to_CA_list(made->native_.get(), authority.native()));
  return made;
}

std::shared_ptr<TlsContext> TlsContext::for_client(const TlsTrust& trust) {
  const openssl::ErrorScope errors;
  std::shared_ptr<TlsContext> made(new TlsContext);
  SSL_CTX* context = made->native_.get();
  openssl::must(SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) == 1);
  if (!trust.thumbprint.empty()) {
    made->thumbprint_ = trust.thumbprint;
    SSL_CTX_set_cert_verify_callback(context, verify_by_thumbprint, &made->thumbprint_);
    ask_for_authority(context, security::authority_name(trust.thumbprint));
    return made;
  }
  // Companies hand out the issuing authority without its root.
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
  for (const security::Certificate& authority : trust.authorities) {
    openssl::must(X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority.native()));
    if (authority.common_name().starts_with(security::authority_name("")))
      openssl::must(SSL_CTX_add1_to_CA_list(context, authority.native()));
  }
  if (!trust.system) return made;
  // The system's folder is read on demand; its one large file takes longer than most commands.
  SSL_CTX_set_default_verify_dir(context);
  if (trust.authorities.empty() || std::getenv("SSL_CERT_FILE") != nullptr)
    SSL_CTX_set_default_verify_file(context);
  add_authorities_unknown_to_openssl(SSL_CTX_get_cert_store(context));
  return made;
}

void TlsContext::present(security::CertifiedKey key) {
  const std::lock_guard lock(mutex_);
  own_ = std::make_shared<const security::CertifiedKey>(std::move(key));
  ++changes_;
}

void TlsContext::trust(const TlsTrust& trust) {
  std::shared_ptr<ssl_ctx_st> next = for_client(trust)->native_;
  const std::lock_guard lock(mutex_);
  native_ = std::move(next);
  ++changes_;
}

std::uint64_t TlsContext::refresh() const {
  if (look_) look_();
  const std::lock_guard lock(mutex_);
  return changes_;
}

std::shared_ptr<ssl_ctx_st> TlsContext::native() const {
  const std::lock_guard lock(mutex_);
  return native_;
}

bool TlsContext::apply_to(ssl_ctx_st* other) const {
  const std::shared_ptr<ssl_ctx_st> own = native();
  // Apart from the context's usual store, which libcurl fills and may replace.
  openssl::must(SSL_CTX_set1_verify_cert_store(other, SSL_CTX_get_cert_store(own.get())) == 1);
  if (const STACK_OF(X509_NAME)* asked = SSL_CTX_get0_CA_list(own.get()))
    SSL_CTX_set0_CA_list(other, SSL_dup_CA_list(asked));
  if (!thumbprint_.empty())
    SSL_CTX_set_cert_verify_callback(other, verify_by_thumbprint, const_cast<std::string*>(&thumbprint_));
  const Presented shown = presented(false);
  return !shown || SSL_CTX_use_cert_and_key(other, shown->chain[0].native(), shown->key.native(),
                                            issuers_of(*shown).get(), 1) == 1;
}

void TlsContext::present_to_others(security::CertifiedKey key) {
  const std::lock_guard lock(mutex_);
  for_others_ = std::make_shared<const security::CertifiedKey>(std::move(key));
}

TlsContext::Presented TlsContext::presented(bool to_others) const {
  const std::lock_guard lock(mutex_);
  return to_others && for_others_ ? for_others_ : own_;
}

// OpenSSL reads and writes the caller's strings, so an idle connection keeps no buffer.
struct TlsSession::Callbacks {
  static int read(BIO* bio, char* buffer, std::size_t size, std::size_t* taken) {
    std::string_view& came = static_cast<TlsSession*>(BIO_get_data(bio))->came_;
    BIO_clear_retry_flags(bio);
    *taken = came.copy(buffer, size);
    came.remove_prefix(*taken);
    if (*taken > 0) return 1;
    BIO_set_retry_read(bio);
    return 0;
  }

  static int write(BIO* bio, const char* bytes, std::size_t size, std::size_t* taken) {
    static_cast<TlsSession*>(BIO_get_data(bio))->wire_->append(bytes, size);
    *taken = size;
    return 1;
  }

  static BIO_METHOD* make_method() {
    BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "strings");
    BIO_meth_set_read_ex(method, read);
    BIO_meth_set_write_ex(method, write);
    BIO_meth_set_ctrl(method,
                      [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return method;
  }

  static int choose_certificate(SSL* native, void* self) {
    TlsSession& session = *static_cast<TlsSession*>(self);
    session.shown_ =
        session.context_.presented(SSL_is_server(native) == 1 && !asks_for_our_authority(native));
    if (!session.shown_) return 1;
    const auto& [key, chain] = *session.shown_;
    const auto issuers = issuers_of(*session.shown_);
    return SSL_use_cert_and_key(native, chain[0].native(), key.native(), issuers.get(), 1);
  }
};

TlsSession::TlsSession(const TlsContext& context, const std::string& host)
    : context_(context), native_(SSL_new(context.native().get()), SSL_free) {
  static const BIO_METHOD* const kStrings = Callbacks::make_method();
  SSL* native = native_.get();
  BIO* bio = BIO_new(kStrings);
  openssl::must(native != nullptr && bio != nullptr);
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(native, bio, bio);
  SSL_set_cert_cb(native, Callbacks::choose_certificate, this);
  if (host.empty()) {
    SSL_set_accept_state(native);
    return;
  }
  SSL_set_connect_state(native);
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(native), host.c_str()) == 1) return;
  openssl::must(SSL_set1_host(native, host.c_str()));
  SSL_set_tlsext_host_name(native, host.c_str());
}

Status TlsSession::receive(std::string_view came, std::string& plain, std::string& wire) {
  if (ERR_peek_error() != 0) ERR_clear_error();
  came_ = came;
  wire_ = &wire;
  do {
    char buffer[kTlsRecordBytes];
    const int size = SSL_read(native_.get(), buffer, sizeof buffer);
    if (size <= 0) {
      const int why = SSL_get_error(native_.get(), size);
      closed_by_peer_ = why == SSL_ERROR_ZERO_RETURN;
      if (why != SSL_ERROR_WANT_READ && !closed_by_peer_) return failure();
      break;
    }
    plain.append(buffer, static_cast<std::size_t>(size));
  } while (!came_.empty());  // one read is one whole record, and OpenSSL takes no byte beyond it
  came_ = {};
  if (!established_ && SSL_is_init_finished(native_.get()) == 1) {
    established_ = true;
    if (X509* certificate = SSL_get1_peer_certificate(native_.get())) peer_.emplace(certificate);
  }
  return {};
}

bool TlsSession::send(std::string_view plain, std::string& wire) {
  wire_ = &wire;
  std::size_t sent = 0;
  return plain.empty() || SSL_write_ex(native_.get(), plain.data(), plain.size(), &sent) == 1;
}

void TlsSession::close(std::string& wire) {
  wire_ = &wire;
  SSL_shutdown(native_.get());
}

Error TlsSession::failure() const {
  const openssl::ErrorScope errors;
  if (const long verdict = SSL_get_verify_result(native_.get()); verdict != X509_V_OK)
    return Error(Code::TlsFailed,
                 std::string("its certificate is refused: ") + X509_verify_cert_error_string(verdict));
  if (ERR_GET_REASON(ERR_peek_error()) == SSL_R_WRONG_VERSION_NUMBER)
    return Error(Code::TlsFailed, "it does not speak TLS",
                 "Call it with http://, or start it with --tls auto.");
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  return Error(Code::TlsFailed,
               std::string("TLS failed: ") + (reason != nullptr ? reason : "no reason is known"));
}

}  // namespace ez::http
