#include "backup/repository/manifest.h"

#include <algorithm>

#include "base/clock.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/rfc3339.h"
#include "base/sha256.h"
#include "cluster/store/fields.h"
#include "security/crypto/primitives.h"

namespace ez::backup {
namespace {

constexpr int kBackupFormat = 1;
constexpr std::size_t kMaxManifestList = 500'000, kMaxManifestText = 64 << 10;
constexpr std::string_view kBackupIdSample = "20261227-084832-123abcd";

}  // namespace

std::string encode_item(const Item& item) {
  cluster::FieldWriter out;
  out.text(item.name).number(item.bytes).number(item.stamp).number(item.padding).text(item.small);
  out.number(item.chunks.size());
  for (const std::string& chunk : item.chunks) out.text(chunk);
  return std::move(out.bytes);
}

Result<std::vector<Item>> decode_items(std::string_view page) {
  std::vector<Item> items;
  for (cluster::FieldReader in(page); in.more();) {
    Item item{std::string(in.text()), in.number(), in.number(), in.number(), std::string(in.text())};
    for (std::uint64_t left = in.number(); left > 0 && !in.failed(); --left)
      item.chunks.emplace_back(in.text());
    if (in.failed() || !std::ranges::all_of(item.chunks, is_sha256_hex))
      return Error(Code::BackupDamaged, "a page of the index is malformed");
    items.push_back(std::move(item));
  }
  return items;
}

bool is_contained_path(const std::string& name) {
  return !name.empty() && !name.starts_with('/') && name.find('\0') == name.npos &&
         ("/" + name + "/").find("/../") == name.npos;
}

Value Manifest::view() const {
  Value::List absent;
  for (const auto& file : left_out) absent.emplace_back(file.first);
  return Value::Map{{"id", id},
                    {"source", source},
                    {"kind", of_cluster ? "cluster" : "server"},
                    {"reason", reason},
                    {"version", version},
                    {"encrypted", !key_id.empty()},
                    {"taken_at", format_time(taken_ms)},
                    {"took_ms", took_ms},
                    {"items", items},
                    {"bytes", bytes},
                    {"added_bytes", added_bytes},
                    {"left_out", std::move(absent)},
                    {"notes", Value::List(notes.begin(), notes.end())}};
}

std::string Manifest::encode() const {
  Value::Map pages;
  for (const auto& [part, ids] : parts) pages.emplace_back(part, Value::List(ids.begin(), ids.end()));
  Value document = view();
  document.set("format", kBackupFormat);
  document.set("key_id", key_id);
  document.set("audit_public_key", audit_public_key);
  document.set("parts", std::move(pages));
  document.set("left_out", Value::Map(left_out.begin(), left_out.end()));
  return to_json(document);
}

Result<Manifest> Manifest::decode(std::string_view text) {
  const Error malformed(Code::BackupDamaged, "it is malformed");
  const auto document = parse_json(text);
  if (!document.ok() || !document->is_map()) return malformed;
  if (document->int_or("format", 0) > kBackupFormat)
    return Error(Code::VersionBarrier, "a newer ez wrote it", "Use that ez.");
  Fields fields(*document, "", false);
  Manifest manifest;
  manifest.id = fields.need_string("id");
  manifest.source = fields.need_string("source");
  manifest.of_cluster = fields.need_string("kind") == "cluster";
  manifest.reason = fields.string("reason");
  manifest.version = fields.string("version");
  manifest.key_id = fields.string("key_id");
  manifest.audit_public_key = fields.string("audit_public_key");
  manifest.taken_ms = parse_rfc3339(fields.need_string("taken_at")).value_or(0);
  manifest.took_ms = fields.need_number("took_ms", 0, INT64_MAX);
  manifest.items = fields.need_number("items", 1, INT64_MAX);
  manifest.bytes = fields.need_number("bytes", 0, INT64_MAX);
  manifest.added_bytes = fields.need_number("added_bytes", 0, INT64_MAX);
  manifest.notes = fields.lines("notes", kMaxManifestList, kMaxManifestText);
  const Value absent = fields.map("left_out"), listed = fields.map("parts");
  if (!fields.done().ok()) return malformed;
  for (const auto& [name, fingerprint] : absent.as_map()) {
    if (!fingerprint.is_string() || !is_contained_path(name)) return malformed;
    manifest.left_out[name] = fingerprint.as_string();
  }
  Fields pages(listed);
  for (const auto& part : listed.as_map()) {
    const auto& ids = manifest.parts[part.first] =
        pages.lines(part.first, kMaxManifestList, kMaxManifestText);
    if (!std::ranges::all_of(ids, is_sha256_hex)) return malformed;
  }
  if (!pages.done().ok()) return malformed;
  return manifest;
}

std::string new_backup_id() {
  std::string id;
  for (const char c : format_time(system_clock().now_ms())) {
    if (c >= '0' && c <= '9') id += c;
    if (c == 'T' || c == '.') id += '-';
  }
  return (id + sha256_hex(security::random_bytes(16))).substr(0, kBackupIdSample.size());
}

bool is_backup_id(std::string_view text) {
  return text.size() == kBackupIdSample.size() && text.find_first_not_of("0123456789abcdef-") == text.npos;
}

}  // namespace ez::backup
