#include "backup/repository/repository.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "base/sha256.h"
#include "base/split.h"
#include "security/crypto/primitives.h"
#include "storage/zstd_stream.h"

namespace ez::backup {
namespace {

constexpr char kManifestFolder[] = "backups/";
constexpr std::size_t kLargestIndexPage = 64 << 20;  // with one file of 400 GiB

}  // namespace

ChunkTag::ChunkTag(std::string_view id) {
  std::from_chars(id.data(), id.data() + 16, high, 16);
  std::from_chars(id.data() + 16, id.data() + 32, low, 16);
}

Value::List listed_views(const std::vector<ListedBackup>& backups) {
  Value::List views;
  for (const auto& [id, manifest] : backups) {
    views.push_back(manifest.ok() ? manifest->view()
                                  : Value(Value::Map{{"id", id}, {"damage", manifest.error().message()}}));
  }
  return views;
}

Repository::Repository(Location location, const std::string& key)
    : location_(std::move(location)),
      key_id_(key.empty() ? "" : sha256_hex(security::hmac_sha256("ez backup id", key)).substr(0, 16)),
      naming_key_(security::hmac_sha256("ez backup names", key)),
      sealing_key_(security::hmac_sha256("ez backup chunks", key)),
      signing_key_(security::hmac_sha256("ez backup manifests", key)),
      chunk_folder_("chunks/" + (key.empty() ? "plain" : key_id_) + "/") {}

std::string Repository::signature(std::string_view manifest) const {
  return key_id_.empty() ? "-" : sha256_hex(security::hmac_sha256(signing_key_, manifest));
}

Status Repository::write_manifest(const Manifest& manifest) const {
  const std::string text = manifest.encode();
  EZ_TRY(Manifest::decode(text));
  return location_.objects->put(kManifestFolder + manifest.id,
                                text + "\n" + sha256_hex(text) + "\n" + signature(text) + "\n");
}

Status Repository::remove_manifest(const std::string& id) const {
  return location_.objects->remove(kManifestFolder + id);
}

Result<Manifest> Repository::read_manifest(const std::string& id) const {
  const std::string subject = "the manifest " + (kManifestFolder + id);
  const Error absent(Code::BackupNotFound, location_.shown + " has no backup " + id);
  if (!is_backup_id(id)) return absent;
  const auto stored = location_.objects->get(kManifestFolder + id);
  if (!stored.ok() && stored.error().code() != Code::BlobDamaged)
    return stored.error().code() == Code::BlobNotFound ? absent : stored.error();
  const auto lines = stored.ok() ? split_between(*stored, '\n') : std::vector<std::string>();
  if (lines.size() != 4 || !lines[3].empty() || lines[1] != sha256_hex(lines[0]))
    return Error(Code::BackupDamaged, subject + " is truncated or changed");
  auto manifest = Manifest::decode(lines[0]);
  if (!manifest.ok()) return manifest.error().in(subject);
  if (manifest->key_id == key_id_ && lines[2] != signature(lines[0]))
    return Error(Code::BackupDamaged, subject + " does not match its signature");
  if (manifest->id != id) return Error(Code::BackupDamaged, subject + " belongs to another backup");
  return manifest;
}

Result<std::vector<ListedBackup>> Repository::list() const {
  std::vector<ListedBackup> backups;
  EZ_TRY(each_object(*location_.objects, kManifestFolder, [&](const storage::ObjectInfo& object) -> Status {
    const std::string id = object.name.substr(sizeof kManifestFolder - 1);
    auto manifest = read_manifest(id);
    if (!manifest.ok() && manifest.error().code() == Code::BackupNotFound) return {};
    if (!manifest.ok() && (manifest.error().code() == Code::ClusterUnreachable ||
                           manifest.error().code() == Code::CallCancelled))
      return manifest.error();
    backups.push_back({id, std::move(manifest)});
    return {};
  }));
  return backups;
}

Result<std::string> Repository::newest_id() const {
  EZ_ASSIGN(const auto backups, list());
  if (backups.empty()) {
    return Error(Code::BackupNotFound, location_.shown + " has no complete backup",
                 "A location is the folder or prefix that holds both backups/ and chunks/.");
  }
  std::set<std::string> sources;
  for (const ListedBackup& listed : backups) {
    if (listed.manifest.ok()) sources.insert(listed.manifest->source);
  }
  // A server that restarts on an empty disk backs that up at once.
  if (sources.size() > 1) {
    return Error(Code::InvalidArgument,
                 location_.shown + " has backups of " + std::to_string(sources.size()) + " different servers",
                 "Choose one with --id; `ez backup list LOCATION` shows them.");
  }
  return backups.back().id;
}

Result<Manifest> Repository::choose(const std::string& id) const {
  EZ_ASSIGN(const std::string chosen, id.empty() ? newest_id() : Result<std::string>(id));
  EZ_ASSIGN(Manifest manifest, read_manifest(chosen));
  if (manifest.key_id == key_id_) return manifest;
  if (manifest.key_id.empty()) {
    return Error(Code::InvalidArgument, "the backup " + chosen + " is not encrypted",
                 "If you expect that, leave out --key.");
  }
  return Error(Code::InvalidArgument,
               "the backup " + chosen + " is encrypted" + (key_id_.empty() ? "" : " with another key"),
               "Give the key that it was taken with: --key FILE.");
}

std::string Repository::chunk_name(const std::string& id) const {
  return chunk_folder_ + id.substr(0, 2) + "/" + id;
}

std::string Repository::chunk_id(std::string_view bytes) const {
  return key_id_.empty() ? sha256_hex(bytes) : sha256_hex(security::hmac_sha256(naming_key_, bytes));
}

Result<std::size_t> Repository::put_chunk(const std::string& id, std::string_view bytes) const {
  std::string stored = storage::zstd_pack(bytes);
  if (!key_id_.empty()) {
    const std::string nonce = security::random_bytes(security::kGcmNonceBytes);
    stored = nonce + security::aes_gcm_encrypt(security::hmac_sha256(sealing_key_, id), nonce, stored, id);
  }
  EZ_TRY(location_.objects->put(chunk_name(id), stored));
  return stored.size();
}

Result<std::string> Repository::get_chunk(const std::string& id) const {
  const std::string name = chunk_name(id);
  auto bytes = location_.objects->get(name);
  if (!bytes.ok() && bytes.error().code() == Code::BlobNotFound)
    return Error(Code::BackupDamaged, name + " is missing");
  if (!bytes.ok() && bytes.error().code() == Code::IoFailed)
    return Error(Code::BackupDamaged, name + " cannot be read: " + bytes.error().message());
  if (!bytes.ok() && bytes.error().code() != Code::BlobDamaged) return bytes;
  if (bytes.ok() && !key_id_.empty()) {
    const std::string_view sealed = *bytes, nonce = sealed.substr(0, security::kGcmNonceBytes);
    bytes = security::aes_gcm_decrypt(security::hmac_sha256(sealing_key_, id), nonce,
                                      sealed.substr(nonce.size()), id);
  }
  if (bytes.ok()) bytes = storage::zstd_unpack(*bytes, kLargestIndexPage, Code::BackupDamaged);
  if (!bytes.ok()) return Error(Code::BackupDamaged, name + " is truncated or changed");
  if (chunk_id(*bytes) != id) return Error(Code::BackupDamaged, name + " has the contents of another chunk");
  return bytes;
}

Status Repository::remove_chunk(const std::string& id) const {
  return location_.objects->remove(chunk_name(id));
}

Status Repository::each_chunk(const std::function<Status(const std::string&)>& visit) const {
  return each_object(*location_.objects, chunk_folder_, [&](const storage::ObjectInfo& object) {
    const std::string id = object.name.substr(object.name.rfind('/') + 1);
    return object.bytes > 0 && is_sha256_hex(id) && chunk_name(id) == object.name ? visit(id) : Status();
  });
}

Result<std::vector<ChunkTag>> Repository::stored_chunks(const Pace& pace) const {
  std::vector<ChunkTag> tags;
  EZ_TRY(each_chunk([&](const std::string& id) {
    tags.emplace_back(id);
    return pace();
  }));
  std::ranges::sort(tags);
  return tags;
}

Result<std::vector<Item>> Repository::read_page(const std::string& id) const {
  EZ_ASSIGN(const std::string page, get_chunk(id));
  return decode_items(page);
}

}  // namespace ez::backup
