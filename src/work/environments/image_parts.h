// Where the parts of an image lie, by the names of an OCI layout: "index.json", "blobs/sha256/…". Internal to
// image.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "environments/image.h"

namespace ez::environments {

// "sha256:ab…" is "blobs/sha256/ab…".
[[nodiscard]] std::string blob_name(const std::string& digest);

class Image::Parts {
 public:
  virtual ~Parts() = default;
  // A short text; nullopt: there is no such part.
  [[nodiscard]] virtual Result<std::optional<std::string>> text(const std::string& name) = 0;
  // A manifest or an index of such; registries keep them apart from all else.
  [[nodiscard]] virtual Result<std::optional<std::string>> manifest(const std::string& digest) {
    return text(blob_name(digest));
  }
  // A part as a file; it is whole, and may be gone when the next one is asked for.
  [[nodiscard]] virtual Result<std::string> file(const std::string& name, std::uint64_t bytes) = 0;
};

// A folder, or a tar file that may be compressed.
[[nodiscard]] Result<std::unique_ptr<Image::Parts>> parts_on_disk(const std::string& path,
                                                                  const std::string& scratch);

}  // namespace ez::environments
