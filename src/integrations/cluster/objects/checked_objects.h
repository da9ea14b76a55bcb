// What the providers of ObjectStore share: memory and files as sources and targets, and a SHA-256 that is
// stored with each object and compared when it is read.
#pragma once

#include <functional>

#include "storage/object_store.h"

namespace ez::cluster {

class CheckedObjects : public storage::ObjectStore {
 public:
  Status put(const std::string& name, std::string_view bytes) final;
  Status put_file(const std::string& name, const std::string& path) final;
  Result<std::string> get(const std::string& name) final;
  Status get_file(const std::string& name, const std::string& path) final;

 protected:
  struct Source {
    std::uint64_t bytes = 0;
    std::string sha256;
    std::function<Result<std::string>(std::uint64_t offset, std::size_t limit)> read;
  };
  using Sink = std::function<Status(std::string_view)>;

  [[nodiscard]] virtual Status upload(const std::string& name, const Source& source) = 0;
  // Gives the hash that was stored; empty when the object has none.
  [[nodiscard]] virtual Result<std::string> download(const std::string& name, const Sink& sink) = 0;
  [[nodiscard]] virtual bool needs_stored_hash() const { return true; }

 private:
  [[nodiscard]] Status download_checked(const std::string& name, const Sink& sink);
};

}  // namespace ez::cluster
