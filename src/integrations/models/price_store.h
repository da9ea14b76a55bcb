// PriceStore: the prices in force, and the files in which those are kept that came later than the program.
//
// One over the other, each entry on its own: the table of the binary; a newer one that was taken (<data>/
// price-table.json, `ez prices update`); the file that models.yaml names; single prices that a person told
// (<data>/price-entries.json, `ez prices set`).
//
// Threads. Everything is thread-safe; a change is in force when it returns, for calls that begin later, and
// durable.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "models/prices.h"

namespace ez::models {

inline constexpr std::size_t kMaxPriceBytes = 4 * 1024 * 1024;

class PriceStore {
 public:
  // `folder`: the data directory; empty: nothing is read or kept. `configured`: of models.yaml, may be null.
  // Errors: IO_FAILED, PRICES_INVALID (the message names the file).
  [[nodiscard]] static Result<std::shared_ptr<PriceStore>> open(std::string folder,
                                                                std::shared_ptr<const PriceTable> configured);

  [[nodiscard]] std::shared_ptr<const PriceTable> current() const;

  // The table takes the place of the one that was taken before. Errors: PRICES_INVALID (also when it is older
  // than what is in force, unless `even_older`), IO_FAILED, DISK_FULL.
  [[nodiscard]] Status update(std::string_view json, bool even_older);
  // Its entries are added to those that were told before. Errors: PRICES_INVALID, IO_FAILED, DISK_FULL.
  [[nodiscard]] Status tell(std::string_view json);

 private:
  PriceStore(std::string folder, std::shared_ptr<const PriceTable> configured)
      : folder_(std::move(folder)), configured_(std::move(configured)) {}
  [[nodiscard]] Status keep(const char* name, const PriceTable& table) const;
  void combine();

  const std::string folder_;
  const std::shared_ptr<const PriceTable> configured_;
  mutable std::mutex mutex_;
  std::shared_ptr<const PriceTable> taken_, told_;  // may be null
  std::shared_ptr<const PriceTable> current_;
};

}  // namespace ez::models
