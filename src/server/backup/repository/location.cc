#include "backup/repository/location.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "backup/repository/folders.h"
#include "backup/repository/manifest.h"
#include "base/shell_word.h"
#include "cluster/objects/s3.h"
#include "security/crypto/private_file.h"
#include "storage/files.h"
#include "telemetry/log.h"

namespace ez::backup {
namespace {

constexpr std::size_t kLargestFolderObject = 64 << 20;
constexpr std::size_t kFolderPageObjects = 2000;
constexpr std::chrono::minutes kBucketPatience{2};

class FolderObjects final : public storage::ObjectStore {
 public:
  explicit FolderObjects(std::string root) : root_(std::move(root)) {}

  Status put(const std::string& name, std::string_view bytes) override {
    EZ_TRY(storage::make_folders(path_of(name.substr(0, name.rfind('/')))));
    return security::replace_private_file(path_of(name), bytes);
  }
  Status put_file(const std::string& name, const std::string& path) override {
    EZ_ASSIGN(const std::string bytes, security::read_private_file(path, kLargestFolderObject));
    return put(name, bytes);
  }
  Result<std::string> get(const std::string& name) override {
    if (security::is_absent(path_of(name))) return Error(Code::BlobNotFound, "there is no " + path_of(name));
    return security::read_private_file(path_of(name), kLargestFolderObject);
  }
  Status get_file(const std::string& name, const std::string& path) override {
    EZ_ASSIGN(const std::string bytes, get(name));
    return security::replace_private_file(path, bytes);
  }

  // `prefix` ends in a slash.
  Result<std::vector<storage::ObjectInfo>> list(const std::string& prefix,
                                                const std::string& after) override {
    std::vector<storage::ObjectInfo> page;
    const auto wanted = [&](const std::string& name) {
      return page.size() < kFolderPageObjects &&
             (name > after || (name.ends_with('/') && after.starts_with(name)));
    };
    EZ_TRY(walk_folder(root_, prefix, wanted, [&](const std::string& name) {
      struct stat file {};
      if (!name.ends_with('/') && ::stat(path_of(name).c_str(), &file) == 0)
        page.push_back({name, static_cast<std::uint64_t>(file.st_size), file.st_mtime * 1000});
      return Status();
    }));
    return page;
  }

  Status remove(const std::string& name) override {
    if (::unlink(path_of(name).c_str()) == 0 || errno == ENOENT) return {};
    return storage::file_error("remove", path_of(name), errno);
  }

 private:
  [[nodiscard]] std::string path_of(const std::string& name) const { return root_ + "/" + name; }
  const std::string root_;
};

// People name what they see at a location: the folder of its manifests, or one of those.
Status refuse_part_of_location(const std::filesystem::path& place) {
  const std::filesystem::path above = place.parent_path();
  if (const std::string id = place.filename(); above.filename() == "backups" && is_backup_id(id)) {
    if (std::error_code failed; std::filesystem::is_directory(place, failed)) return {};
    return Error(Code::InvalidArgument, place.string() + " is the manifest of one backup, not a location",
                 "Name the location, and choose the backup: " + pasteable_word(above.parent_path().string()) +
                     " --id " + id);
  }
  if (!place.is_absolute() || place.filename() != "backups" || !security::is_absent(place / "backups"))
    return {};
  const auto names = sorted_names(place);
  if (!names.ok() || std::ranges::none_of(*names, is_backup_id)) return {};
  return Error(Code::InvalidArgument, place.string() + " holds only the manifests of a backup location",
               "Name the folder above it: " + pasteable_word(above.string()));
}

}  // namespace

Result<Location> Location::open(const std::string& text, std::function<bool()> stopping) {
  if (text.starts_with('/')) {
    EZ_TRY(refuse_part_of_location(text));
    return Location{text, std::make_shared<FolderObjects>(text)};
  }
  if (constexpr std::string_view kFileUrl = "file://"; text.starts_with(kFileUrl)) {
    return Error(Code::InvalidArgument, "a backup location cannot be a file:// URL",
                 "Name the folder by its path: " + pasteable_word(text.substr(kFileUrl.size())));
  }
  if (!text.starts_with("s3://"))
    return Error(Code::InvalidArgument, "a backup location is an absolute folder or s3://BUCKET/PREFIX");
  EZ_ASSIGN(const cluster::Address address, cluster::Address::parse(text));
  telemetry::process_logger().redactor().add_secret(address.password.value());
  EZ_TRY(refuse_part_of_location(address.shown()));
  // Manifests and chunks are verified by their own hashes.
  const cluster::S3Options options{
      .patience = kBucketPatience, .stopping = std::move(stopping), .needs_stored_hash = false};
  EZ_ASSIGN(auto objects, cluster::open_s3(address, options));
  return Location{address.shown(), std::move(objects)};
}

Status each_object(storage::ObjectStore& objects, const std::string& prefix,
                   const std::function<Status(const storage::ObjectInfo&)>& visit) {
  for (std::string after;;) {
    EZ_ASSIGN(const auto page, objects.list(prefix, after));
    if (page.empty()) return {};
    for (const storage::ObjectInfo& object : page) EZ_TRY(visit(object));
    after = page.back().name;
  }
}

}  // namespace ez::backup
