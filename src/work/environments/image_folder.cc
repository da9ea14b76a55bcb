#include "environments/image_folder.h"

#include <archive.h>
#include <archive_entry.h>
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <memory>

namespace ez::environments {
namespace {

constexpr std::size_t kReadBytes = 256 * 1024;
constexpr int kMaxLinks = 40;           // as the kernel
constexpr std::size_t kMaxDepth = 200;  // of folders; each is held open while a name is walked
constexpr std::uint64_t kAskEvery = 256;
constexpr std::string_view kWhiteout = ".wh.";
constexpr std::string_view kOpaque = ".wh..wh..opq";

Error refused(const std::string& why) { return Error(Code::InvalidArgument, why); }
Error disk(const std::string& what) { return system_error(Code::IoFailed, Code::DiskFull, what, errno); }

std::string joined(const std::string& folder, std::string_view name) {
  return folder.empty() ? std::string(name) : folder + "/" + std::string(name);
}

// A name of the archive as parts joined by one slash each: "./usr//bin/" is "usr/bin".
Result<std::string> cleaned(std::string_view path) {
  std::string out;
  for (std::size_t at = 0; at < path.size();) {
    const std::size_t end = std::min(path.find('/', at), path.size());
    const std::string_view part = path.substr(at, end - at);
    at = end + 1;
    if (part == "..") return refused("it leads out of its folder: " + std::string(path.substr(0, 200)));
    if (!part.empty() && part != ".") out = joined(out, part);
  }
  return out;
}

std::string link_text(int folder, const std::string& name) {
  std::string out(4096, '\0');
  const ssize_t got = ::readlinkat(folder, name.c_str(), out.data(), out.size());
  out.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
  return out;
}

UniqueFd folder_in(int folder, const std::string& name) {
  return UniqueFd(::openat(folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}

std::vector<std::string> names_in(int folder) {
  std::vector<std::string> out;
  const int own = ::openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR* names = own < 0 ? nullptr : ::fdopendir(own);
  if (names == nullptr) return out;
  while (const dirent* one = ::readdir(names)) {
    const std::string_view text = one->d_name;
    if (text != "." && text != "..") out.emplace_back(text);
  }
  ::closedir(names);
  return out;
}

}  // namespace

// The entry at which the reader of the archive stands.
class ImageFolder::Entry {
 public:
  Entry(archive* from, archive_entry* entry) : from_(from), entry_(entry) {}
  [[nodiscard]] const char* path() const { return ::archive_entry_pathname(entry_); }
  [[nodiscard]] const char* link() const { return ::archive_entry_hardlink(entry_); }
  [[nodiscard]] const char* symlink() const { return ::archive_entry_symlink(entry_); }
  [[nodiscard]] mode_t type() const { return ::archive_entry_filetype(entry_); }
  [[nodiscard]] mode_t mode() const { return ::archive_entry_mode(entry_) & 07777; }
  [[nodiscard]] std::int64_t time_s() const { return ::archive_entry_mtime(entry_); }
  [[nodiscard]] std::uint64_t size() const {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, ::archive_entry_size(entry_)));
  }
  // ARCHIVE_OK, ARCHIVE_EOF, or what went wrong.
  int piece(const void** bytes, std::size_t* size, std::int64_t* offset) {
    return ::archive_read_data_block(from_, bytes, size, offset);
  }
  // Some tools end a layer with the last byte of its last file, without the blocks that belong behind it.
  bool is_last = false;
  [[nodiscard]] std::string problem() const {
    const char* text = ::archive_error_string(from_);
    return text == nullptr ? "it is damaged" : text;
  }

 private:
  archive* from_;
  archive_entry* entry_;
};

Result<ImageFolder> ImageFolder::open(const std::string& folder, const ImageBounds& bounds) {
  ImageFolder out;
  out.root_ = UniqueFd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!out.root_.valid()) return disk("open " + folder);
  out.bounds_ = bounds;
  return out;
}

Status ImageFolder::add_layer(const std::string& path, const std::function<bool()>& cancelled) {
  const std::unique_ptr<archive, int (*)(archive*)> reader(::archive_read_new(), ::archive_read_free);
  ::archive_read_support_filter_gzip(reader.get());
  ::archive_read_support_filter_zstd(reader.get());
  ::archive_read_support_format_tar(reader.get());
  ::archive_read_support_format_empty(reader.get());
  if (::archive_read_open_filename(reader.get(), path.c_str(), kReadBytes) != ARCHIVE_OK)
    return refused("a layer cannot be read: " + Entry(reader.get(), nullptr).problem());
  made_.clear();
  folders_.clear();
  EZ_TRY(enter(""));
  while (true) {
    archive_entry* at = nullptr;
    const int got = ::archive_read_next_header(reader.get(), &at);
    if (got == ARCHIVE_EOF) break;
    Entry entry(reader.get(), at);
    // Names that this process' locale cannot show come with a warning, and whole.
    if (got != ARCHIVE_OK && got != ARCHIVE_WARN) return refused("a layer is damaged: " + entry.problem());
    if (++counts_.entries > bounds_.entries)
      return refused("it has more than " + std::to_string(bounds_.entries) + " files");
    if (counts_.entries % kAskEvery == 0 && cancelled && cancelled())
      return Error(Code::TaskCancelled, "cancelled while an image was unpacked");
    EZ_TRY(add(entry));
    if (entry.is_last) break;
  }
  finish_folders();
  return {};
}

Status ImageFolder::add(Entry& entry) {
  if (entry.path() == nullptr) return refused("a file of it has no name");
  EZ_ASSIGN(const std::string path, cleaned(entry.path()));
  if (path.empty()) return {};  // the root itself
  const std::size_t slash = path.rfind('/');
  EZ_TRY(enter(slash == std::string::npos ? "" : std::string_view(path).substr(0, slash)));
  const std::string name = path.substr(slash == std::string::npos ? 0 : slash + 1);
  const int folder = folder_.fd.get();
  if (name == kOpaque) {
    for (const std::string& one : names_in(folder)) purge(folder, joined(folder_.path, one), one);
    return {};
  }
  if (name.starts_with(kWhiteout)) {
    const std::string hidden = name.substr(kWhiteout.size());
    if (hidden.empty() || hidden == "." || hidden == "..")
      return refused("a file of it has the name " + name);
    purge(folder, joined(folder_.path, hidden), hidden);
    ++counts_.removed;
    return {};
  }
  const std::string full = joined(folder_.path, name);
  struct stat old {};
  const bool there = ::fstatat(folder, name.c_str(), &old, AT_SYMLINK_NOFOLLOW) == 0;
  const bool is_folder = entry.link() == nullptr && entry.type() == AE_IFDIR;
  if (there && !(is_folder && S_ISDIR(old.st_mode))) {
    made_.erase(full);
    purge(folder, full, name);
  }
  if (entry.link() != nullptr) {
    EZ_TRY(link_file(entry, name));
  } else if (is_folder) {
    if (!(there && S_ISDIR(old.st_mode)) && ::mkdirat(folder, name.c_str(), 0700) != 0 && errno != EEXIST)
      return disk("mkdir " + full);
    folders_.push_back({full, entry.mode(), entry.time_s()});
  } else if (entry.type() == AE_IFLNK) {
    if (::symlinkat(entry.symlink() == nullptr ? "" : entry.symlink(), folder, name.c_str()) != 0)
      return disk("symlink " + full);
  } else if (entry.type() == AE_IFREG) {
    EZ_TRY(write_file(entry, name));
  } else if (entry.type() == AE_IFIFO) {
    if (::mkfifoat(folder, name.c_str(), 0600) != 0) return disk("mkfifo " + full);
  } else {
    ++counts_.devices_left_out;
    return {};
  }
  made_.insert(full);
  return {};
}

Status ImageFolder::write_file(Entry& entry, const std::string& name) {
  const std::string full = joined(folder_.path, name);
  const std::uint64_t size = entry.size();
  const auto too_large = [&] {
    return refused("its files have more than " + std::to_string(bounds_.bytes >> 20) + " MiB");
  };
  if (size > bounds_.bytes - std::min(bounds_.bytes, counts_.bytes)) return too_large();
  counts_.bytes += size;
  const UniqueFd file(
      ::openat(folder_.fd.get(), name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.valid() && errno == EEXIST) return refused(full + " is a folder of a layer and a file as well");
  if (!file.valid()) return disk("create " + full);
  std::uint64_t whole = 0;  // bytes that are there
  while (true) {
    const void* bytes = nullptr;
    std::size_t count = 0;
    std::int64_t offset = 0;
    const int got = entry.piece(&bytes, &count, &offset);
    entry.is_last = got == ARCHIVE_FATAL && whole == size;
    if (got == ARCHIVE_EOF || entry.is_last) break;
    if (got != ARCHIVE_OK && got != ARCHIVE_WARN) return refused(full + " is damaged: " + entry.problem());
    whole = static_cast<std::uint64_t>(offset) + count;
    if (offset < 0 || static_cast<std::uint64_t>(offset) + count > size) return refused(full + " is damaged");
    for (std::size_t done = 0; done < count;) {
      const ssize_t put = ::pwrite(file.get(), static_cast<const char*>(bytes) + done, count - done,
                                   offset + static_cast<std::int64_t>(done));
      if (put < 0 && errno == EINTR) continue;
      if (put < 0) return disk("write " + full);
      done += static_cast<std::size_t>(put);
    }
  }
  if (::ftruncate(file.get(), static_cast<off_t>(size)) != 0) return disk("write " + full);
  if ((entry.mode() & 06000) != 0) ++counts_.setuid_dropped;
  ::fchmod(file.get(), (entry.mode() & 0777) | 0400);
  const timespec times[2] = {{entry.time_s(), 0}, {entry.time_s(), 0}};
  ::futimens(file.get(), times);
  return {};
}

Status ImageFolder::link_file(Entry& entry, const std::string& name) {
  EZ_ASSIGN(const std::string target, cleaned(entry.link()));
  const std::size_t slash = target.rfind('/');
  EZ_ASSIGN(const Folder from,
            walk(slash == std::string::npos ? "" : std::string_view(target).substr(0, slash), false));
  const std::string last = target.substr(slash == std::string::npos ? 0 : slash + 1);
  if (::linkat(from.fd.get(), last.c_str(), folder_.fd.get(), name.c_str(), 0) == 0) return {};
  if (errno == ENOENT || errno == EPERM) return refused("it links to " + target + ", which is no file of it");
  return disk("link " + joined(folder_.path, name));
}

Result<ImageFolder::Folder> ImageFolder::walk(std::string_view path, bool make) const {
  std::vector<Folder> way;
  way.push_back({UniqueFd(::fcntl(root_.get(), F_DUPFD_CLOEXEC, 0)), ""});
  std::deque<std::string> parts;
  const auto put_before = [&parts](std::string_view text) {
    std::deque<std::string> more;
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t end = std::min(text.find('/', at), text.size());
      if (end > at) more.emplace_back(text.substr(at, end - at));
      at = end + 1;
    }
    parts.insert(parts.begin(), more.begin(), more.end());
  };
  put_before(path);
  int links = 0;
  while (!parts.empty()) {
    const std::string part = std::move(parts.front());
    parts.pop_front();
    if (part == ".") continue;
    if (part == "..") {
      if (way.size() == 1) return refused("a link of it leads out of its folder: " + std::string(path));
      way.pop_back();
      continue;
    }
    const int at = way.back().fd.get();
    std::string full = joined(way.back().path, part);
    UniqueFd next = folder_in(at, part);
    if (!next.valid() && errno == ENOENT) {
      if (!make) return refused("it has no folder " + full);
      if (::mkdirat(at, part.c_str(), 0755) != 0) return disk("mkdir " + full);
      next = folder_in(at, part);
    }
    if (next.valid()) {
      if (way.size() > kMaxDepth) return refused("its folders lie too deep: " + full.substr(0, 200));
      way.push_back({std::move(next), std::move(full)});
      continue;
    }
    const std::string text = link_text(at, part);
    if (text.empty()) return refused(full + " is a folder of it and something else as well");
    if (++links > kMaxLinks) return refused("links of it lead in a circle: " + std::string(path));
    if (text.starts_with('/')) way.resize(1);
    put_before(text);
  }
  return std::move(way.back());
}

Status ImageFolder::enter(std::string_view path) {
  if (folder_.fd.valid() && parent_ == path) return {};
  EZ_ASSIGN(folder_, walk(path, true));
  parent_ = path;
  return {};
}

void ImageFolder::purge(int folder, const std::string& path, const std::string& name) {
  const bool ours = made_.contains(path);
  if (const UniqueFd below = folder_in(folder, name); below.valid()) {
    for (const std::string& one : names_in(below.get())) purge(below.get(), joined(path, one), one);
    if (!ours) ::unlinkat(folder, name.c_str(), AT_REMOVEDIR);  // stays while this layer has files in it
  } else if (!ours) {
    ::unlinkat(folder, name.c_str(), 0);
  }
}

void ImageFolder::finish_folders() {
  // The deepest last: times of the upper ones change no more after theirs are set.
  for (auto one = folders_.rbegin(); one != folders_.rend(); ++one) {
    const auto folder = walk(one->path, false);
    if (!folder.ok() || folder->path != one->path) continue;  // replaced later in the layer
    ::fchmod(folder->fd.get(), (one->mode & 0777) | 0700);
    const timespec times[2] = {{one->time_s, 0}, {one->time_s, 0}};
    ::futimens(folder->fd.get(), times);
  }
  folder_ = {};
  parent_.clear();
}

}  // namespace ez::environments
