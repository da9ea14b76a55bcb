#include "cluster/member/backing.h"

#include <cstdlib>

#include "base/json.h"
#include "base/sha256.h"
#include "cluster/member/change_tap.h"
#include "cluster/member/guarded_store.h"
#include "cluster/objects/s3.h"
#include "cluster/objects/store_objects.h"
#include "cluster/store/etcd.h"
#include "cluster/store/postgres.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"
#include "telemetry/log.h"

namespace ez::cluster {
namespace {

constexpr char kCharterKey[] = "cluster";  // also the object that marks the bucket
constexpr char kBucketMarkedKey[] = "marked";
constexpr std::int64_t kClusterFormat = 1;
constexpr std::size_t kShortestClusterKey = 32;

std::string random_hex(std::size_t digits) {
  return sha256_hex(security::random_bytes(32)).substr(0, digits);
}

Result<Address> parse_and_redact(const std::string& url) {
  EZ_ASSIGN(Address address, Address::parse(url));
  telemetry::process_logger().redactor().add_secret(address.password.value());
  return address;
}

Status connect_store(const BackingOptions& options, Backing& backing) {
  EZ_ASSIGN(Address address, parse_and_redact(options.store_url));
  EZ_ASSIGN(const std::int64_t lease_s, address.take_number("lease_s", 2, 1, 300));
  EZ_ASSIGN(const std::int64_t snapshot_kb, address.take_number("snapshot_kb", 4096, 16, 256 * 1024));
  EZ_ASSIGN(backing.semantics, address.take_number("semantics", options.semantics, 4, options.semantics));
  const std::string on_loss = address.take("on_loss", "continue");
  if (on_loss != "continue" && on_loss != "stop")
    return Error(Code::InvalidArgument, "the option on_loss takes continue or stop");
  backing.stops_on_loss = on_loss == "stop";
  backing.lease = std::chrono::seconds(lease_s);
  backing.snapshot_bytes = static_cast<std::uint64_t>(snapshot_kb) * 1024;
  backing.store_shown = address.shown();
  if (address.scheme == "postgres" || address.scheme == "postgresql") {
    EZ_ASSIGN(auto postgres, open_postgres(std::move(address), backing.lease * 2, backing.warnings));
    backing.store = guarded_store(std::move(postgres), "postgres", backing.store_shown, system_clock());
    return {};
  }
  if (address.scheme != "etcd" && address.scheme != "etcds")
    return Error(Code::InvalidArgument, "the address begins with etcd://, etcds:// or postgres://");
  if (options.blobs_url.empty())
    return Error(Code::InvalidArgument, "etcd has no room for artifacts and snapshots",
                 "Add --blobs s3://BUCKET.");
  // Within one lease a second member of etcd can be asked.
  EZ_ASSIGN(auto etcd, open_etcd(std::move(address), std::chrono::milliseconds(lease_s * 500)));
  backing.store = guarded_store(std::move(etcd), "etcd", backing.store_shown, system_clock());
  return {};
}

Status connect_objects(const BackingOptions& options, Backing& backing) {
  if (options.blobs_url.empty()) {
    backing.blobs_shown = "tables";
    backing.objects = objects_in(*backing.store, system_clock(), system_random());
    return {};
  }
  EZ_ASSIGN(Address address, parse_and_redact(options.blobs_url));
  backing.blobs_shown = address.shown();
  EZ_ASSIGN(backing.objects, open_s3(std::move(address)));
  return {};
}

Status try_rights(storage::ObjectStore& objects) {
  const std::string name = "trial/" + random_hex(16);
  EZ_TRY(objects.list(name, ""));
  EZ_TRY(objects.remove(name));
  EZ_TRY(objects.put(name, name));
  const auto read = objects.get(name);
  EZ_TRY(objects.remove(name));
  return read.ok() ? Status() : read.error();
}

Result<Value> read_member_file(const std::string& data) {
  if (!security::is_absent(data + "/log")) {
    return Error(Code::ClusterMismatch, data + " is the data directory of a single server",
                 "Give the member an empty --data; `ez export` and `ez import` move the runs.");
  }
  if (security::is_absent(data + kMemberFile)) return Value();
  EZ_ASSIGN(const std::string text, security::read_private_file(data + kMemberFile));
  auto json = parse_json(text);
  if (json.ok() && !json->string_or("cluster", "").empty()) return json;
  return Error(Code::ClusterMismatch, data + kMemberFile + " is damaged", "Start with an empty --data.");
}

Result<std::string> read_cluster_key(const std::string& file) {
  if (file.empty()) return std::string();
  EZ_ASSIGN(std::string key, read_secret_file(file));
  if (key.size() >= kShortestClusterKey) return key;
  return Error(Code::InvalidArgument, "--cluster-key: " + file + " has fewer than 32 characters",
               "Make one with `openssl rand -hex 32`.");
}

std::string secret_of(const std::string& key, std::string_view salt) {
  return security::hmac_sha256(salt, key);
}

// What the stores say of themselves. Read in the reverse of the order in which a founder writes.
struct Marks {
  bool bucket_was_marked = false;
  std::string bucket;
  bool store_has_keys = false;
};

Result<Marks> read_marks(Backing& backing) {
  Marks marks;
  EZ_ASSIGN(const std::string marked, backing.store->get(kBucketMarkedKey));
  marks.bucket_was_marked = !marked.empty();
  if (const auto mark = backing.objects->get(kCharterKey); mark.ok()) {
    marks.bucket = *mark;
  } else if (mark.error().code() != Code::BlobNotFound) {
    return mark.error();
  }
  EZ_ASSIGN(const auto any, backing.store->range(KeyRange::below(""), 1));
  marks.store_has_keys = !any.empty();
  backing.charter.key = kCharterKey;
  EZ_ASSIGN(backing.charter.value, backing.store->get(kCharterKey));
  return marks;
}

Status check_marks(Backing& backing, const Marks& marks, const std::string& own_cluster,
                   const std::string& key) {
  const auto mismatch = [](const std::string& what) { return Error(Code::ClusterMismatch, what); };
  const auto parsed = parse_json(backing.charter.value);
  const Value charter = parsed.ok() ? *parsed : Value();
  const std::string& id = backing.cluster_id = charter.string_or("id", "");
  const std::string held = backing.store_shown + " holds " + (id.empty() ? "none" : id);
  if (id.empty() && marks.store_has_keys) {
    EZ_ASSIGN(const std::string restoring, backing.store->get(kRestoringEntry));
    if (restoring.empty()) return mismatch(backing.store_shown + " holds keys of something else");
    return Error(Code::ClusterMismatch, "the restore into " + backing.store_shown + " has not finished",
                 "Run the same `ez restore` again.");
  }
  if (!own_cluster.empty() && own_cluster != id)
    return mismatch("the data directory belongs to the cluster " + own_cluster + ", but " + held);
  if (!marks.bucket.empty() && marks.bucket != id)
    return mismatch(backing.blobs_shown + " belongs to the cluster " + marks.bucket + ", but " + held);
  if (id.empty()) return {};
  if (charter.int_or("format", 0) != kClusterFormat)
    return Error(Code::LogFormatNewer, "a newer ez has founded the cluster " + id);
  const std::string blobs(charter.string_or("blobs", ""));
  if (marks.bucket.empty() && (marks.bucket_was_marked || blobs != backing.blobs_shown))
    return mismatch("the cluster's objects are not in " + backing.blobs_shown + "; it was founded on " +
                    blobs);
  backing.secret = secret_of(key, charter.string_or("salt", ""));
  if (sha256_hex(backing.secret) != charter.string_or("key_check", ""))
    return mismatch("--cluster-key is not what the cluster " + id + " was founded with");
  return {};
}

// Of several founders at once one wins, and the others read its charter.
Status found_cluster(Backing& backing, const std::string& key) {
  const std::string salt = random_hex(64);
  const Value charter(Value::Map{{"id", random_hex(16)},
                                 {"format", kClusterFormat},
                                 {"blobs", backing.blobs_shown},
                                 {"salt", salt},
                                 {"key_check", sha256_hex(secret_of(key, salt))}});
  EZ_TRY(
      backing.store->commit({.conditions = {{kCharterKey, ""}}, .puts = {{kCharterKey, to_json(charter)}}}));
  return {};
}

// Housekeeping removes objects of these names that nothing refers to.
Status check_bucket_is_free(Backing& backing) {
  for (const char* folder : {"blobs/", "logs/", "log/", "history/"}) {
    EZ_ASSIGN(const auto objects, backing.objects->list(folder, ""));
    if (objects.empty()) continue;
    return Error(Code::ClusterMismatch, backing.blobs_shown + " holds " + folder + " of something else",
                 "Name a prefix of its own: s3://BUCKET/PREFIX.");
  }
  return {};
}

}  // namespace

void unset_store_credentials() {
  for (const char* name : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "PGPASSWORD",
                           "EZ_CLUSTER", "EZ_BLOBS"})
    ::unsetenv(name);
}

Result<std::string> secret_of_cluster(const std::string& key_file, std::string_view salt) {
  EZ_ASSIGN(const std::string key, read_cluster_key(key_file));
  return secret_of(key, salt);
}

Result<Backing> Backing::connect(const BackingOptions& options) {
  Backing backing;
  if (const Status done = connect_store(options, backing); !done.ok()) return done.error().in("--cluster");
  if (const Status done = connect_objects(options, backing); !done.ok()) return done.error().in("--blobs");
  backing.tap = ChangeTap::attach(backing.store, backing.objects);
  return backing;
}

Result<Backing> Backing::open(const BackingOptions& options) {
  EZ_ASSIGN(const Value own, read_member_file(options.data));
  const std::string own_cluster(own.string_or("cluster", ""));
  EZ_ASSIGN(const std::string key, read_cluster_key(options.key_file));
  EZ_ASSIGN(Backing backing, connect(options));
  EZ_ASSIGN(Marks marks, read_marks(backing));
  EZ_TRY(check_marks(backing, marks, own_cluster, key));
  if (backing.cluster_id.empty()) EZ_TRY(check_bucket_is_free(backing));
  if (!options.blobs_url.empty()) EZ_TRY(try_rights(*backing.objects));
  if (backing.cluster_id.empty()) {
    EZ_TRY(found_cluster(backing, key));
    EZ_ASSIGN(marks, read_marks(backing));
    EZ_TRY(check_marks(backing, marks, own_cluster, key));
  }
  if (marks.bucket.empty()) EZ_TRY(backing.objects->put(kCharterKey, backing.cluster_id));
  if (!marks.bucket_was_marked) EZ_TRY(backing.store->commit({.puts = {{kBucketMarkedKey, "yes"}}}));
  backing.directory_id = own.string_or("directory", random_hex(16));
  if (own_cluster.empty()) {
    const Value ids(Value::Map{{"cluster", backing.cluster_id}, {"directory", backing.directory_id}});
    EZ_TRY(security::replace_private_file(options.data + kMemberFile, to_json(ids) + "\n"));
  }
  if (key.empty())
    backing.warnings.emplace_back(
        "there is no --cluster-key: whoever reads the store has the cluster's keys");
  return backing;
}

}  // namespace ez::cluster
