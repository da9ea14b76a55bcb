#include "models/cloud/credentials.h"

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/base64.h"
#include "base/input_file.h"
#include "base/json.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxTokenBytes = 256 * 1024;  // of an answer
constexpr std::size_t kMaxWaiting = 4'096;
constexpr std::int64_t kSpareMs = 300'000;  // a token is not used in its last minutes
constexpr std::chrono::seconds kPatience{30};
constexpr std::string_view kGoogleScope = "https://www.googleapis.com/auth/cloud-platform";
constexpr std::string_view kGoogleTokens = "https://oauth2.googleapis.com/token";
constexpr std::string_view kAzureScope = "https://cognitiveservices.azure.com/.default";

using Form = std::vector<std::pair<std::string_view, std::string>>;

std::string form_text(const Form& form) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  std::string out;
  for (const auto& [name, value] : form) {
    if (!out.empty()) out += '&';
    out += std::string(name) + "=";
    for (const char c : value) {
      const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                         c == '-' || c == '.' || c == '_' || c == '~';
      const auto byte = static_cast<unsigned char>(c);
      if (plain) {
        out += c;
      } else {
        out += {'%', kHex[byte >> 4], kHex[byte & 15]};
      }
    }
  }
  return out;
}

using PrivateKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;

PrivateKey read_private_key(const std::string& pem) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> text(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  return {PEM_read_bio_PrivateKey(text.get(), nullptr, nullptr, nullptr), &EVP_PKEY_free};
}

// RS256 of RFC 7518; empty when the key cannot sign.
std::string rs256(EVP_PKEY* key, std::string_view text) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
  std::size_t size = 0;
  if (EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key) != 1 ||
      EVP_DigestSign(context.get(), nullptr, &size, bytes, text.size()) != 1) {
    return {};
  }
  std::string out(size, '\0');
  if (EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(out.data()), &size, bytes,
                     text.size()) != 1) {
    return {};
  }
  out.resize(size);
  return out;
}

class AwsCredentials final : public Credentials {
 public:
  AwsCredentials(AwsKey key, AwsScope scope) : key_(std::move(key)), scope_(std::move(scope)) {}
  void prove(http::StreamClient&, http::StreamCall call, std::int64_t now_ms, Proven proven) override {
    // Those that nobody changes on the way.
    http::HeaderList fixed;
    if (const auto type = http::find_header(call.headers, "content-type"))
      fixed.emplace_back("content-type", *type);
    http::HeaderList added = sign_for_aws(key_, scope_, call.method, call.url, fixed, call.body, now_ms);
    call.headers.insert(call.headers.end(), added.begin(), added.end());
    proven(std::move(call));
  }
  [[nodiscard]] std::vector<std::string> secrets() const override {
    return {key_.secret, key_.session_token};
  }

 private:
  const AwsKey key_;
  const AwsScope scope_;
};

// A bearer token that an address gives for a form.
class TokenCredentials : public Credentials, public std::enable_shared_from_this<TokenCredentials> {
 public:
  void prove(http::StreamClient& http, http::StreamCall call, std::int64_t now_ms, Proven proven) final {
    if (!token_.empty() && now_ms < ends_ms_) return proven(with_token(std::move(call)));
    if (waiting_.size() >= kMaxWaiting)
      return proven(Error(Code::Overloaded, "too many calls wait for a sign-in"));
    waiting_.push_back({std::move(call), std::move(proven)});
    if (waiting_.size() > 1) return;
    Result<http::StreamCall> request = token_request(now_ms);
    if (!request.ok()) return answer(request.error());
    request->timeouts = {kPatience, kPatience, kPatience};
    (void)http.call(std::move(*request), std::make_shared<Sink>(shared_from_this(), now_ms));
  }
  void refused() final { token_.clear(); }

 protected:
  [[nodiscard]] virtual Result<http::StreamCall> token_request(std::int64_t now_ms) = 0;
  [[nodiscard]] static http::StreamCall post_form(std::string url, const Form& form) {
    http::StreamCall call;
    call.url = std::move(url);
    call.headers = {{"Content-Type", "application/x-www-form-urlencoded"}, {"Accept", "application/json"}};
    call.body = form_text(form);
    return call;
  }

 private:
  class Sink final : public http::StreamSink {
   public:
    Sink(std::shared_ptr<TokenCredentials> owner, std::int64_t asked_ms)
        : owner_(std::move(owner)), asked_ms_(asked_ms) {}
    void head(int status, http::HeaderList) override { status_ = status; }
    bool body(std::string_view bytes) override {
      body_.append(bytes.substr(0, kMaxTokenBytes - std::min(kMaxTokenBytes, body_.size())));
      return true;
    }
    void ended(http::CallEnd end, const std::string& detail) override {
      if (end != http::CallEnd::kDone)
        return owner_->answer(
            Error(Code::ServerUnreachable, "no sign-in: " + (detail.empty() ? "no answer" : detail)));
      owner_->answered(status_, body_, asked_ms_);
    }

   private:
    const std::shared_ptr<TokenCredentials> owner_;
    const std::int64_t asked_ms_;
    int status_ = 0;
    std::string body_;
  };

  void answered(int status, const std::string& body, std::int64_t asked_ms) {
    const auto parsed = parse_json(body);
    const Value words = parsed.ok() && parsed->is_map() ? *parsed : Value();
    const std::string token(words.string_or("access_token", ""));
    if (status / 100 != 2 || token.empty()) {
      std::string why(words.string_or("error_description", words.string_or("error", "")));
      if (why.empty()) why = "status " + std::to_string(status);
      return answer(Error(Code::Unauthenticated, "the sign-in was refused: " + why.substr(0, 300)));
    }
    token_ = token;
    const std::int64_t lives_ms =
        std::clamp<std::int64_t>(words.int_or("expires_in", 3'600), 0, 86'400) * 1'000;
    ends_ms_ = asked_ms + std::max(lives_ms / 2, lives_ms - kSpareMs);
    answer(std::nullopt);
  }
  void answer(const std::optional<Error>& error) {
    for (Waiting& each : std::exchange(waiting_, {})) {
      if (error) {
        each.proven(*error);
      } else {
        each.proven(with_token(std::move(each.call)));
      }
    }
  }
  [[nodiscard]] http::StreamCall with_token(http::StreamCall call) const {
    call.headers.emplace_back("Authorization", "Bearer " + token_);
    return call;
  }

  struct Waiting {
    http::StreamCall call;
    Proven proven;
  };
  std::string token_;
  std::int64_t ends_ms_ = 0;
  std::vector<Waiting> waiting_;
};

// RFC 7523: a token for a statement that the account's key has signed.
class ServiceAccount final : public TokenCredentials {
 public:
  ServiceAccount(const Value& file, PrivateKey key)
      : email_(file.string_or("client_email", "")),
        key_id_(file.string_or("private_key_id", "")),
        token_url_(file.string_or("token_uri", kGoogleTokens)),
        pem_(file.string_or("private_key", "")),
        key_(std::move(key)) {}
  [[nodiscard]] std::vector<std::string> secrets() const override { return {pem_}; }

 private:
  Result<http::StreamCall> token_request(std::int64_t now_ms) override {
    const std::int64_t now_s = now_ms / 1'000;
    const Value head(Value::Map{{"alg", "RS256"}, {"typ", "JWT"}, {"kid", Value(key_id_)}});
    const Value claims(Value::Map{{"iss", Value(email_)},
                                  {"scope", Value(kGoogleScope)},
                                  {"aud", Value(token_url_)},
                                  {"iat", Value(now_s)},
                                  {"exp", Value(now_s + 3'600)}});
    const std::string text = to_base64url(to_json(head)) + "." + to_base64url(to_json(claims));
    const std::string signature = rs256(key_.get(), text);
    if (signature.empty())
      return Error(Code::Unauthenticated, "the private key of " + email_ + " cannot sign");
    return post_form(token_url_, {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"},
                                  {"assertion", text + "." + to_base64url(signature)}});
  }
  const std::string email_, key_id_, token_url_, pem_;
  const PrivateKey key_;
};

class SignedInUser final : public TokenCredentials {
 public:
  explicit SignedInUser(const Value& file)
      : client_(file.string_or("client_id", "")),
        secret_(file.string_or("client_secret", "")),
        refresh_(file.string_or("refresh_token", "")),
        token_url_(file.string_or("token_uri", kGoogleTokens)) {}
  [[nodiscard]] std::vector<std::string> secrets() const override { return {secret_, refresh_}; }

 private:
  Result<http::StreamCall> token_request(std::int64_t) override {
    return post_form(token_url_, {{"grant_type", "refresh_token"},
                                  {"client_id", client_},
                                  {"client_secret", secret_},
                                  {"refresh_token", refresh_}});
  }
  const std::string client_, secret_, refresh_, token_url_;
};

class EntraCredentials final : public TokenCredentials {
 public:
  explicit EntraCredentials(EntraApplication application) : application_(std::move(application)) {}
  [[nodiscard]] std::vector<std::string> secrets() const override { return {application_.secret}; }

 private:
  Result<http::StreamCall> token_request(std::int64_t) override {
    Form form{{"grant_type", "client_credentials"},
              {"client_id", application_.client},
              {"scope", std::string(kAzureScope)}};
    if (application_.token_file.empty()) {
      form.emplace_back("client_secret", application_.secret);
    } else {
      auto read = read_input_file(application_.token_file, kMaxSettingsFileBytes);
      std::string token = read.ok() ? std::move(read).value() : std::string();
      while (!token.empty() && token.back() <= ' ') token.pop_back();
      if (token.empty())
        return Error(Code::Unauthenticated, "there is no token in " + application_.token_file);
      form.emplace_back("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
      form.emplace_back("client_assertion", std::move(token));
    }
    return post_form(application_.authority + "/" + application_.tenant + "/oauth2/v2.0/token", form);
  }
  const EntraApplication application_;
};

}  // namespace

std::shared_ptr<Credentials> aws_credentials(AwsKey key, AwsScope scope) {
  return std::make_shared<AwsCredentials>(std::move(key), std::move(scope));
}

Result<std::shared_ptr<Credentials>> google_credentials(std::string_view json) {
  const auto wrong = [](const std::string& why) {
    return Error(Code::ModelsConfigInvalid, "the file of Google's credentials " + why);
  };
  const auto file = parse_json(json);
  if (!file.ok() || !file->is_map()) return wrong("is no JSON object");
  const std::string type(file->string_or("type", ""));
  const std::string token_url(file->string_or("token_uri", kGoogleTokens));
  if (!token_url.starts_with("https://") && !token_url.starts_with("http://127.0.0.1:"))
    return wrong("names a token_uri that is not https");
  if (type == "service_account") {
    PrivateKey key = read_private_key(std::string(file->string_or("private_key", "")));
    if (key == nullptr || file->string_or("client_email", "").empty())
      return wrong("has no private_key that can be read, or no client_email");
    return std::shared_ptr<Credentials>(std::make_shared<ServiceAccount>(*file, std::move(key)));
  }
  if (type == "authorized_user") {
    if (file->string_or("refresh_token", "").empty()) return wrong("has no refresh_token");
    return std::shared_ptr<Credentials>(std::make_shared<SignedInUser>(*file));
  }
  return wrong("is of the type '" + type.substr(0, 64) + "'; there are service_account and authorized_user");
}

std::string google_project(std::string_view json) {
  const auto file = parse_json(json);
  if (!file.ok() || !file->is_map()) return {};
  return std::string(file->string_or("project_id", file->string_or("quota_project_id", "")));
}

std::shared_ptr<Credentials> entra_credentials(EntraApplication application) {
  return std::make_shared<EntraCredentials>(std::move(application));
}

}  // namespace ez::models
