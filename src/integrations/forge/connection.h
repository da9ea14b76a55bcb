// Connection: the calls to a forge or tracker, with its token, pages, ETags, redirects and rate limits.
//
// Nothing is repeated here. While the forge has asked for a pause, or its breaker is open, calls fail without
// being sent. Thread-safe; calls block. Errors: FORGE_UNREACHABLE (passes), FORGE_NOT_FOUND, FORGE_REFUSED.
#pragma once

#include <memory>
#include <mutex>

#include "base/call_guard.h"
#include "forge/cache.h"
#include "forge/settings.h"
#include "http/web.h"

namespace ez::forge {

struct PictureFile {
  std::string name;  // letters, digits, dots and dashes
  std::string media_type;
  std::string bytes;
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  // `outbound` judges where the forge redirects to. `stop` outlives it.
  Connection(ForgeSettings settings, http::AddressGuard outbound, const Cancellation& stop);

  [[nodiscard]] const ForgeSettings& settings() const { return settings_; }
  [[nodiscard]] Cache& cache() { return cache_; }
  // An app has a token for each repository.
  [[nodiscard]] Result<std::string> token(const std::string& repository);
  // The login under which ez writes.
  [[nodiscard]] Result<std::string> account();

  [[nodiscard]] Result<Value> call(const std::string& repository, const std::string& method,
                                   const std::string& path, const Value& body = {});
  // As call(), but every status is an answer, and it comes with its headers.
  [[nodiscard]] Result<http::WebAnswer> probe(const std::string& repository, const std::string& method,
                                              const std::string& path, const Value& body = {});
  // The `data` of a GraphQL query at GitHub or Linear.
  [[nodiscard]] Result<Value> query(const std::string& repository, const std::string& text,
                                    Value::Map variables = {});
  // All pages; `member` names the list where it stands in an object.
  [[nodiscard]] Result<Value::List> list(const std::string& repository, const std::string& path,
                                         std::string_view member = {});
  // The last 256 KiB of a text.
  [[nodiscard]] Result<std::string> tail(const std::string& repository, const std::string& path);
  // A file that the forge serves at that address, which has to be one of its own. It gets the token; a
  // storage to which it redirects does not. Beyond `max_bytes` the rest is not read, so that more tell a
  // larger file.
  [[nodiscard]] Result<std::string> download(const std::string& repository, const std::string& url,
                                             std::size_t max_bytes);
  // The same for a signed link into the forge's storage, which gets no token.
  [[nodiscard]] Result<std::string> download_signed(const std::string& url, std::size_t max_bytes);
  // POSTs a form with one file.
  [[nodiscard]] Result<Value> upload(const std::string& repository, const std::string& path,
                                     const std::string& field, const PictureFile& file);

 private:
  struct Page {
    Value body;
    bool more = false;
  };

  [[nodiscard]] http::WebRequest request(const std::string& bearer, const std::string& method,
                                         const std::string& path) const;
  [[nodiscard]] Result<http::WebAnswer> send(const http::WebRequest& request);
  // Follows redirects within the API, and calls `restart` before each.
  [[nodiscard]] Result<http::WebAnswer> follow(http::WebRequest asked,
                                               const std::function<void()>& restart = {});
  // The path at which to repeat the call; empty when the answer is final.
  [[nodiscard]] Result<std::string> new_path(const http::WebRequest& asked, const http::WebAnswer& answer);
  [[nodiscard]] Result<Value> json_of(const http::WebRequest& asked, const std::string& path,
                                      const http::WebAnswer& answer);
  [[nodiscard]] Error refusal(const http::WebRequest& asked, const std::string& what,
                              const http::WebAnswer& answer);
  [[nodiscard]] Status stream_from_storage(http::WebRequest asked, const std::string& what);
  // Also follows one redirect to a storage.
  [[nodiscard]] Status stream(http::WebRequest asked, const std::string& what,
                              const std::function<void()>& restart);
  [[nodiscard]] Result<Page> exchange(const std::string& bearer, const std::string& method,
                                      const std::string& path, const Value& body);
  [[nodiscard]] Result<std::string> app_assertion() const;
  [[nodiscard]] Result<std::string> read_account();
  [[nodiscard]] Error paused() const;

  const ForgeSettings settings_;
  const Cancellation& stop_;
  CallGuard guard_;
  http::Web web_{"ez", 16};
  std::atomic<std::int64_t> paused_until_ms_{0};
  std::mutex mutex_;
  std::string account_;
  Cache cache_;
};

// Members of an answer by a path like "user.login"; null or empty when there is none of that kind.
[[nodiscard]] const Value& member_at(const Value& value, std::string_view path);
[[nodiscard]] std::string text_at(const Value& value, std::string_view path);
[[nodiscard]] const Value::List& list_at(const Value& value, std::string_view path);
[[nodiscard]] std::int64_t time_at(const Value& value, std::string_view path);
// 0 when the text does not start with a positive number.
[[nodiscard]] std::int64_t leading_number(std::string_view text);

}  // namespace ez::forge
