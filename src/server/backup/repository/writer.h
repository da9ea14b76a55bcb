// Writer: adds the items of one backup to a repository, and uploads only the chunks that it lacks.
//
// Memory: one chunk, a page of the new and of the previous index, and 16 bytes for each stored chunk.
// One thread. What it is given outlives it.
#pragma once

#include <deque>
#include <set>

#include "backup/repository/repository.h"

namespace ez::backup {

class Writer {
 public:
  // `stored`: sorted.
  Writer(const Repository& repository, Manifest& manifest, std::vector<ChunkTag> stored, Pace pace)
      : repository_(repository), manifest_(manifest), stored_(std::move(stored)), pace_(std::move(pace)) {}

  [[nodiscard]] Manifest& manifest() { return manifest_; }
  [[nodiscard]] const Pace& pace() const { return pace_; }
  // Items that are unchanged since that backup are not read again, if they come in the order of their names.
  void follow(const Manifest& previous) { previous_ = previous.parts; }

  // Each part once.
  [[nodiscard]] Status begin_part(const std::string& part);
  // Before the manifest is written.
  [[nodiscard]] Status end_page();

  [[nodiscard]] Status add_bytes(const std::string& name, std::string_view bytes);
  // The first item.bytes of the file, or as many as it has.
  [[nodiscard]] Status add_contents(Item item, int fd);
  [[nodiscard]] Status add_open_file(const std::string& name, int fd);
  // A file or a folder, without its contents. False: the file is absent.
  [[nodiscard]] Result<bool> add_path(const std::string& root, const std::string& name);
  // True: the previous backup has that name, size and stamp, and its item was added.
  [[nodiscard]] Result<bool> add_unchanged(const Item& item);

 private:
  [[nodiscard]] Status add(const Item& item);
  [[nodiscard]] Status append_piece(Item& item, std::string_view piece);
  [[nodiscard]] Result<std::string> store(std::string_view bytes);
  [[nodiscard]] bool is_stored(const std::string& id) const;
  [[nodiscard]] const Item* find_previous(const std::string& name);

  const Repository& repository_;
  Manifest& manifest_;
  std::vector<ChunkTag> stored_;
  std::set<ChunkTag> recent_;
  const Pace pace_;
  std::string part_, page_;
  std::map<std::string, std::vector<std::string>> previous_;
  std::size_t previous_page_ = 0;
  std::deque<Item> previous_items_;
};

}  // namespace ez::backup
