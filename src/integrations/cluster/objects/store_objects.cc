#include "cluster/objects/store_objects.h"

#include "cluster/objects/checked_objects.h"
#include "cluster/store/fields.h"

namespace ez::cluster {
namespace {

constexpr std::size_t kObjectPieceBytes = kMaxTransactionBytes / 2;
constexpr std::size_t kObjectsPerPage = 500;
constexpr int kObjectPutTries = 8;
constexpr std::string_view kObjectKeys = "object/";

struct ObjectHead {
  explicit ObjectHead(FieldReader in)
      : version(in.number()), bytes(in.number()), put_ms(in.number()), sha256(in.text()) {}
  std::uint64_t version, bytes, put_ms;
  std::string sha256;
};

// Each put writes pieces of its own, and then turns the object's head to them.
class StoreObjects final : public CheckedObjects {
 public:
  StoreObjects(Store& store, Clock& clock, Random& random) : store_(store), clock_(clock), random_(random) {}

  Result<std::vector<storage::ObjectInfo>> list(const std::string& prefix,
                                                const std::string& after) override {
    KeyRange keys = KeyRange::below(head_key(prefix));
    if (!after.empty()) keys.from = KeyRange::only(head_key(after)).to;
    EZ_ASSIGN(const auto entries, store_.range(keys, kObjectsPerPage));
    std::vector<storage::ObjectInfo> objects;
    for (const Entry& entry : entries) {
      const ObjectHead head{FieldReader(entry.value)};
      objects.push_back(
          {entry.key.substr(kObjectKeys.size()), head.bytes, static_cast<std::int64_t>(head.put_ms)});
    }
    return objects;
  }

  Status remove(const std::string& name) override {
    EZ_TRY(replace(name, {.erases = {KeyRange::only(head_key(name))}}));
    return {};
  }

 private:
  static std::string head_key(const std::string& name) { return std::string(kObjectKeys) + name; }
  static std::string pieces(const std::string& name, std::uint64_t version) {
    return "piece/" + name + "!" + sortable(version) + "/";
  }

  // Commits it together with the end of the present version.
  Result<bool> replace(const std::string& name, Transaction change) {
    EZ_ASSIGN(const std::string present, store_.get(head_key(name)));
    if (!change.puts.empty() && change.puts.back().value == present) return true;
    change.conditions.push_back({head_key(name), present});
    if (!present.empty())
      change.erases.push_back(KeyRange::below(pieces(name, ObjectHead(FieldReader(present)).version)));
    return store_.commit(change);
  }

  Status upload(const std::string& name, const Source& source) override {
    const std::uint64_t version = random_.next();
    Transaction next;
    for (std::uint64_t offset = 0; offset < source.bytes; offset += kObjectPieceBytes) {
      if (offset > 0) EZ_TRY(store_.commit(next));
      EZ_ASSIGN(std::string piece, source.read(offset, kObjectPieceBytes));
      next.puts = {{pieces(name, version) + sortable(offset), std::move(piece)}};
    }
    FieldWriter head;
    head.number(version).number(source.bytes).number(clock_.now_ms()).text(source.sha256);
    next.puts.push_back({head_key(name), head.bytes});
    for (int i = 0; i < kObjectPutTries; ++i) {
      EZ_ASSIGN(const bool done, replace(name, next));
      if (done) return {};
    }
    return Error(Code::ClusterUnreachable, "too many write the object " + name + " at once");
  }

  Result<std::string> download(const std::string& name, const Sink& sink) override {
    EZ_ASSIGN(const std::string present, store_.get(head_key(name)));
    if (present.empty()) return Error(Code::BlobNotFound, "the store has no object " + name);
    const ObjectHead head{FieldReader(present)};
    for (std::uint64_t offset = 0; offset < head.bytes; offset += kObjectPieceBytes) {
      EZ_ASSIGN(const std::string piece, store_.get(pieces(name, head.version) + sortable(offset)));
      if (piece.empty())
        return Error(Code::ClusterUnreachable, "the object " + name + " changed while it was read");
      EZ_TRY(sink(piece));
    }
    return head.sha256;
  }

  Store& store_;
  Clock& clock_;
  Random& random_;
};

}  // namespace

std::unique_ptr<storage::ObjectStore> objects_in(Store& store, Clock& clock, Random& random) {
  return std::make_unique<StoreObjects>(store, clock, random);
}

}  // namespace ez::cluster
