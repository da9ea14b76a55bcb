#include "backup/restore/restoration.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "backup/capture/small_files.h"
#include "backup/repository/folders.h"
#include "base/display_text.h"
#include "security/crypto/private_file.h"
#include "storage/files.h"

namespace ez::backup {
namespace {

constexpr std::int64_t kMaxNamedDamages = 100;

}  // namespace

void Restoration::say(storage::DataVerdict verdict, std::string subject, std::string text,
                      std::string advice) {
  findings.push_back({verdict, std::move(subject), std::move(text), std::move(advice)});
}

bool Restoration::is_sound() const {
  return std::ranges::count(findings, storage::DataVerdict::kBad, &storage::DataFinding::verdict) == 0;
}

Status Restoration::unpack(const Put& put) {
  const auto note = [this](const std::string& part, const Error& error) -> Status {
    if (error.code() != Code::BackupDamaged) return error;
    if (++damaged <= kMaxNamedDamages) say(storage::DataVerdict::kBad, part, error.message());
    return {};
  };
  std::int64_t count = 0;
  for (const auto& [part, pages] : manifest.parts) {
    for (const std::string& page : pages) {
      const auto items = repository.read_page(page);
      if (!items.ok()) {
        EZ_TRY(note(part, items.error().in("its index")));
        continue;
      }
      for (const Item& item : *items) {
        EZ_TRY(pace());
        ++count;
        const Status done = is_contained_path(item.name)
                                ? put(part, item)
                                : Error(Code::BackupDamaged, "the name leads out of the data directory");
        if (!done.ok()) EZ_TRY(note(part, done.error().in(item.name)));
      }
    }
  }
  if (damaged > kMaxNamedDamages)
    say(storage::DataVerdict::kBad, "contents",
        std::to_string(damaged - kMaxNamedDamages) + " more are damaged");
  if (damaged > 0) return {};
  if (count != manifest.items) {
    return note("manifest",
                Error(Code::BackupDamaged, "it counts " + std::to_string(manifest.items) +
                                               " items, but its index has " + std::to_string(count)));
  }
  say(storage::DataVerdict::kGood, "contents",
      std::to_string(count) + " items, " + size_text(static_cast<std::uint64_t>(manifest.bytes)) +
          ", restored and compared");
  return {};
}

Status Restoration::read(const Item& item, const std::function<Status(std::string_view)>& take) const {
  std::uint64_t bytes = item.small.size();
  EZ_TRY(take(item.small));
  for (const std::string& id : item.chunks) {
    EZ_TRY(pace());
    EZ_ASSIGN(const std::string chunk, repository.get_chunk(id));
    EZ_TRY(take(chunk));
    bytes += chunk.size();
  }
  return bytes == item.bytes ? Status() : Error(Code::BackupDamaged, "its size differs from the index");
}

Status Restoration::write_file(const Item& item, const std::string& path) const {
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.valid()) return storage::file_error("create", path, errno);
  Status written = read(item, [&](std::string_view piece) { return write_all(file.get(), piece, path); });
  if (written.ok() && item.padding > 0) {
    const int failure = ::posix_fallocate(file.get(), 0, static_cast<off_t>(item.bytes + item.padding));
    if (failure != 0) written = storage::file_error("extend", path, failure);
  }
  if (!written.ok()) ::unlink(path.c_str());
  return written;
}

Status Restoration::compare_file(const Item& item, const std::string& path) const {
  EZ_ASSIGN(const UniqueFd file, open_if_present(path));
  for (std::uint64_t i = 0; i * kChunkBytes < item.bytes; ++i) {
    const std::size_t size = std::min<std::uint64_t>(kChunkBytes, item.bytes - i * kChunkBytes);
    EZ_ASSIGN(const std::string piece, storage::read_at(file.get(), i * kChunkBytes, size, path));
    if (i < item.chunks.size() ? repository.chunk_id(piece) != item.chunks[i] : piece != item.small)
      return Error(Code::IoFailed, "what was read back differs from what was written");
  }
  return {};
}

Status Restoration::put_below(const std::string& root, const Item& item) const {
  const std::string path = root + "/" + item.name, folder = path.substr(0, path.rfind('/'));
  std::error_code failed;
  std::filesystem::create_directories(folder, failed);
  if (failed) return storage::file_error("create", folder, failed.value());
  if (item.name.ends_with('/')) return {};
  EZ_TRY(write_file(item, path));
  return compare_file(item, path);
}

Result<std::map<std::string, std::string>> Restoration::supplied_files() const {
  std::map<std::string, std::string> files;
  if (command.keys_folder.empty()) return files;
  if (security::is_absent(command.keys_folder))
    return Error(Code::InvalidArgument, "--keys-from: there is no " + command.keys_folder);
  for (const auto& [name, fingerprint] : manifest.left_out) {
    const std::string path = command.keys_folder + "/" + name;
    if (security::is_absent(path)) continue;
    EZ_ASSIGN(files[name], security::read_private_file(path));
    if (!fingerprint.empty() && key_fingerprint(name, files[name]) != fingerprint) {
      return Error(Code::InvalidArgument, path + " is not the key that the server had",
                   "Name the folder that `ez backup keys` wrote for this server.");
    }
  }
  return files;
}

}  // namespace ez::backup
