#include "checks/items/item_list.h"

#include <algorithm>
#include <map>

#include "orchestration/each_job.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kFirstAgentsItems = 3;
constexpr std::size_t kBatchesAtOnce = 32;
constexpr std::size_t kUsualBatchItems = 25;  // at most, like the next
constexpr std::size_t kUsualBatchBytes = 96 * 1024;
constexpr std::size_t kBytesOfAnyItem = 1'000;

std::size_t rounded_up(std::size_t amount, std::size_t unit) { return (amount + unit - 1) / unit; }

}  // namespace

std::string path_of_item(std::string_view item) {
  for (const std::string_view root : {"/workspace/", "./"}) {
    if (item.starts_with(root)) item.remove_prefix(root.size());
  }
  return std::string(orchestration::each::name_of_item(item));
}

std::vector<Items> batches_of(const Items& items, std::size_t least,
                              const std::function<std::size_t(const std::string&)>& bytes_of) {
  struct Unit {
    Items items;
    std::size_t bytes = 0;
  };
  std::vector<Unit> units;
  std::map<std::string, std::size_t> of_files;
  std::size_t all_bytes = 0;
  for (const std::string& item : items) {
    const std::string path = path_of_item(item);
    const auto known = of_files.find(path);
    const bool is_new = known == of_files.end();
    const std::size_t file_bytes = is_new ? std::min(bytes_of(path), kUsualBatchBytes) : 0;
    if (file_bytes > 0) of_files[path] = units.size();
    Unit& unit = is_new ? units.emplace_back() : units[known->second];
    unit.items.push_back(item);
    unit.bytes += file_bytes + kBytesOfAnyItem;
    all_bytes += file_bytes + kBytesOfAnyItem;
  }
  const std::size_t count =
      std::max({std::min(rounded_up(units.size(), least), kBatchesAtOnce),
                rounded_up(units.size(), kUsualBatchItems), rounded_up(all_bytes, kUsualBatchBytes)});
  std::vector<Items> batches(count);
  std::size_t before = 0;
  for (const Unit& unit : units) {
    Items& batch = batches[(before + unit.bytes / 2) * count / all_bytes];
    batch.insert(batch.end(), unit.items.begin(), unit.items.end());
    before += unit.bytes;
  }
  std::erase_if(batches, [](const Items& batch) { return batch.empty(); });
  return batches;
}

Items first_items(const Items& items) {
  const std::size_t count = std::min(items.size(), kFirstAgentsItems);
  Items first;
  for (std::size_t i = 0; i < count; ++i) first.push_back(items[(2 * i + 1) * items.size() / (2 * count)]);
  return first;
}

}  // namespace ez::agents::checks
