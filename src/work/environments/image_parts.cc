#include "environments/image_parts.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <fstream>

#include "base/file_io.h"
#include "base/unique_fd.h"
#include "environments/registry.h"

namespace ez::environments {
namespace {

constexpr std::size_t kReadBytes = 256 * 1024;
constexpr std::uint64_t kMaxParts = 10'000;

Error wrong(const std::string& why) { return Error(Code::InvalidArgument, why); }

// A part's name is made of what the image says: it must not lead anywhere else.
bool is_plain(const std::string& name) {
  return !name.empty() && name[0] != '/' && ("/" + name + "/").find("/../") == std::string::npos;
}

class FolderParts final : public Image::Parts {
 public:
  explicit FolderParts(std::string root) : root_(std::move(root)) {}

  Result<std::optional<std::string>> text(const std::string& name) override {
    const UniqueFd file = open(name);
    if (!file.valid()) return std::optional<std::string>();
    std::string out(kMaxManifestBytes + 1, '\0');
    std::size_t size = 0;
    while (size < out.size()) {
      const ssize_t got = ::read(file.get(), out.data() + size, out.size() - size);
      if (got < 0) return system_error(Code::IoFailed, Code::DiskFull, "read " + root_ + "/" + name, errno);
      if (got == 0) break;
      size += static_cast<std::size_t>(got);
    }
    if (size > kMaxManifestBytes) return wrong(name + " of the image is too large");
    out.resize(size);
    return std::optional(std::move(out));
  }

  Result<std::string> file(const std::string& name, std::uint64_t) override {
    if (!open(name).valid()) return wrong("the image has no " + name);
    return root_ + "/" + name;
  }

 private:
  // Regular files only, through no link.
  [[nodiscard]] UniqueFd open(const std::string& name) const {
    if (!is_plain(name)) return {};
    UniqueFd out(::open((root_ + "/" + name).c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    struct stat info {};
    if (out.valid() && (::fstat(out.get(), &info) != 0 || !S_ISREG(info.st_mode))) out.reset();
    return out;
  }
  const std::string root_;
};

class ArchiveParts final : public Image::Parts {
 public:
  ArchiveParts(std::string path, std::string scratch)
      : path_(std::move(path)), file_(std::move(scratch) + "/layer") {}

  Result<std::optional<std::string>> text(const std::string& name) override {
    std::string out;
    EZ_ASSIGN(const bool found, read(name, kMaxManifestBytes, [&](std::string_view piece) -> Status {
                out.append(piece);
                return {};
              }));
    return found ? std::optional(std::move(out)) : std::nullopt;
  }

  Result<std::string> file(const std::string& name, std::uint64_t bytes) override {
    const UniqueFd out(::open(file_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (!out.valid()) return system_error(Code::IoFailed, Code::DiskFull, "create " + file_, errno);
    EZ_ASSIGN(const bool found, read(name, bytes, [&](std::string_view piece) -> Status {
                return write_all(out.get(), piece, file_);
              }));
    if (!found) return wrong("the image has no " + name);
    return file_;
  }

 private:
  // Older files hold a layer that two images share once, and a link to it.
  Result<bool> read(std::string name, std::uint64_t limit, const WebReader::Sink& sink) const {
    for (int links = 0; links < 2; ++links) {
      std::string link;
      EZ_ASSIGN(const bool found, read_once(name, limit, sink, link));
      if (link.empty()) return found;
      const std::size_t slash = name.rfind('/');
      name = link.starts_with("../") ? link.substr(3) : name.substr(0, slash + 1) + link;
    }
    return false;
  }

  Result<bool> read_once(const std::string& name, std::uint64_t limit, const WebReader::Sink& sink,
                         std::string& link) const {
    const std::unique_ptr<archive, int (*)(archive*)> reader(::archive_read_new(), ::archive_read_free);
    ::archive_read_support_filter_gzip(reader.get());
    ::archive_read_support_filter_zstd(reader.get());
    ::archive_read_support_format_tar(reader.get());
    if (::archive_read_open_filename(reader.get(), path_.c_str(), kReadBytes) != ARCHIVE_OK)
      return damaged(reader.get());
    for (std::uint64_t count = 0;; ++count) {
      archive_entry* entry = nullptr;
      const int got = ::archive_read_next_header(reader.get(), &entry);
      if (got == ARCHIVE_EOF) return false;
      if (got != ARCHIVE_OK && got != ARCHIVE_WARN) return damaged(reader.get());
      if (count > kMaxParts)
        return wrong("the image's file has more than " + std::to_string(kMaxParts) + " parts");
      const char* text = ::archive_entry_pathname(entry);
      std::string_view path = text == nullptr ? "" : text;
      while (path.starts_with("./")) path.remove_prefix(2);
      if (path != name) continue;
      if (const char* to = ::archive_entry_symlink(entry); to != nullptr) {
        link = to;
        return true;
      }
      if (static_cast<std::uint64_t>(::archive_entry_size(entry)) > limit)
        return wrong(name + " of the image is too large");
      while (true) {
        const void* bytes = nullptr;
        std::size_t size = 0;
        std::int64_t offset = 0;
        const int piece = ::archive_read_data_block(reader.get(), &bytes, &size, &offset);
        if (piece == ARCHIVE_EOF) return true;
        if (piece != ARCHIVE_OK && piece != ARCHIVE_WARN) return damaged(reader.get());
        EZ_TRY(sink({static_cast<const char*>(bytes), size}));
      }
    }
  }

  Error damaged(archive* reader) const {
    const char* text = ::archive_error_string(reader);
    return wrong(path_ + " is not an image: " + (text == nullptr ? "it cannot be read" : text));
  }

  const std::string path_;
  const std::string file_;
};

}  // namespace

std::string blob_name(const std::string& digest) {
  return "blobs/sha256/" + digest.substr(digest.find(':') + 1);
}

Result<std::unique_ptr<Image::Parts>> parts_on_disk(const std::string& path, const std::string& scratch) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return wrong("there is no image " + path);
  if (S_ISDIR(info.st_mode)) return std::unique_ptr<Image::Parts>(std::make_unique<FolderParts>(path));
  if (!S_ISREG(info.st_mode)) return wrong(path + " is neither a file nor a folder");
  return std::unique_ptr<Image::Parts>(std::make_unique<ArchiveParts>(path, scratch));
}

}  // namespace ez::environments
