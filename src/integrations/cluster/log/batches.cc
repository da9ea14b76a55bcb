#include "cluster/log/batches.h"

#include "cluster/store/fields.h"
#include "log/crc32c.h"
#include "log/log.h"
#include "storage/zstd_stream.h"

namespace ez::cluster {
namespace {

enum BatchForm : std::uint64_t { kPlainBatch = 1, kPackedBatch = 2 };

constexpr std::size_t kPackBatchFromBytes = 2048;
constexpr std::size_t kInlineBatchBytes = 64 * 1024;  // so that a page of entries is bounded
constexpr std::size_t kBatchPartBytes = kMaxTransactionBytes / 2;
constexpr std::size_t kDecodedPageBytes = 16 * 1024 * 1024;

}  // namespace

Result<Entry> Batches::prepare(const Batch& batch, Term& term) const {
  FieldWriter content;
  content.number(batch.first).number(batch.epoch.value);
  for (const std::string& record : batch.records) content.text(record);
  const bool packed = content.bytes.size() >= kPackBatchFromBytes;
  const std::string body = packed ? storage::zstd_pack(content.bytes) : std::move(content.bytes);
  const bool whole = body.size() <= kInlineBatchBytes;
  FieldWriter value;
  value.number(packed ? kPackedBatch : kPlainBatch).number(log::crc32c(0, body)).text(whole ? body : "");
  for (std::size_t offset = 0; !whole && offset < body.size(); offset += kBatchPartBytes) {
    const std::string key = part_key(batch.last()) + "/" + term.unique_name();
    EZ_TRY(term.advance(key, "", body.substr(offset, kBatchPartBytes)));
    value.text(key);
  }
  return Entry{batch_key(batch.last()), std::move(value.bytes)};
}

Result<Batch> Batches::decode(const Entry& entry) const {
  const auto damaged = [&entry] {
    return Error(Code::LogDamaged, "the entry " + entry.key + " of the cluster's store is damaged",
                 "Restore the store from a backup.");
  };
  FieldReader value(entry.value);
  const std::uint64_t form = value.number();
  if (form > kPackedBatch)
    return Error(Code::LogFormatNewer, "the entry " + entry.key + " has an unknown form");
  const std::uint64_t checksum = value.number();
  std::string body(value.text());
  while (value.more()) {
    EZ_ASSIGN(const std::string part, store_.get(std::string(value.text())));
    body += part;
  }
  if (value.failed() || form == 0 || log::crc32c(0, body) != checksum) return damaged();
  if (form == kPackedBatch) {
    EZ_ASSIGN(body, storage::zstd_unpack(body, log::kMaxOutstandingBytes, Code::LogDamaged));
  }
  FieldReader content(body);
  Batch batch;
  batch.first = content.number();
  batch.epoch = Epoch{content.number()};
  while (content.more()) batch.records.emplace_back(content.text());
  if (content.failed() || batch.records.empty() || batch_key(batch.last()) != entry.key) return damaged();
  return batch;
}

Result<std::vector<Batch>> Batches::read(std::uint64_t index, std::size_t limit) const {
  // etcd walks the whole range, whatever the limit.
  EZ_ASSIGN(const auto entries, store_.range({batch_key(index), batch_key(index + kMaxBatchRecords)}, limit));
  std::vector<Batch> batches;
  std::size_t bytes = 0;
  for (const Entry& entry : entries) {
    EZ_ASSIGN(Batch batch, decode(entry));
    if (batch.first > index) break;
    index = batch.last() + 1;
    for (const std::string& record : batch.records) bytes += record.size();
    batches.push_back(std::move(batch));
    if (bytes > kDecodedPageBytes) break;
  }
  return batches;
}

std::vector<KeyRange> Batches::before(std::uint64_t index) const {
  return {{batch_key(0), batch_key(index)}, {part_key(0), part_key(index)}};
}

}  // namespace ez::cluster
