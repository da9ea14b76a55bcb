#include "environments/read_only_host.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "environments/web_reader.h"

namespace ez::environments {
namespace {

constexpr std::uint64_t kMaxPublicAnswer = 4ULL << 30;
constexpr std::size_t kMaxQuestionBytes = 8 << 20;
constexpr std::size_t kMaxPublicPath = 4'096;  // signed addresses of downloads are long
constexpr std::size_t kMaxPassedHeader = 256;

constexpr std::string_view kPassedHeaders[] = {"accept",        "accept-encoding", "content-encoding",
                                               "content-type",  "git-protocol",    "if-modified-since",
                                               "if-none-match", "if-range",        "range"};
// Of an answer: those of one connection, and those that would have a client send more.
constexpr std::string_view kDroppedHeaders[] = {"alt-svc",    "connection",        "keep-alive",
                                                "set-cookie", "transfer-encoding", "upgrade"};

std::string name_of_header(std::string_view line) { return lower(line.substr(0, line.find(':'))); }

// The two that ask for something, and store nothing: git's fetch, and npm's audit.
bool is_question(const ProxyRequest& request) {
  static const RE2 kFetch(R"(/[\w.-]+/[\w.-]+/git-upload-pack)");
  static const RE2 kAudit(R"(/-/npm/v1/security/(?:advisories/bulk|audits|audits/quick))");
  const bool is_npm = request.host == "registry.npmjs.org" || request.host == "registry.yarnpkg.com";
  return request.method == "POST" && request.body_bytes <= kMaxQuestionBytes &&
         ((request.host == "github.com" && RE2::FullMatch(request.path, kFetch)) ||
          (is_npm && RE2::FullMatch(request.path, kAudit)));
}

class ReadOnlySession {
 public:
  explicit ReadOnlySession(const InterceptedClient::Connection& connection)
      : connection_(connection),
        client_(connection),
        reader_(connection.site, [this] { return client_.is_stopped(); }) {}

  void run() {
    while (const std::optional<ProxyRequest> request = client_.next_request()) {
      if (!answer(*request)) break;
    }
  }

 private:
  // False: the connection ends.
  bool answer(const ProxyRequest& request) {
    if (const std::string why = why_not_reading(request); !why.empty()) return client_.fail(405, why);
    std::optional<std::string> body = client_.read_body(request.body_bytes);
    if (!body) return false;
    is_head_ = request.method == "HEAD";
    has_answered_ = false;
    const auto sink = [this](std::string_view bytes) {
      return send_part(bytes) ? Status() : Status(Error(Code::TaskCancelled, "the client has gone"));
    };
    const std::string url =
        (client_.is_secure() ? "https://" : "http://") + request.authority() + request.path;
    const Result<WebAnswer> got = reader_.pass_on(
        {request.method, url, headers_for_reading(request), std::move(*body)}, kMaxPublicAnswer, sink);
    if (!got.ok()) {
      const bool is_refused = got.error().code() == Code::PermissionDenied;
      const std::string why =
          got.error().message() + (is_refused ? ". " + std::string(got.error().hint()) : "");
      return !has_answered_ && client_.fail(is_refused ? 403 : 502, why);
    }
    connection_.report("", false);
    return client_.send(head_once(*got) + (is_chunked_ ? InterceptedClient::chunk("") : ""));
  }

  bool send_part(std::string_view bytes) {
    if (bytes.empty()) return true;
    std::string out = head_once(reader_.current());
    return client_.send(out.append(is_chunked_ ? InterceptedClient::chunk(bytes) : bytes));
  }

  std::string head_once(const WebAnswer& answer) {
    if (std::exchange(has_answered_, true)) return "";
    std::string head = status_head(answer.status, answer.status == 200 ? "OK" : "From the registry") +
                       client_.connection_line();
    is_chunked_ = !is_head_ && answer.status != 204 && answer.status != 304;
    for (const std::string& line : answer.headers) {
      const std::string name = name_of_header(line);
      if (name == "content-length") is_chunked_ = false;
      if (!std::ranges::contains(kDroppedHeaders, name)) head.append(line) += "\r\n";
    }
    return head + (is_chunked_ ? "Transfer-Encoding: chunked\r\n\r\n" : "\r\n");
  }

  const InterceptedClient::Connection& connection_;
  InterceptedClient client_;
  WebReader reader_;
  // Of the request that is being answered:
  bool is_head_ = false;
  bool has_answered_ = false;
  bool is_chunked_ = false;
};

}  // namespace

std::string why_not_reading(const ProxyRequest& request) {
  const bool reads = (request.method == "GET" || request.method == "HEAD") && request.body_bytes == 0;
  if ((reads || is_question(request)) && request.path.size() <= kMaxPublicPath) return "";
  return "a sandbox may only read from " + request.host + ", unless its network names that very host";
}

std::vector<std::string> headers_for_reading(const ProxyRequest& request) {
  std::vector<std::string> headers;
  for (const std::string& line : split_ended(request.headers, '\n')) {
    const std::string name = name_of_header(line);
    if (line.size() <= kMaxPassedHeader && std::ranges::contains(kPassedHeaders, name) &&
        !std::ranges::contains(headers, name, name_of_header))
      headers.emplace_back(strip(line));
  }
  return headers;
}

void serve_read_only_host(const InterceptedClient::Connection& connection) {
  ReadOnlySession(connection).run();
}

}  // namespace ez::environments
