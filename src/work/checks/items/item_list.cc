#include "checks/items/item_list.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/plain_output.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/utf8.h"
#include "orchestration/each_job.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kFirstAgentsItems = 3;
constexpr std::size_t kBatchesAtOnce = 32;
constexpr std::size_t kUsualBatchItems = 25;  // at most, like the next
constexpr std::size_t kUsualBatchBytes = 96 * 1024;
constexpr std::size_t kBytesOfAnyItem = 1'000;
constexpr std::size_t kMaxShownListErrors = 1'000;

std::size_t rounded_up(std::size_t amount, std::size_t unit) { return (amount + unit - 1) / unit; }

Status check_list_status(const ListOutput& output, bool has_items, bool has_worked) {
  if (output.status == 0) return {};
  const std::string errors(strip(plain_output(output.errors)));
  // Of grep and linters; of xargs for one of these; of a command before `head`.
  const bool is_answer = output.status == 1 || output.status == 123 || output.status == 141;
  if (is_answer && errors.empty() && (has_items || has_worked)) return {};
  std::string text = "the command that lists the items failed with status " + std::to_string(output.status);
  if (!errors.empty())
    return Error(Code::CommandFailed, text + ": " + shortened(errors, kMaxShownListErrors));
  if (!has_items) text += " and printed nothing";
  if (is_answer) text += "; if that means that it found nothing, there is nothing to do";
  return Error(Code::CommandFailed, text);
}

Error list_too_long() {
  return Error(Code::PayloadTooLarge, "the list has more than " +
                                          std::to_string(orchestration::each::kMaxItems) + " items or " +
                                          std::to_string(kMaxItemListBytes / 1024) +
                                          " KiB; list one part at a time, such as a folder");
}

}  // namespace

Result<ItemList> read_item_list(const ListOutput& output, bool has_worked) {
  if (output.out.size() > kMaxItemListBytes) return list_too_long();
  std::string text = output.out.substr(output.out.starts_with("\xEF\xBB\xBF") ? 3 : 0);
  std::ranges::replace(text, '\0', '\n');
  EZ_TRY(check_list_status(output, !strip(text).empty(), has_worked));
  ItemList list;
  std::set<std::string> seen;
  std::size_t number = 0;
  for (const std::string_view line : split_between<std::string_view>(text, '\n')) {
    const std::string where = "line " + std::to_string(++number) + " of the list ";
    if (!is_utf8(line)) return Error(Code::CommandFailed, where + "is not UTF-8");
    std::string item(strip(plain_output(strip(line))));
    if (item.empty()) continue;
    if (item.size() > kMaxItemBytes) {
      return Error(Code::PayloadTooLarge, where + "has more than " + std::to_string(kMaxItemBytes) +
                                              " bytes: " + clipped(printable(item), 80));
    }
    if (!seen.insert(item).second) {
      ++list.repeated;
      continue;
    }
    list.items.push_back(std::move(item));
  }
  if (list.items.size() > orchestration::each::kMaxItems) return list_too_long();
  return list;
}

std::string path_of_item(std::string_view item) {
  for (const std::string_view root : {"/workspace/", "./"}) {
    if (item.starts_with(root)) item.remove_prefix(root.size());
  }
  return std::string(item.substr(0, item.find(':')));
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
