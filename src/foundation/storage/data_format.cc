#include "storage/data_format.h"

#include <algorithm>

#include "base/json.h"
#include "security/crypto/private_file.h"

namespace ez::storage {

std::vector<FormatChange> format_changes(const DataFormat& from, const DataFormat& to) {
  std::map<std::string, FormatChange> parts;
  for (const auto& [part, version] : from.parts) parts[part].from = version;
  for (const auto& [part, version] : to.parts) parts[part].to = version;
  std::vector<FormatChange> changes;
  for (const auto& [part, change] : parts) {
    if (change.from != change.to) changes.push_back({part, change.from, change.to});
  }
  return changes;
}

bool is_newer(const DataFormat& format, const DataFormat& other) {
  const std::vector<FormatChange> changes = format_changes(format, other);
  return std::any_of(changes.begin(), changes.end(),
                     [](const FormatChange& change) { return change.from > change.to; });
}

std::string writer_text(const DataFormat& format) {
  return format.version.empty() ? "an earlier ez" : "ez " + format.version;
}

Result<DataFormat> read_data_format(const std::string& folder) {
  const std::string path = folder + "/" + kDataFormatFile;
  if (security::is_absent(path)) return DataFormat{};
  EZ_ASSIGN(const std::string text, security::read_private_file(path));
  const Error damaged(Code::DataDirUnusable, path + " is damaged",
                      "Remove the file: the next start takes a snapshot and writes it anew.");
  const Result<Value> document = parse_json(text);
  const Value* parts = document.ok() ? document->find("formats") : nullptr;
  if (parts == nullptr || !parts->is_map()) return damaged;
  DataFormat format;
  format.version = document->string_or("version", "");
  for (const auto& [part, version] : parts->as_map()) {
    if (!version.is_int() || version.as_int() < 1) return damaged;
    format.parts[part] = version.as_int();
  }
  return format;
}

Status write_data_format(const std::string& folder, const DataFormat& format) {
  const Value document(Value::Map{{"version", Value(format.version)},
                                  {"formats", Value(Value::Map(format.parts.begin(), format.parts.end()))}});
  return security::replace_private_file(folder + "/" + kDataFormatFile, to_json(document) + "\n");
}

}  // namespace ez::storage
