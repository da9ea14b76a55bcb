#include "backup/repository/writer.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "backup/repository/folders.h"
#include "base/clock.h"
#include "log/crc32c.h"
#include "storage/files.h"

namespace ez::backup {
namespace {

constexpr std::size_t kSmallItemBytes = 2048;
constexpr std::uint32_t kUsualPageItems = 512;
constexpr std::size_t kRecentChunks = 4096;
constexpr std::int64_t kCoarsestFileTimeS = 2;

// A file that has just changed may change again without getting another time.
std::uint64_t stamp_of_file(const struct stat& file) {
  if (file.st_ctime + kCoarsestFileTimeS >= system_clock().now_ms() / 1000) return 0;
  return static_cast<std::uint64_t>(file.st_ctime * 1'000'000'000 + file.st_ctim.tv_nsec) ^ file.st_ino;
}

}  // namespace

Status Writer::begin_part(const std::string& part) {
  EZ_TRY(end_page());
  part_ = part;
  previous_page_ = 0;
  previous_items_.clear();
  return {};
}

Status Writer::end_page() {
  if (page_.empty()) return {};
  EZ_ASSIGN(manifest_.parts[part_].emplace_back(), store(std::exchange(page_, {})));
  return {};
}

bool Writer::is_stored(const std::string& id) const {
  const ChunkTag tag(id);
  return std::ranges::binary_search(stored_, tag) || recent_.contains(tag);
}

Result<std::string> Writer::store(std::string_view bytes) {
  EZ_TRY(pace_());
  std::string id = repository_.chunk_id(bytes);
  if (is_stored(id)) return id;
  EZ_ASSIGN(const std::size_t added, repository_.put_chunk(id, bytes));
  manifest_.added_bytes += static_cast<std::int64_t>(added);
  if (recent_.size() == kRecentChunks) recent_.clear();
  recent_.emplace(id);
  return id;
}

// Pages end at names, so a new item changes only its own page.
Status Writer::add(const Item& item) {
  page_ += encode_item(item);
  ++manifest_.items;
  manifest_.bytes += static_cast<std::int64_t>(item.bytes);
  const bool ends = page_.size() >= kChunkBytes || log::crc32c(0, item.name) % kUsualPageItems == 0;
  return ends ? end_page() : pace_();
}

Status Writer::append_piece(Item& item, std::string_view piece) {
  item.bytes += piece.size();
  if (item.bytes <= kSmallItemBytes) {
    item.small = piece;
  } else if (!piece.empty()) {
    EZ_ASSIGN(item.chunks.emplace_back(), store(piece));
  }
  return {};
}

Status Writer::add_bytes(const std::string& name, std::string_view bytes) {
  Item item{name};
  while (item.bytes < bytes.size()) EZ_TRY(append_piece(item, bytes.substr(item.bytes, kChunkBytes)));
  return add(item);
}

Status Writer::add_contents(Item item, int fd) {
  for (const std::uint64_t size = std::exchange(item.bytes, 0); item.bytes < size;) {
    const std::size_t wanted = std::min<std::uint64_t>(kChunkBytes, size - item.bytes);
    EZ_ASSIGN(const std::string piece, storage::read_at(fd, item.bytes, wanted, item.name));
    EZ_TRY(append_piece(item, piece));
    if (piece.size() < wanted) break;
  }
  return add(item);
}

Status Writer::add_open_file(const std::string& name, int fd) {
  struct stat file {};
  if (::fstat(fd, &file) != 0) return storage::file_error("read", name, errno);
  const Item item{name, static_cast<std::uint64_t>(file.st_size), stamp_of_file(file)};
  EZ_ASSIGN(const bool unchanged, add_unchanged(item));
  return unchanged ? Status() : add_contents(item, fd);
}

Result<bool> Writer::add_path(const std::string& root, const std::string& name) {
  EZ_ASSIGN(const UniqueFd file, open_if_present(root + "/" + name));
  if (file.valid()) EZ_TRY(name.ends_with('/') ? add({name}) : add_open_file(name, file.get()));
  return file.valid();
}

const Item* Writer::find_previous(const std::string& name) {
  const std::vector<std::string>& pages = previous_[part_];
  while (true) {
    while (!previous_items_.empty() && previous_items_.front().name < name) previous_items_.pop_front();
    if (!previous_items_.empty())
      return previous_items_.front().name == name ? &previous_items_.front() : nullptr;
    if (previous_page_ == pages.size()) return nullptr;
    const std::string& id = pages[previous_page_++];
    if (const auto items = repository_.read_page(id); items.ok()) {
      previous_items_.assign(items->begin(), items->end());
    } else {
      std::erase(stored_, ChunkTag(id));  // so that it is written again
    }
  }
}

Result<bool> Writer::add_unchanged(const Item& item) {
  const Item* before = item.stamp == 0 ? nullptr : find_previous(item.name);
  if (before == nullptr || before->stamp != item.stamp || before->bytes != item.bytes ||
      !std::ranges::all_of(before->chunks, [this](const std::string& id) { return is_stored(id); }))
    return false;
  EZ_TRY(add(*before));
  return true;
}

}  // namespace ez::backup
