#include "serving/cluster/stored_mirrors.h"

#include "base/random.h"
#include "security/crypto/sealed_stream.h"
#include "storage/files.h"

namespace ez::serving {
namespace {

constexpr char kMirrorKeys[] = "mirror/";
constexpr std::size_t kMirrorPieceBytes = 4 << 20;
constexpr std::size_t kMirrorReadBytes = 64 << 10;
constexpr char kPlainPiece = 'p', kSealedPiece = 's';

class TermMirrorStore final : public agents::MirrorStore {
 public:
  TermMirrorStore(cluster::Backing& backing, cluster::Term& term, const security::Keyring* keys,
                  const Cancellation& stopping)
      : backing_(backing), term_(term), keys_(keys), stopping_(stopping) {}

  Result<std::vector<std::string>> mirrors() override {
    EZ_ASSIGN(const auto entries, backing_.store->list(kMirrorKeys));
    std::vector<std::string> names;
    names.reserve(entries.size());
    for (const cluster::Entry& entry : entries) names.push_back(entry.key.substr(sizeof kMirrorKeys - 1));
    return names;
  }

  Result<std::string> manifest(const std::string& mirror) override {
    auto text = backing_.store->get(kMirrorKeys + mirror);
    EZ_TRY(check_term());
    return text;
  }

  Status replace_manifest(const std::string& mirror, const std::string& from,
                          const std::string& to) override {
    return term_.advance(kMirrorKeys + mirror, from, to);
  }

  // Epochs repeat in another cluster, and in a store that was restored; mirrors may come from there.
  std::string new_name() override { return term_.unique_name() + "-" + salt_; }

  Result<std::uint64_t> put(const std::string& mirror, const std::string& object, int fd) override {
    for (std::uint64_t offset = 0;; offset += kMirrorPieceBytes) {
      EZ_TRY(check_term());
      const std::string name = piece_name(mirror, object, offset);
      std::string piece;
      while (piece.size() < kMirrorPieceBytes) {
        EZ_ASSIGN(const std::string more,
                  storage::read_at(fd, offset + piece.size(), kMirrorReadBytes, name));
        piece += more;
        if (more.size() < kMirrorReadBytes) break;
      }
      if (piece.empty()) return offset;
      EZ_TRY(
          backing_.objects->put(name, keys_ ? kSealedPiece + keys_->seal(piece, name) : kPlainPiece + piece));
      if (piece.size() < kMirrorPieceBytes) return offset + piece.size();
    }
  }

  Status get(const std::string& mirror, const std::string& object, std::uint64_t bytes, int fd) override {
    for (std::uint64_t offset = 0; offset < bytes; offset += kMirrorPieceBytes) {
      const std::string name = piece_name(mirror, object, offset);
      const auto piece = read_piece(name);
      EZ_TRY(check_term());  // the next leader may have removed it
      if (!piece.ok()) return piece.error();
      const std::size_t wanted = std::min<std::uint64_t>(bytes - offset, kMirrorPieceBytes);
      if (piece->size() < wanted) return Error(Code::BlobDamaged, "the object " + name + " is too short");
      EZ_TRY(write_all(fd, std::string_view(*piece).substr(0, wanted), name));
    }
    return {};
  }

  Status remove_unused(const std::string& mirror, const std::set<std::string>& used,
                       const std::string& before) override {
    const std::string prefix = prefix_of(mirror);
    for (std::string after;;) {
      EZ_ASSIGN(const auto page, backing_.objects->list(prefix, after));
      if (page.empty()) return check_term();
      for (const storage::ObjectInfo& piece : page) {
        // After a change with an unknown outcome, `used` may be incomplete.
        EZ_TRY(check_term());
        const std::string object = piece.name.substr(prefix.size(), piece.name.rfind('.') - prefix.size());
        if (object < before && !used.contains(object)) EZ_TRY(backing_.objects->remove(piece.name));
      }
      after = page.back().name;
    }
  }

 private:
  static std::string prefix_of(const std::string& mirror) { return "mirrors/" + mirror + "/"; }
  static std::string piece_name(const std::string& mirror, const std::string& object, std::uint64_t offset) {
    return prefix_of(mirror) + object + "." + std::to_string(offset / kMirrorPieceBytes);
  }

  Status check_term() const {
    if (stopping_.cancelled()) return Error(Code::ShuttingDown, "the server stops");
    if (!term_.certain()) return Error(Code::NotLeader, "this server cannot confirm that it still leads");
    return {};
  }

  Result<std::string> read_piece(const std::string& name) const {
    const auto stored = backing_.objects->get(name);
    // Workers take BLOB_NOT_FOUND for a large file that the repository never had.
    if (!stored.ok() && stored.error().code() == Code::BlobNotFound)
      return Error(Code::BlobDamaged, "the object " + name + " is missing");
    if (!stored.ok()) return stored.error();
    if (stored->starts_with(kPlainPiece)) return stored->substr(1);
    if (!stored->starts_with(kSealedPiece))
      return Error(Code::BlobDamaged, "the object " + name + " is damaged");
    if (keys_ == nullptr) return security::keys_missing(name);
    return keys_->unseal(std::string_view(*stored).substr(1), name);
  }

  cluster::Backing& backing_;
  cluster::Term& term_;
  const security::Keyring* const keys_;
  const Cancellation& stopping_;
  const std::string salt_ = std::to_string(system_random().next() >> 32);
};

}  // namespace

std::unique_ptr<agents::MirrorStore> open_mirror_store(cluster::Backing& backing, cluster::Term& term,
                                                       const security::Keyring* keys,
                                                       const Cancellation& stopping) {
  return std::make_unique<TermMirrorStore>(backing, term, keys, stopping);
}

}  // namespace ez::serving
