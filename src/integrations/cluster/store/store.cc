#include "cluster/store/store.h"

#include "base/read_integer.h"

namespace ez::cluster {

Result<std::string> Store::get(const std::string& key) {
  EZ_ASSIGN(auto found, range(KeyRange::only(key), 1));
  return found.empty() ? std::string() : std::move(found.front().value);
}

Result<std::vector<Entry>> Store::list(const std::string& prefix) {
  constexpr std::size_t kPage = 256;
  std::vector<Entry> all;
  KeyRange rest = KeyRange::below(prefix);
  while (true) {
    EZ_ASSIGN(const auto page, range(rest, kPage));
    all.insert(all.end(), page.begin(), page.end());
    if (page.size() < kPage) return all;
    rest.from = KeyRange::only(page.back().key).to;
  }
}

std::string sortable(std::uint64_t number) {
  const std::string digits = std::to_string(number);
  return std::string(20 - digits.size(), '0') + digits;
}

std::uint64_t leading_number(std::string_view text) { return leading_integer<std::uint64_t>(text); }

}  // namespace ez::cluster
