// An image at a registry, over the HTTP API of the OCI distribution specification: its manifests and its
// files. Where the registry asks for it, a token is fetched, with the sign-in that `docker login` has left,
// if any.
//
// Blocks its thread. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "environments/image_name.h"
#include "environments/web_reader.h"

namespace ez::environments {

inline constexpr std::uint64_t kMaxManifestBytes = 4 * 1024 * 1024;

class Registry {
 public:
  // `sign_ins`: docker's config.json; it may be absent. A registry on this machine's loopback is asked by
  // http://.
  Registry(ImageName name, const EgressSite& site, std::string sign_ins, std::function<bool()> cancelled);

  // `reference`: a tag or a digest. INVALID_ARGUMENT: there is none, or it may not be read; and the errors of
  // WebReader.
  [[nodiscard]] Result<std::string> manifest(const std::string& reference);
  [[nodiscard]] Result<std::string> small_blob(const std::string& digest);
  // Into a new file; its digest is not looked at.
  [[nodiscard]] Status blob(const std::string& digest, std::uint64_t bytes, const std::string& file);

 private:
  [[nodiscard]] Result<WebAnswer> get(const std::string& path, const std::string& accept, std::uint64_t limit,
                                      const WebReader::Sink& sink);
  [[nodiscard]] Status sign_in(std::string_view challenge);
  [[nodiscard]] std::string known_sign_in() const;  // "USER:PASSWORD" as base64; empty: none
  [[nodiscard]] Error refused(int status, const std::string& what) const;

  const ImageName name_;
  const std::string sign_ins_;
  const std::string base_;  // "https://registry/v2/repository/"
  std::string authorization_;
  WebReader web_;
};

}  // namespace ez::environments
