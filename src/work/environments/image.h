// Images of containers without a container engine: from a registry, from a file that `docker save` or `podman
// save` wrote, or from an OCI layout (a folder or a tar file). All digests are checked.
//
// Blocks its thread, for minutes where much is read. Not thread-safe. What it reads lies in `scratch`
// meanwhile.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "environments/egress.h"
#include "environments/image_folder.h"

namespace ez::environments {

struct ImageRequest {
  std::string name;    // "debian:12", "ghcr.io/acme/base@sha256:…"; a file or folder begins with "/" or "."
  std::string folder;  // that "./base.tar" is looked for in
  std::string scratch;   // a folder that exists, on a disk with room for the compressed layers
  std::string sign_ins;  // docker's config.json, for private images; may be absent
  EgressSite site;
  ImageBounds bounds;
  std::function<void(std::string_view line)> tell;  // what a person who waits should know; may be empty
  std::function<bool()> cancelled;                  // may be empty
};

// What its makers want for each command in it.
struct ImageSettings {
  Variables environment;
  std::string directory;  // empty: /
  std::string user;
};

class Image {
 public:
  // Reads what describes it, not its files: a second at most. INVALID_ARGUMENT: there is none of that name,
  // or it cannot be used here, with the reason; SERVER_UNREACHABLE, PERMISSION_DENIED, TASK_CANCELLED,
  // IO_FAILED.
  [[nodiscard]] static Result<Image> find(const ImageRequest& request);
  Image(Image&&) noexcept;
  ~Image();

  // "sha256:…": the same digest, the same files.
  [[nodiscard]] const std::string& digest() const;
  [[nodiscard]] const ImageSettings& settings() const;
  // Its files, into an empty folder that exists (image_folder.h says how). On an error it is half filled.
  [[nodiscard]] Result<ImageCounts> unpack(const std::string& folder);

  class Parts;  // where its parts lie

 private:
  class Impl;
  explicit Image(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace ez::environments
