// Reads the records of a member's own audit folder, while it is written, and checks their chain. Where that
// is broken it adds a record "audit.damaged", so that copying makes no changed record look intact.
// One thread at a time. Errors: IO_FAILED.
#pragma once

#include "security/audit/chain.h"
#include "security/audit/segments.h"

namespace ez::cluster {

class JournalReader {
 public:
  JournalReader(std::string folder, security::Key key, std::string member)
      : folder_(std::move(folder)), key_(std::move(key)), member_(std::move(member)) {}

  // Goes on behind an earlier cursor(); empty: from the start. When a power loss has taken that record from
  // the folder, it goes on behind that record's time.
  [[nodiscard]] Status seek(const std::string& position);
  // The fields of the next records, as many as fit a transaction. Call it only when the folder is known to
  // have a record behind last().
  [[nodiscard]] Result<std::vector<std::string>> next();

  [[nodiscard]] std::uint64_t last() const { return last_ ? last_->seq : 0; }
  // "SEQ:HASH TIME" of the last record that was read.
  [[nodiscard]] std::string cursor() const;

 private:
  // False: the folder has no more whole lines.
  [[nodiscard]] Result<bool> fill();
  // False: the line does not continue the chain.
  [[nodiscard]] bool take(std::string_view line, std::vector<std::string>& records);

  const std::string folder_;
  const security::Key key_;
  const std::string member_;
  std::uint64_t file_ = 0, offset_ = 0;  // the first record of the file, and where `lines_` ends in it
  std::string lines_;
  std::size_t taken_ = 0;  // of `lines_`
  std::optional<security::ChainLink> last_;
  std::int64_t last_ms_ = 0;
};

}  // namespace ez::cluster
