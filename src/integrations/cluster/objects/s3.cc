#include "cluster/objects/s3.h"

#include <openssl/evp.h>

#include <atomic>
#include <thread>

#include "base/base64.h"
#include "base/call_guard.h"
#include "base/random.h"
#include "base/rfc3339.h"
#include "base/sha256.h"
#include "cluster/objects/checked_objects.h"
#include "cluster/objects/s3_account.h"
#include "cluster/store/store.h"
#include "cluster/store/store_http.h"
#include "http/url.h"
#include "models/cloud/aws_account.h"

namespace ez::cluster {
namespace {

constexpr std::size_t kS3PartBytes = 8 * 1024 * 1024;
constexpr int kS3Tries = 3;
constexpr std::chrono::milliseconds kS3FirstPause{100}, kS3LongestPause{10'000};
constexpr char kS3HashHeader[] = "x-amz-meta-sha256";
constexpr char kGoogleHashHeader[] = "x-goog-meta-sha256";

// The texts of all elements of that name. S3's answers are flat, and our names need no escapes.
std::vector<std::string_view> xml_elements(std::string_view xml, const std::string& name) {
  const std::string open = "<" + name + ">", close = "</" + name + ">";
  std::vector<std::string_view> found;
  for (std::size_t at = xml.find(open); at != xml.npos; at = xml.find(open)) {
    xml.remove_prefix(at + open.size());
    found.push_back(xml.substr(0, xml.find(close)));
  }
  return found;
}

std::string xml_text(std::string_view xml, const std::string& name) {
  const auto found = xml_elements(xml, name);
  return found.empty() ? "" : std::string(found.front());
}

// The end of an upload in parts may fail after its status 200 was sent.
Status s3_outcome(const StoreHttp::Answer& answer) {
  const std::string code = xml_text(answer.body, "Code");
  if (answer.status / 100 == 2 && code.empty()) return {};
  const bool passing = answer.status == 200 || answer.status >= 500 || answer.status == 429 ||
                       answer.status == 409 || code == "RequestTimeout" || code == "NoSuchUpload" ||
                       code == "ExpiredToken";
  const std::string said =
      std::to_string(answer.status) + " " + code + " " + xml_text(answer.body, "Message");
  if (code == "NoSuchKey") return Error(Code::BlobNotFound, "there is no such object");
  return Error(passing ? Code::ClusterUnreachable : Code::ClusterRefused, said.substr(0, 300));
}

// Object Lock refuses an upload without a checksum, and this is the one that all S3 stores know. It protects
// no secret, so it is asked for outside of FIPS mode.
void add_content_md5(StoreHttp::Call& call) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  std::size_t size = 0;
  if (EVP_Q_digest(nullptr, "MD5", "-fips", call.body.data(), call.body.size(), digest, &size) == 1)
    call.headers.emplace_back("Content-MD5", to_base64(std::string(digest, digest + size)));
}

class S3Objects final : public CheckedObjects {
 public:
  S3Objects(Address& address, std::string bucket_url, S3Account account, S3Options options)
      : http_(address, bucket_url.starts_with("https://")),
        shown_(address.shown()),
        bucket_url_(std::move(bucket_url)),
        prefix_(address.path.empty() ? "" : address.path + "/"),
        scope_{std::move(account.region), "s3"},
        google_(account.google),
        options_(std::move(options)),
        credentials_(std::move(account.source)),
        guard_({.kind = "s3",
                .name = shown_,
                .max_calls = 64,
                .breaker = {5, 500, 2'000},
                .unreachable = Code::ClusterUnreachable}) {}

  Result<std::vector<storage::ObjectInfo>> list(const std::string& prefix,
                                                const std::string& after) override {
    const std::string all = bucket_url_ + "/?list-type=2&prefix=" + http::percent_encode(prefix_ + prefix);
    std::string from = after.empty() ? "" : "&start-after=" + http::percent_encode(prefix_ + after);
    std::vector<storage::ObjectInfo> objects;
    while (true) {
      EZ_ASSIGN(const auto answer, send(prefix, {.method = "GET", .url = all + from}));
      for (const std::string_view one : xml_elements(answer.body, "Contents")) {
        const std::string name = xml_text(one, "Key");
        const auto put_ms = parse_rfc3339(xml_text(one, "LastModified"));
        if (!name.starts_with(prefix_ + prefix) || !put_ms)
          return Error(Code::ClusterRefused, shown_ + " answers with a list that is not S3's");
        objects.push_back({name.substr(prefix_.size()), leading_number(xml_text(one, "Size")), *put_ms});
      }
      // A page may be empty although more follows.
      const std::string token = xml_text(answer.body, "NextContinuationToken");
      const std::string next = "&continuation-token=" + http::percent_encode(token);
      if (!objects.empty() || token.empty() || next == from) return objects;
      from = next;
    }
  }

  Status remove(const std::string& name) override {
    const auto answer = send(name, {.method = "DELETE", .url = url_of(name)});
    return answer.ok() || answer.error().code() == Code::BlobNotFound ? Status() : answer.error();
  }

 private:
  using Moment = std::chrono::steady_clock::time_point;

  bool needs_stored_hash() const override { return options_.needs_stored_hash; }
  const char* hash_header() const { return google_ ? kGoogleHashHeader : kS3HashHeader; }
  std::string url_of(const std::string& name) const { return bucket_url_ + "/" + prefix_ + name; }

  Status upload(const std::string& name, const Source& source) override {
    const http::HeaderList hash{{hash_header(), source.sha256}};
    if (source.bytes <= kS3PartBytes) {
      EZ_ASSIGN(const std::string bytes, source.read(0, source.bytes));
      EZ_TRY(send(name, {.method = "PUT", .url = url_of(name), .headers = hash, .body = bytes}));
      return {};
    }
    EZ_ASSIGN(const auto begun, send(name, {.url = url_of(name) + "?uploads=", .headers = hash}));
    const std::string url =
        url_of(name) + "?uploadId=" + http::percent_encode(xml_text(begun.body, "UploadId"));
    Status sent = upload_parts(name, url, source);
    if (!sent.ok()) (void)send(name, {.method = "DELETE", .url = url});
    return sent;
  }

  Status upload_parts(const std::string& name, const std::string& url, const Source& source) {
    std::string parts = "<CompleteMultipartUpload>";
    for (std::uint64_t offset = 0; offset < source.bytes; offset += kS3PartBytes) {
      const std::string number = std::to_string(offset / kS3PartBytes + 1);
      EZ_ASSIGN(const std::string bytes, source.read(offset, kS3PartBytes));
      EZ_ASSIGN(const auto answer,
                send(name, {.method = "PUT", .url = url + "&partNumber=" + number, .body = bytes}));
      parts += "<Part><PartNumber>" + number + "</PartNumber><ETag>";
      parts.append(http::find_header(answer.headers, "etag").value_or("")).append("</ETag></Part>");
    }
    parts += "</CompleteMultipartUpload>";
    EZ_ASSIGN(const auto done, send(name, {.url = url, .body = parts, .silence = std::chrono::minutes(5)}));
    if (done.body.find("</CompleteMultipartUploadResult>") != std::string::npos) return {};
    return Error(Code::ClusterUnreachable, shown_ + " did not confirm the upload of " + name);
  }

  Result<std::string> download(const std::string& name, const Sink& sink) override {
    Status taken;
    bool begun = false;
    const auto take = [&](std::string_view piece) {
      begun = true;
      taken = sink(piece);
      return taken.ok();
    };
    const auto answer = send(name, {.method = "GET", .url = url_of(name), .sink = take}, begun);
    EZ_TRY(taken);
    if (!answer.ok()) return answer.error();
    return std::string(http::find_header(answer->headers, hash_header()).value_or(""));
  }

  Result<StoreHttp::Answer> send_signed(StoreHttp::Call call) {
    const auto key = credentials_.wait();
    if (!key.ok()) {
      const Error& error = key.error();
      return Error(error.retry() ? Code::ClusterUnreachable : Code::ClusterRefused, error.message(),
                   error.hint());
    }
    const http::HeaderList proof =
        key->proof(scope_, call.method, call.url, call.headers, call.body, system_clock().now_ms());
    call.headers.insert(call.headers.end(), proof.begin(), proof.end());
    EZ_ASSIGN(StoreHttp::Answer answer, http_.send(call));
    has_answered_ = true;
    if (answer.status == 400 || answer.status == 401 || answer.status == 403) credentials_.refused();
    return answer;
  }

  Result<StoreHttp::Answer> send_once(CallGuard::Call guarded, const StoreHttp::Call& call) {
    auto answer = send_signed(call);
    const Status outcome = answer.ok() ? s3_outcome(*answer) : answer.error();
    const bool passing = !outcome.ok() && outcome.error().retry();
    passing ? guarded.failed(outcome.error().message()) : guarded.succeeded();
    EZ_TRY(outcome);
    return answer;
  }

  bool has_patience(Moment started) {
    const Moment now = std::chrono::steady_clock::now();
    if (options_.patience.count() == 0 || !has_answered_ || now < impatient_until_.load()) return false;
    if (now < started + options_.patience) return true;
    impatient_until_ = now + kS3LongestPause;  // the caller's clean-up does not wait as long again
    return false;
  }

  // Exponential, with jitter. False when the owner stops.
  bool back_off(int tries) const {
    const auto most = static_cast<std::uint64_t>(
        std::min<std::int64_t>(1 << std::min(tries, 10), kS3LongestPause / kS3FirstPause));
    for (std::uint64_t steps = most - system_random().below(most / 2 + 1); steps > 0; --steps) {
      if (options_.stopping && options_.stopping()) return false;
      std::this_thread::sleep_for(kS3FirstPause);
    }
    return true;
  }

  // Tries again until `begun` says that a sink has taken bytes.
  Result<StoreHttp::Answer> send(const std::string& name, StoreHttp::Call call, const bool& begun = false) {
    call.headers.emplace_back("Content-Type", "application/octet-stream");
    if (!google_) call.headers.emplace_back("x-amz-content-sha256", sha256_hex(call.body));
    if (call.method == "PUT") add_content_md5(call);
    const Moment started = std::chrono::steady_clock::now();
    for (int tries = 1;; ++tries) {
      auto guarded = guard_.begin();
      if (!guarded.ok() && !has_patience(started)) return guarded.error();
      if (guarded.ok()) {
        auto answer = send_once(std::move(*guarded), call);
        if (answer.ok()) return answer;
        if (!answer.error().retry() || begun || (tries >= kS3Tries && !has_patience(started)))
          return answer.error().in(call.method + " " + shown_ + "/" + name);
      }
      if (!back_off(tries)) return Error(Code::CallCancelled, "it was interrupted");
    }
  }

  StoreHttp http_;
  const std::string shown_, bucket_url_, prefix_;
  const models::AwsScope scope_;
  const bool google_;
  const S3Options options_;
  models::Credentials credentials_;
  CallGuard guard_;
  std::atomic<bool> has_answered_{false};
  std::atomic<Moment> impatient_until_{Moment()};
};

Result<std::string> s3_bucket_url(const std::string& bucket, const std::string& endpoint,
                                  const std::string& region) {
  if (endpoint.empty()) {
    const std::string host = "s3." + region + "." + models::aws_domain(region);
    // Amazon's certificates do not cover a name with dots.
    return "https://" + (bucket.find('.') == std::string::npos ? bucket + "." + host : host + "/" + bucket);
  }
  const auto server = http::parse_server_address(endpoint);
  if (!server.ok()) return server.error().in("endpoint");
  std::string host = server->authority();
  if (host.ends_with(server->secure ? ":443" : ":80"))
    host.erase(host.rfind(':'));  // as it is sent and signed
  return (server->secure ? "https://" : "http://") + host + "/" + bucket;
}

}  // namespace

Result<std::unique_ptr<storage::ObjectStore>> open_s3(Address address, S3Options options) {
  if (address.scheme != "s3" || address.hosts.size() != 1 || !is_plain_name(address.hosts[0], "-_.") ||
      (!address.path.empty() && !is_plain_name(address.path, "-_/")))
    return Error(Code::InvalidArgument, "the address is not of the form s3://BUCKET[/PREFIX][?endpoint=URL]");
  EZ_ASSIGN(S3Account account, take_s3_account(address));
  EZ_ASSIGN(std::string url, s3_bucket_url(address.hosts[0], account.endpoint, account.region));
  auto objects = std::make_unique<S3Objects>(address, std::move(url), std::move(account), std::move(options));
  EZ_TRY(address.done());
  return std::unique_ptr<storage::ObjectStore>(std::move(objects));
}

}  // namespace ez::cluster
