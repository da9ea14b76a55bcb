// StoredTokens: the tokens of `ez forge add`. Each is a record of secrets.db that no task can ask for, and
// the file that forges.yaml names holds a reference to it. A file with the token itself works too.
//
// Cheap to copy. Thread-safe; calls block. Errors: IO_FAILED, and those of secrets/sealed_records.h.
#pragma once

#include <functional>

#include "forge/settings.h"

namespace ez::secrets {
class SealedRecords;
}

namespace ez::forge {

inline constexpr char kTokenFolder[] = "forge-tokens";

class StoredTokens {
 public:
  // `records` outlives it and the settings that it is attached to. `may_seal` is false while a member of the
  // cluster cannot read references; tokens then stay in their files.
  StoredTokens(secrets::SealedRecords& records, std::function<Result<bool>()> may_seal)
      : records_(records), may_seal_(std::move(may_seal)) {}

  // Lets the forge's token follow a reference. The master key is needed only when the token is used.
  void attach(ForgeSettings& forge) const;
  // Whether it was sealed.
  [[nodiscard]] Result<bool> write(const std::string& file, const std::string& token) const;
  // Seals the token that the file holds. False: not yet, because of `may_seal`.
  [[nodiscard]] Result<bool> seal(const std::string& file) const;
  [[nodiscard]] Status remove(const std::string& file) const;

 private:
  secrets::SealedRecords& records_;
  std::function<Result<bool>()> may_seal_;
};

// False for a link, whose target belongs to somebody else.
[[nodiscard]] bool holds_plain_token(const std::string& file);

// These two are for a data directory without a server, and use the master key of its security.yaml.
// The forges that a server would have there; `data` may be empty.
[[nodiscard]] Result<std::vector<ForgeSettings>> forges_of_directory(const std::string& data);
// Puts the tokens back into their files, for an older ez. Gives an error for each that it cannot.
[[nodiscard]] std::vector<Error> unseal_tokens(const std::string& data);

}  // namespace ez::forge
