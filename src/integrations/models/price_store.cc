#include "models/price_store.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "base/file_io.h"
#include "base/file_replica.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/replace_file.h"
#include "base/rfc3339.h"

namespace ez::models {
namespace {

constexpr char kTaken[] = "price-table.json";
constexpr char kTold[] = "price-entries.json";

// Null when there is no such file.
Result<std::shared_ptr<const PriceTable>> read(const std::string& folder, const char* name) {
  const std::string path = folder + "/" + name;
  if (::access(path.c_str(), F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR))
    return std::shared_ptr<const PriceTable>();
  EZ_ASSIGN(const std::string text, read_input_file(path, kMaxPriceBytes, Code::PricesInvalid));
  Result<PriceTable> table = PriceTable::parse(text);
  if (!table.ok()) return table.error().in(path);
  return std::make_shared<const PriceTable>(std::move(table).value());
}

}  // namespace

Result<std::shared_ptr<PriceStore>> PriceStore::open(std::string folder,
                                                     std::shared_ptr<const PriceTable> configured) {
  std::shared_ptr<PriceStore> store(new PriceStore(std::move(folder), std::move(configured)));
  if (!store->folder_.empty()) {
    EZ_ASSIGN(store->taken_, read(store->folder_, kTaken));
    EZ_ASSIGN(store->told_, read(store->folder_, kTold));
    // A newer program may know more than what was taken for an older one.
    if (store->taken_ && store->taken_->dated() < PriceTable::builtin().dated()) store->taken_.reset();
  }
  store->combine();
  return store;
}

std::shared_ptr<const PriceTable> PriceStore::current() const {
  std::lock_guard lock(mutex_);
  return current_;
}

void PriceStore::combine() {
  PriceTable table = PriceTable::builtin();
  for (const auto& over : {taken_, configured_, told_}) {
    if (over) table = table.with(*over);
  }
  current_ = std::make_shared<const PriceTable>(std::move(table));
}

Status PriceStore::keep(const char* name, const PriceTable& table) const {
  if (folder_.empty()) return {};
  const std::string path = folder_ + "/" + name;
  const std::string text = to_json(table.to_value()) + "\n";
  if (const auto replica = file_replica_of(path)) EZ_TRY(replica->keep(path, text));
  return replace_file(path, text, 0600, Durability::kSynced);
}

Status PriceStore::update(std::string_view json, bool even_older) {
  EZ_ASSIGN(PriceTable table, PriceTable::parse(json));
  if (!parse_rfc3339(table.dated() + "T00:00:00Z"))
    return Error(Code::PricesInvalid, "dated: a day is wanted, like 2026-11-25, not " + table.dated());
  std::lock_guard lock(mutex_);
  const std::string& known = taken_ ? taken_->dated() : PriceTable::builtin().dated();
  if (table.dated() < known && !even_older) {
    return Error(Code::PricesInvalid, "the table is of " + table.dated() + ", older than the one of " + known,
                 "Look for a newer one, or take it all the same with --force.");
  }
  EZ_TRY(keep(kTaken, table));
  taken_ = std::make_shared<const PriceTable>(std::move(table));
  combine();
  return {};
}

Status PriceStore::tell(std::string_view json) {
  EZ_ASSIGN(PriceTable table, PriceTable::parse(json));
  std::lock_guard lock(mutex_);
  if (told_) table = told_->with(table);
  EZ_TRY(keep(kTold, table));
  told_ = std::make_shared<const PriceTable>(std::move(table));
  combine();
  return {};
}

}  // namespace ez::models
