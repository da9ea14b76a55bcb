// Connection: the REST calls to one forge, with its token, pages, ETags and rate limits.
//
// Nothing is repeated here. While the forge has asked for a pause, or its breaker is open, calls fail without
// being sent. Thread-safe; calls block. Errors: FORGE_UNREACHABLE (passes), FORGE_NOT_FOUND, FORGE_REFUSED.
#pragma once

#include <map>
#include <mutex>

#include "base/call_guard.h"
#include "forge/settings.h"
#include "http/web.h"

namespace ez::forge {

struct PictureFile {
  std::string name;  // letters, digits, dots and dashes
  std::string media_type;
  std::string bytes;
};

class Connection {
 public:
  // `outbound` judges where the forge redirects to. `stop` outlives it.
  Connection(ForgeSettings settings, http::AddressGuard outbound, const Cancellation& stop);

  [[nodiscard]] const ForgeSettings& settings() const { return settings_; }
  // An app has a token for each repository.
  [[nodiscard]] Result<std::string> token(const std::string& repository);
  // The login under which ez writes.
  [[nodiscard]] Result<std::string> account();

  [[nodiscard]] Result<Value> call(const std::string& repository, const std::string& method,
                                   const std::string& path, const Value& body = {});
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
  // POSTs a form with one file.
  [[nodiscard]] Result<Value> upload(const std::string& repository, const std::string& path,
                                     const std::string& field, const PictureFile& file);

 private:
  struct Page {
    Value body;
    bool more = false;
    std::string etag;
  };
  struct AppToken {
    std::string text;
    std::int64_t until_ms = 0;
  };

  [[nodiscard]] http::WebRequest request(const std::string& bearer, const std::string& method,
                                         const std::string& path) const;
  [[nodiscard]] Result<http::WebAnswer> send(const http::WebRequest& request);
  // Follows one redirect, before which `restart` is called.
  [[nodiscard]] Status stream(http::WebRequest asked, const std::string& what,
                              const std::function<void()>& restart);
  [[nodiscard]] Result<Page> exchange(const std::string& bearer, const std::string& method,
                                      const std::string& path, const Value& body);
  [[nodiscard]] Result<std::string> app_assertion() const;
  [[nodiscard]] Error paused() const;

  const ForgeSettings settings_;
  const Cancellation& stop_;
  CallGuard guard_;
  http::Web web_{"ez", 16};
  std::atomic<std::int64_t> paused_until_ms_{0};
  std::mutex mutex_;
  std::string account_;
  std::map<std::string, AppToken> app_tokens_;
  std::map<std::string, Page> pages_;  // by path
  std::size_t page_bytes_ = 0;
};

// Members of an answer by a path like "user.login"; null or empty when there is none of that kind.
[[nodiscard]] const Value& member_at(const Value& value, std::string_view path);
[[nodiscard]] std::string text_at(const Value& value, std::string_view path);
[[nodiscard]] const Value::List& list_at(const Value& value, std::string_view path);
[[nodiscard]] std::int64_t time_at(const Value& value, std::string_view path);

}  // namespace ez::forge
