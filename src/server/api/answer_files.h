// Kept answers of models on the disk, for the server after a crash (docs/formats/session.md). An answer may
// repeat a task's secret, so each is encrypted under the digest of its request, which is stored nowhere.
//
// Thread-safe. Files are written and removed in order by a thread of its own, and synced by another, so that
// a slow disk holds up no write. Whatever fails or finds no room costs one more call of a model.
#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "api/background.h"
#include "base/ids.h"
#include "http/header_list.h"
#include "security/crypto/keyring.h"

namespace ez::api {

class AnswerFiles {
 public:
  struct Answer {
    http::HeaderList headers;
    std::string body;
  };
  using Sealed = std::map<std::string, std::string>;  // by name

  // `data_keys` may be null, and otherwise outlives this.
  AnswerFiles(std::filesystem::path folder, const security::Keyring* data_keys);

  // What an earlier server left; files older than a day or beyond `room` bytes are removed. Blocks.
  [[nodiscard]] std::map<Fence, Sealed> load(std::size_t room) const;
  [[nodiscard]] static std::string name_of(Fence fence, const std::string& digest);
  // Nothing when it is damaged.
  [[nodiscard]] std::optional<Answer> open(std::string sealed, const std::string& digest) const;

  void save(const std::string& name, const std::string& digest, Answer answer);
  void remove(const std::string& name);

 private:
  [[nodiscard]] Status write(const std::string& name, const std::string& digest, const Answer& answer) const;

  const std::filesystem::path folder_;
  const security::Keyring* const data_keys_;
  std::atomic<std::size_t> waiting_bytes_{0};
  Background syncs_;
  Background disk_;  // posts to syncs_, so it ends first
};

}  // namespace ez::api
