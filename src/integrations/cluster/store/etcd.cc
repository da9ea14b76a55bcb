#include "cluster/store/etcd.h"

#include <algorithm>
#include <atomic>

#include "base/base64.h"
#include "base/json.h"
#include "cluster/store/store_http.h"

namespace ez::cluster {
namespace {

constexpr JsonLimits kEtcdAnswerLimits{128 * 1024 * 1024, 16, 1'000'000};
constexpr std::size_t kSmallEtcdCallBytes = 64 * 1024;
constexpr int kLargeCallTimeouts = 5;
constexpr std::chrono::seconds kEtcdWatchSilence{60};  // then it is made anew, perhaps at another member

enum GrpcStatus {
  kGrpcInvalidArgument = 3,
  kGrpcNotFound = 5,
  kGrpcPermissionDenied = 7,
  kGrpcFailedPrecondition = 9,
  kGrpcOutOfRange = 11,
  kGrpcUnauthenticated = 16
};

// The gateway writes numbers of 64 bits as texts, and leaves zeros out.
std::uint64_t etcd_number(const Value* object, std::string_view name) {
  return object == nullptr ? 0 : leading_number(object->string_or(name, ""));
}

// UNAUTHENTICATED: a new token helps. WRONG_STATE: the lease or the revision is no more.
Error etcd_error(const Value& answer) {
  const Value* inner = answer.find("error");
  const Value& status = inner != nullptr && inner->is_map() ? *inner : answer;  // of a stream, or of a call
  const std::string_view message = status.string_or("message", "an answer that is not etcd's").substr(0, 300);
  if (message.ends_with("database space exceeded")) {
    return Error(Code::LogDiskFull, message,
                 "Compact and defragment etcd or raise its quota, then run `etcdctl alarm disarm`.");
  }
  if (message.ends_with("revision of auth store is old") || message.ends_with("revision in header is old"))
    return Error(Code::Unauthenticated, message);
  switch (status.int_or("grpc_code", status.int_or("code", 0))) {
    case kGrpcUnauthenticated:
      return Error(Code::Unauthenticated, message);
    case kGrpcNotFound:
    case kGrpcOutOfRange:
      return Error(Code::WrongState, message);
    case kGrpcInvalidArgument:
    case kGrpcPermissionDenied:
    case kGrpcFailedPrecondition:
      return Error(Code::ClusterRefused, message);
    default:
      return Error(Code::ClusterUnreachable, message);
  }
}

bool is_no_more(const Result<Value>& answer) {
  return !answer.ok() && answer.error().code() == Code::WrongState;
}

class EtcdStore final : public Store {
 public:
  EtcdStore(Address& address, std::chrono::milliseconds timeout, bool compacts)
      : http_(address, false),
        prefix_("/ez/" + address.path + "/"),
        user_(address.user),
        password_(address.password),
        timeout_(timeout),
        compacts_(compacts) {
    for (const std::string& host : address.hosts) {
      const bool has_port = host.find(':') != std::string::npos && !host.ends_with(']');
      members_.push_back((address.scheme == "etcds" ? "https://" : "http://") + host +
                         (has_port ? "" : ":2379"));
    }
  }

  Status greet() {
    Status last;
    for (const std::string& member : members_) {
      const auto answer =
          call_member(member, "/v3/kv/range", to_json(span(KeyRange::only("cluster"))), timeout_ * 2);
      if (answer.ok()) continue;
      last = answer.error();
      if (!answer.error().retry()) return last;
    }
    return cluster_id_ != 0 ? Status() : last;
  }

  Result<std::vector<Entry>> range(const KeyRange& keys, std::size_t limit) override {
    Value request = span(keys);
    request.set("limit", std::to_string(limit));
    // Most pages are small: a member that is dead must not cost the time that a large one may take.
    auto asked = call("/v3/kv/range", request, 1);
    if (!asked.ok()) asked = call("/v3/kv/range", request, members_.size(), limit > 1);
    EZ_ASSIGN(const Value answer, std::move(asked));
    std::vector<Entry> entries;
    const Value* found = answer.find("kvs");
    if (found == nullptr || !found->is_list()) return entries;
    for (const Value& pair : found->as_list()) {
      const auto key = from_base64(pair.string_or("key", ""));
      auto value = from_base64(pair.string_or("value", ""));
      if (!key || !value || !key->starts_with(prefix_))
        return Error(Code::ClusterUnreachable, "etcd answered with a key that was not asked for");
      entries.push_back({key->substr(prefix_.size()), std::move(*value)});
    }
    return entries;
  }

  Result<bool> commit(const Transaction& transaction) override {
    Value::List compare, success;
    for (const auto& [key, value] : transaction.conditions) {
      Value one(Value::Map{{"key", encoded(key)}, {"target", value.empty() ? "CREATE" : "VALUE"}});
      value.empty() ? one.set("create_revision", "0") : one.set("value", to_base64(value));
      compare.push_back(std::move(one));
    }
    for (const KeyRange& keys : transaction.erases)
      success.emplace_back(Value::Map{{"request_delete_range", span(keys)}});
    for (const auto& [key, value] : transaction.puts) {
      Value put(Value::Map{{"key", encoded(key)}, {"value", to_base64(value)}});
      if (transaction.lease != 0) put.set("lease", std::to_string(transaction.lease));
      success.emplace_back(Value::Map{{"request_put", std::move(put)}});
    }
    const auto answer =
        call("/v3/kv/txn", Value::Map{{"compare", std::move(compare)}, {"success", std::move(success)}}, 1);
    if (is_no_more(answer)) return false;
    if (!answer.ok()) return answer.error();
    return answer->bool_or("succeeded", false);
  }

  Result<LeaseId> grant(std::chrono::seconds life) override {
    const Value request(Value::Map{{"TTL", std::to_string(life.count())}});
    EZ_ASSIGN(const Value answer, call("/v3/lease/grant", request, members_.size()));
    if (const auto lease = static_cast<LeaseId>(etcd_number(&answer, "ID")); lease > 0) return lease;
    return Error(Code::ClusterUnreachable, "etcd granted no lease");
  }

  Result<bool> renew(LeaseId lease) override {
    EZ_ASSIGN(const Value answer, call("/v3/lease/keepalive", of_lease(lease), members_.size()));
    return etcd_number(&answer, "TTL") > 0;
  }

  Status revoke(LeaseId lease) override {
    const auto answer = call("/v3/lease/revoke", of_lease(lease), 1);
    return answer.ok() || is_no_more(answer) ? Status() : answer.error();
  }

  // From now on, never from a revision: so none can have been compacted, and who is told reads the key.
  void watch(const std::string& key, const std::function<void()>& changed,
             const Cancellation& stop) override {
    const std::string body = to_json(Value::Map{{"create_request", span(KeyRange::only(key))}});
    const auto hear = [&changed](std::string_view piece) {
      changed();
      return piece.find("\"canceled\"") == std::string_view::npos;
    };
    (void)http_.send({.url = members_[current_] + "/v3/watch",
                      .headers = headers(token()),
                      .body = body,
                      .sink = hear,
                      .stop = &stop,
                      .silence = kEtcdWatchSilence});
  }

  // Up to the revision of the call before, which leaves other users of this etcd that much of the past.
  // The first call names revision 1, which removes nothing but shows whether this user may compact.
  Status compact() override {
    if (!compacts_) return {};
    const std::uint64_t revision = std::max<std::uint64_t>(compact_next_.exchange(revision_), 1);
    const auto answer =
        call("/v3/kv/compaction", Value::Map{{"revision", std::to_string(revision)}}, 1, true);
    if (answer.ok() || is_no_more(answer)) return {};
    compact_next_ = revision;
    if (!answer.error().message().ends_with("permission denied")) return answer.error();
    return Error(Code::ClusterRefused,
                 "etcd does not let the user " + user_ + " compact, so it may grow to its quota",
                 "Start etcd with --auto-compaction-retention=5m and add compact=0 to --cluster, or run "
                 "`etcdctl user grant-role " +
                     user_ + " root`.");
  }

 private:
  static Value of_lease(LeaseId lease) { return Value::Map{{"ID", std::to_string(lease)}}; }
  std::string encoded(const std::string& key) const { return to_base64(prefix_ + key); }
  Value span(const KeyRange& keys) const {
    return Value::Map{{"key", encoded(keys.from)}, {"range_end", encoded(keys.to)}};
  }

  std::string token() {
    const std::lock_guard lock(mutex_);
    return token_;
  }

  static http::HeaderList headers(const std::string& credential) {
    // A member that has lost its leader then refuses at once, instead of waiting for one.
    http::HeaderList all{{"Content-Type", "application/json"}, {"Grpc-Metadata-hasleader", "true"}};
    if (!credential.empty()) all.emplace_back("Authorization", credential);
    return all;
  }

  // A member that does not answer is left for the next one, by this call or by the one after it.
  Result<Value> call(const std::string& path, const Value& request, std::size_t tries, bool large = false) {
    const std::string body = to_json(request);
    const auto timeout = timeout_ * (large || body.size() > kSmallEtcdCallBytes ? kLargeCallTimeouts : 1);
    while (true) {
      std::size_t at = current_;
      auto answer = call_member(members_[at], path, body, timeout);
      if (answer.ok() || is_no_more(answer) || answer.error().code() == Code::LogDiskFull) return answer;
      const std::size_t next = (at + 1) % members_.size();
      current_.compare_exchange_strong(at, next);
      if (--tries == 0) return answer;
    }
  }

  Result<Value> call_member(const std::string& member, const std::string& path, const std::string& body,
                            std::chrono::milliseconds timeout) {
    std::string credential = token();
    if (user_.empty() || !credential.empty()) {
      auto answer = post(member, path, body, credential, timeout);
      if (answer.ok() || answer.error().code() != Code::Unauthenticated) return answer;
    }
    const std::string account = to_json(Value::Map{{"name", user_}, {"password", password_.value()}});
    EZ_ASSIGN(const Value given,
              post(member, "/v3/auth/authenticate", account, "", timeout_ * kLargeCallTimeouts));
    credential = given.string_or("token", "");
    {
      const std::lock_guard lock(mutex_);
      token_ = credential;
    }
    return post(member, path, body, credential, timeout);
  }

  Result<Value> post(const std::string& member, const std::string& path, const std::string& body,
                     const std::string& credential, std::chrono::milliseconds timeout) {
    const auto sent =
        http_.send({.url = member + path, .headers = headers(credential), .body = body, .timeout = timeout});
    if (!sent.ok()) return sent.error().in("etcd at " + member);
    const auto json = parse_json(sent->body, kEtcdAnswerLimits);
    if (!json.ok()) return Error(Code::ClusterUnreachable, member + " answers: " + sent->body.substr(0, 200));
    const Value& answer = json->find("result") != nullptr ? *json->find("result") : *json;
    const std::uint64_t id = etcd_number(answer.find("header"), "cluster_id");
    if (sent->status != 200 || id == 0) return etcd_error(answer).in("etcd at " + member);
    if (std::uint64_t known = 0; !cluster_id_.compare_exchange_strong(known, id) && known != id)
      return Error(Code::ClusterMismatch,
                   member + " belongs to another etcd cluster than the other addresses");
    revision_ = etcd_number(answer.find("header"), "revision");
    return answer;
  }

  StoreHttp http_;
  const std::string prefix_, user_;
  const Credential password_;
  const std::chrono::milliseconds timeout_;
  const bool compacts_;
  std::vector<std::string> members_;
  std::atomic<std::size_t> current_{0};
  std::atomic<std::uint64_t> cluster_id_{0}, revision_{0}, compact_next_{0};
  std::mutex mutex_;
  std::string token_;  // guarded by mutex_
};

}  // namespace

Result<std::unique_ptr<Store>> open_etcd(Address address, std::chrono::milliseconds timeout) {
  if (address.path.empty()) address.path = "default";
  if (!is_plain_name(address.path, "-_"))
    return Error(Code::InvalidArgument, "the name of a cluster consists of letters, digits, - and _");
  if (address.scheme != "etcds" &&
      (address.options.contains("ca_file") || address.options.contains("cert_file")))
    return Error(Code::InvalidArgument, "certificates need TLS: write etcds://");
  EZ_ASSIGN(const std::int64_t compacts, address.take_number("compact", 1, 0, 1));
  auto store = std::make_unique<EtcdStore>(address, timeout, compacts == 1);
  EZ_TRY(address.done());
  EZ_TRY(store->greet());
  return std::unique_ptr<Store>(std::move(store));
}

}  // namespace ez::cluster
