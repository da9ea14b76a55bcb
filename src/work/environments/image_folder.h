// The files of an image, written into one folder by an ordinary user: layer upon layer, in their order.
//
// Nothing is written outside of the folder: names are walked part by part, links of the image are followed as
// if the folder were `/`, and a name or a link that climbs out of it is refused. Devices are left out;
// owners, setuid bits and extended attributes are dropped; each file can be read, each folder written by its
// owner.
//
// Bounds: ImageBounds over all layers. Threads: one at a time; the folder belongs to this object meanwhile.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::environments {

struct ImageBounds {
  std::uint64_t bytes = 20ULL << 30;  // of all files together
  std::uint64_t entries = 2'000'000;
};

struct ImageCounts {
  std::uint64_t entries = 0;
  std::uint64_t bytes = 0;
  std::uint64_t removed = 0;  // by whiteouts
  std::uint64_t devices_left_out = 0;
  std::uint64_t setuid_dropped = 0;
};

class ImageFolder {
 public:
  // An empty folder that exists. IO_FAILED.
  [[nodiscard]] static Result<ImageFolder> open(const std::string& folder, const ImageBounds& bounds);

  // `archive`: a tar file, plain or compressed by gzip or zstd. `cancelled` is asked now and then.
  // INVALID_ARGUMENT: it is damaged, leads out or is too large; DISK_FULL, IO_FAILED, TASK_CANCELLED.
  [[nodiscard]] Status add_layer(const std::string& archive, const std::function<bool()>& cancelled);
  [[nodiscard]] const ImageCounts& counts() const { return counts_; }

 private:
  struct Folder {
    UniqueFd fd;
    std::string path;  // without links; empty: the root
  };
  struct Dated {
    std::string path;
    std::uint32_t mode;
    std::int64_t time_s;
  };
  class Entry;  // of an archive

  ImageFolder() = default;
  [[nodiscard]] Status add(Entry& entry);
  [[nodiscard]] Status write_file(Entry& entry, const std::string& name);
  [[nodiscard]] Status link_file(Entry& entry, const std::string& name);
  // The folder that a path names. With `make`, parts that are missing are made; otherwise it has to be there.
  [[nodiscard]] Result<Folder> walk(std::string_view path, bool make) const;
  [[nodiscard]] Status enter(std::string_view path);
  // Removes what is there unless this layer has made it.
  void purge(int folder, const std::string& path, const std::string& name);
  void finish_folders();

  UniqueFd root_;
  ImageBounds bounds_;
  ImageCounts counts_;
  std::string parent_;  // as the archive names it, of `folder_`
  Folder folder_;
  std::unordered_set<std::string> made_;  // by this layer
  std::vector<Dated> folders_;            // of this layer
};

}  // namespace ez::environments
