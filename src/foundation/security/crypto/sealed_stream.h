// Bytes of any length, sealed piece by piece. Each piece knows its place and the last one is shorter than the
// others, so pieces cannot be moved, dropped or cut off unnoticed. One thread at a time; the keys outlive it.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "security/crypto/keyring.h"

namespace ez::security {

inline constexpr std::size_t kSealedPieceBytes = 64 * 1024;  // before it is sealed

[[nodiscard]] constexpr std::uint64_t sealed_stream_bytes(std::uint64_t plain) {
  return plain + (plain / kSealedPieceBytes + 1) * Keyring::kOverheadBytes;
}

// For sealed bytes that were met without a keyring. DECRYPTION_FAILED.
[[nodiscard]] Error keys_missing(const std::string& what);

class StreamSealer {
 public:
  StreamSealer(const Keyring& keys, std::string context) : keys_(keys), context_(std::move(context)) {}
  // Both give what is to be written.
  [[nodiscard]] std::string add(std::string_view plain);
  [[nodiscard]] std::string finish() { return seal_piece(); }

 private:
  [[nodiscard]] std::string seal_piece();

  const Keyring& keys_;
  const std::string context_;
  std::string piece_;
  std::uint64_t count_ = 0;
};

class StreamOpener {
 public:
  using Source = std::function<Result<std::string>(std::size_t limit)>;  // empty at the end
  StreamOpener(const Keyring& keys, std::string context, Source source)
      : keys_(keys), context_(std::move(context)), source_(std::move(source)) {}
  // Up to `limit` more bytes; empty at the end. DECRYPTION_FAILED, and the errors of the source.
  [[nodiscard]] Result<std::string> read(std::size_t limit);

 private:
  const Keyring& keys_;
  const std::string context_;
  const Source source_;
  std::string piece_;
  std::size_t taken_ = kSealedPieceBytes;  // of piece_
  std::uint64_t count_ = 0;
};

}  // namespace ez::security
