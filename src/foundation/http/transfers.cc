#include "http/transfers.h"

#include <curl/curl.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/ascii.h"
#include "base/clock.h"
#include "http/curl_handle.h"

namespace ez::http {
namespace {

constexpr std::size_t kMaxAnswerHeadBytes = 64 * 1024;
constexpr long kTransferBufferBytes = 64 * 1024;

CURLcode configure_openssl(CURL*, void* native, void* context) {
  const bool done = static_cast<const TlsContext*>(context)->apply_to(static_cast<ssl_ctx_st*>(native));
  return done ? CURLE_OK : CURLE_SSL_CERTPROBLEM;
}

Status use_tls(CURL* easy, const TlsContext& context) {
  static const char* const kLibrary = curl_version_info(CURLVERSION_NOW)->ssl_version;
  if (kLibrary == nullptr || std::string_view(kLibrary).find("OpenSSL/") == std::string_view::npos ||
      curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, &configure_openssl) != CURLE_OK)
    return Error(Code::TlsFailed, "this libcurl does not use OpenSSL", "Build ez with one that does.");
  curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, &context);
  curl_easy_setopt(easy, CURLOPT_CAINFO, nullptr);
  curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
  curl_easy_setopt(easy, CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
  curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
  return {};
}

// One request and its answer.
class Transfer {
 public:
  Transfer(CurlHandle& handle, Transfers::Call& call) : handle_(handle), call_(call), request_(call.request) {
    allow(request_.timeout);
    for (const Cancellation* each : {call.cancellation, request_.cancellation}) {
      if (each != nullptr) limits_.cancellations.push_back(each);
    }
  }
  ~Transfer() {
    handle_.finish();
    curl_slist_free_all(headers_);
  }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  Result<ClientAnswer> run() {
    EZ_TRY(set_body());
    set_head();
    set(CURLOPT_PREREQFUNCTION, &Transfer::before_request);
    set(CURLOPT_HEADERFUNCTION, &Transfer::on_header);
    set(CURLOPT_WRITEFUNCTION, &Transfer::on_body);
    for (const CURLoption data : {CURLOPT_PREREQDATA, CURLOPT_HEADERDATA, CURLOPT_WRITEDATA}) set(data, this);
    const Status done = handle_.perform(limits_);
    // A proxy that wants a password may reset the connection before its page is read.
    if (enough_ || (done.ok() && head_done_) || answer_.status == 407) return std::move(answer_);
    Error error = problem_.value_or(done.ok() ? closed() : done.error());
    if (error.code() != Code::ServerUnreachable && error.code() != Code::TlsFailed) return error;
    if (!sent_) return error.in(handle_.no_connection(call_.url));
    return may_repeat(request_.method) ? error : Error(Code::OutcomeUnknown, error.message());
  }

 private:
  static Error closed() { return Error(Code::ServerUnreachable, "the server closed the connection"); }

  template <typename T>
  void set(CURLoption option, T value) {
    curl_easy_setopt(handle_.easy(), option, value);
  }
  void allow(std::optional<std::chrono::milliseconds> time) {
    if (time) limits_.deadline_us = system_clock().monotonic_us() + time->count() * 1000;
  }

  // libcurl leaves a header without a value out, also one of its own.
  void add_header(std::string_view name, std::string_view value) {
    std::string line;
    append_header(line, name, value);
    line.resize(line.size() - 2);
    headers_ = curl_slist_append(headers_, line.c_str());
  }

  void set_head() {
    set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    set(CURLOPT_PATH_AS_IS, 1L);
    set(CURLOPT_BUFFERSIZE, kTransferBufferBytes);
    set(CURLOPT_CUSTOMREQUEST, std::string(method_name(request_.method)).c_str());
    add_header("Expect", "");
    add_header("Content-Type", file_.valid() || !request_.body.empty() ? request_.content_type : "");
    for (const auto& [name, value] : call_.headers) add_header(name, value);
    for (const auto& [name, value] : request_.headers) add_header(name, value);
    set(CURLOPT_HTTPHEADER, headers_);
  }

  Status set_body() {
    if (request_.body_file) {
      file_name_ = request_.body_file->string();
      file_ = UniqueFd(::open(file_name_.c_str(), O_RDONLY | O_CLOEXEC));
      struct stat facts {};
      if (!file_.valid() || ::fstat(file_.get(), &facts) != 0)
        return system_error(Code::IoFailed, Code::IoFailed, "open " + file_name_, errno);
      file_size_ = facts.st_size;
      set(CURLOPT_UPLOAD, 1L);
      set(CURLOPT_INFILESIZE_LARGE, file_size_);
      set(CURLOPT_READFUNCTION, &Transfer::read_file);
      set(CURLOPT_SEEKFUNCTION, &Transfer::seek_file);
      for (const CURLoption data : {CURLOPT_READDATA, CURLOPT_SEEKDATA}) set(data, this);
    } else if (request_.method == Method::kHead) {
      set(CURLOPT_NOBODY, 1L);
    } else if (request_.method != Method::kGet || !request_.body.empty()) {
      set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
      set(CURLOPT_POSTFIELDS, request_.body.data());
    }
    return {};
  }

  static std::size_t read_file(char* buffer, std::size_t, std::size_t size, void* pointer) {
    Transfer& self = *static_cast<Transfer*>(pointer);
    const std::size_t wanted = std::min(size, static_cast<std::size_t>(self.file_size_ - self.file_offset_));
    if (wanted == 0) return 0;
    const ssize_t n = ::pread(self.file_.get(), buffer, wanted, self.file_offset_);
    if (n > 0) {
      self.file_offset_ += n;
      return static_cast<std::size_t>(n);
    }
    self.problem_ = n < 0 ? system_error(Code::IoFailed, Code::IoFailed, "read " + self.file_name_, errno)
                          : Error(Code::IoFailed, self.file_name_ + " became shorter while it was sent");
    return CURL_READFUNC_ABORT;
  }

  static int seek_file(void* pointer, curl_off_t offset, int) {
    static_cast<Transfer*>(pointer)->file_offset_ = offset;
    return CURL_SEEKFUNC_OK;
  }

  // libcurl sends any request again when a kept connection ends without an answer. A POST may have been done.
  static int before_request(void* pointer, char*, char*, int, int) {
    Transfer& self = *static_cast<Transfer*>(pointer);
    if (!std::exchange(self.sent_, true) || may_repeat(self.request_.method)) return CURL_PREREQFUNC_OK;
    self.problem_ = closed();
    return CURL_PREREQFUNC_ABORT;
  }

  static std::size_t on_header(char* bytes, std::size_t, std::size_t size, void* pointer) {
    return static_cast<Transfer*>(pointer)->take_header({bytes, size}) ? size : CURL_WRITEFUNC_ERROR;
  }
  bool take_header(std::string_view line) {
    call_.answered = true;
    head_bytes_ += line.size();
    if (head_bytes_ > kMaxAnswerHeadBytes) {
      problem_ = Error(Code::ServerUnreachable, "the headers of the answer are too long");
      return false;
    }
    if (head_done_) return true;  // a trailer
    if (line.starts_with("HTTP/")) {
      answer_.headers.clear();  // those of an answer 1xx
    } else if (const std::size_t colon = line.find(':'); colon != std::string_view::npos) {
      answer_.headers.add(line.substr(0, colon), strip(line.substr(colon + 1)));
    } else if (strip(line).empty()) {
      long status = 0;
      curl_easy_getinfo(handle_.easy(), CURLINFO_RESPONSE_CODE, &status);
      answer_.status = static_cast<int>(status);
      head_done_ = status >= 200;
      if (head_done_) allow(request_.idle_timeout);
    }
    return true;
  }

  static std::size_t on_body(char* bytes, std::size_t, std::size_t size, void* pointer) {
    return static_cast<Transfer*>(pointer)->take_body({bytes, size}) ? size : CURL_WRITEFUNC_ERROR;
  }
  bool take_body(std::string_view piece) {
    if (request_.sink && answer_.status < (request_.any_status ? 400 : 300)) {
      enough_ = !request_.sink(piece);
    } else if (answer_.body.append(piece).size() > request_.max_answer_bytes) {
      problem_ = Error(Code::PayloadTooLarge,
                       "the answer is longer than " + std::to_string(request_.max_answer_bytes) + " bytes");
    }
    allow(request_.idle_timeout);
    return !enough_ && !problem_;
  }

  CurlHandle& handle_;
  Transfers::Call& call_;
  const ClientRequest& request_;
  WaitLimits limits_;
  curl_slist* headers_ = nullptr;
  UniqueFd file_;
  std::string file_name_;
  curl_off_t file_size_ = 0, file_offset_ = 0;
  ClientAnswer answer_;
  std::size_t head_bytes_ = 0;
  bool sent_ = false;  // some byte of the request may have reached the server
  bool head_done_ = false;
  bool enough_ = false;           // says the sink
  std::optional<Error> problem_;  // why a callback ended it
};

}  // namespace

Transfers::Transfers(ClientOptions options) : options_(std::move(options)) {}
Transfers::~Transfers() = default;

const TlsContext& Transfers::tls() {
  std::call_once(has_tls_, [this] {
    if (!options_.tls) options_.tls = TlsContext::for_client({});
  });
  return *options_.tls;
}

std::unique_ptr<CurlHandle> Transfers::take(const TlsContext* context, std::uint64_t& generation) {
  const std::uint64_t newest = context != nullptr ? context->refresh() : 0;
  const std::lock_guard lock(mutex_);
  if (newest > generation_) {
    idle_.clear();
    generation_ = newest;
  }
  generation = generation_;
  if (idle_.empty()) return std::make_unique<CurlHandle>();
  std::unique_ptr<CurlHandle> handle = std::move(idle_.back());
  idle_.pop_back();
  return handle;
}

Result<ClientAnswer> Transfers::send(Call& call) {
  const TlsContext* const context = call.url.starts_with("https://") ? &tls() : nullptr;
  std::uint64_t generation = 0;
  std::unique_ptr<CurlHandle> handle = take(context, generation);
  EZ_TRY(handle->aim(call.url, proxy_for(call.url, options_.proxy), options_));
  if (context != nullptr) EZ_TRY(use_tls(handle->easy(), *context));
  curl_easy_setopt(handle->easy(), CURLOPT_MAXAGE_CONN, static_cast<long>(options_.keep_idle.count() / 1000));
  Result<ClientAnswer> answer = Transfer(*handle, call).run();
  const std::lock_guard lock(mutex_);
  if (answer.ok() && generation == generation_ && idle_.size() < options_.max_connections)
    idle_.push_back(std::move(handle));
  return answer;
}

}  // namespace ez::http
