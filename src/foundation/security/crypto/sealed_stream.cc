#include "security/crypto/sealed_stream.h"

namespace ez::security {

Error keys_missing(const std::string& what) {
  return Error(Code::DecryptionFailed, what + " is encrypted, and the data directory has no data.keys",
               "Restore that file from a backup.");
}

std::string StreamSealer::add(std::string_view plain) {
  std::string sealed;
  while (!plain.empty()) {
    const std::string_view part = plain.substr(0, kSealedPieceBytes - piece_.size());
    piece_.append(part);
    plain.remove_prefix(part.size());
    if (piece_.size() == kSealedPieceBytes) sealed += seal_piece();
  }
  return sealed;
}

std::string StreamSealer::seal_piece() {
  std::string sealed = keys_.seal(piece_, context_ + "/" + std::to_string(count_++));
  piece_.clear();
  return sealed;
}

Result<std::string> StreamOpener::read(std::size_t limit) {
  if (taken_ == kSealedPieceBytes) {
    constexpr std::size_t kWhole = kSealedPieceBytes + Keyring::kOverheadBytes;
    std::string sealed;
    while (sealed.size() < kWhole) {
      EZ_ASSIGN(const std::string more, source_(kWhole - sealed.size()));
      if (more.empty()) break;
      sealed += more;
    }
    EZ_ASSIGN(piece_, keys_.unseal(sealed, context_ + "/" + std::to_string(count_++)));
    taken_ = 0;
  }
  std::string bytes = piece_.substr(taken_, limit);
  taken_ += bytes.size();
  return bytes;
}

}  // namespace ez::security
