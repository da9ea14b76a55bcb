#include "api/mcp_trust_store.h"

#include <algorithm>

#include "base/json.h"
#include "security/crypto/private_file.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxMcpTrustBytes = 4 * 1024 * 1024;

Result<Value> read_mcp_trust(const std::string& path) {
  if (security::is_absent(path)) return Value(Value::Map{});
  EZ_ASSIGN(const std::string text, security::read_private_file(path, kMaxMcpTrustBytes));
  auto json = parse_json(text);
  if (json.ok() && json->is_map() &&
      std::ranges::all_of(json->as_map(), [](const auto& each) { return each.second.is_map(); }))
    return json;
  return Error(Code::IoFailed, "mcp-trust.json in the data directory is damaged",
               "Restore it from a backup, or remove it and trust again. Then restart the server.");
}

}  // namespace

McpTrustStore::McpTrustStore(const std::string& data)
    : path_(data + "/mcp-trust.json"), namespaces_(read_mcp_trust(path_)) {}

Result<Value> McpTrustStore::of(const std::string& name_space) const {
  const std::lock_guard lock(mutex_);
  if (!namespaces_.ok()) return namespaces_.error();
  const Value* records = namespaces_->find(name_space);
  return records == nullptr ? Value(Value::Map{}) : *records;
}

Status McpTrustStore::set(const std::string& name_space, const std::string& repository, const Value& record) {
  const std::lock_guard one_writer(writing_);
  EZ_ASSIGN(const Value before, of(name_space));
  Value::Map records = before.as_map();
  std::erase_if(records, [&](const auto& each) { return each.first == repository; });
  if (!record.is_null()) records.emplace_back(repository, record);
  Value all = *namespaces_;
  all.set(name_space, std::move(records));
  const std::string text = to_json(all);
  if (text.size() > kMaxMcpTrustBytes)
    return Error(Code::PayloadTooLarge, "too many repositories are trusted",
                 "Remove some with `ez mcp untrust`.");
  EZ_TRY(security::replace_private_file(path_, text));
  const std::lock_guard lock(mutex_);
  namespaces_ = std::move(all);
  return {};
}

}  // namespace ez::api
