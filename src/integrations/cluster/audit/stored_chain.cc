#include "cluster/audit/stored_chain.h"

#include "base/random.h"
#include "cluster/store/fields.h"
#include "security/audit/archive.h"
#include "security/crypto/keyring.h"
#include "storage/zstd_stream.h"

namespace ez::cluster {
namespace {

using security::Seal;
using security::SealKind;

// A copy of the store in the order of these keys is a whole chain, even while members write.
constexpr char kArchiveHeadKey[] = "audit/archive-head", kArchivedKeys[] = "audit/archived/";
constexpr char kAuditHeadKey[] = "audit/head", kAuditKeyKey[] = "audit/key";
constexpr char kOpenBatchKeys[] = "audit/open/", kAuditSegmentKeys[] = "audit/segment/";

constexpr std::uint64_t kPackFromRecords = 2'000;
constexpr std::int64_t kPackFromAgeMs = 24 * 3'600'000;
constexpr std::size_t kStoredSegmentBytes = 16 * 1024 * 1024;
constexpr std::size_t kAuditBatchesPerPage = 128;

std::uint64_t first_record_of(const Entry& entry) {
  return leading_number(std::string_view(entry.key).substr(entry.key.rfind('/') + 1));
}

// Without its line end.
std::string_view closing_line(std::string_view lines) {
  if (lines.ends_with('\n')) lines.remove_suffix(1);
  return lines.substr(lines.rfind('\n') + 1);
}

Result<std::string> unpack_audit(std::string_view packed) {
  return storage::zstd_unpack(packed, security::kMaxAuditSegmentBytes, Code::AuditDamaged);
}

struct StoredSegment {
  explicit StoredSegment(FieldReader in) : object(in.text()), checkpoint(in.text()) {}
  [[nodiscard]] std::uint64_t last() const {
    return security::parse_seal_line(checkpoint).value_or(Seal{}).link.seq;
  }

  std::string object;
  std::string checkpoint;  // its closing line
};

Result<std::string> load_audit_object(storage::ObjectStore& objects, const std::string& name) {
  const auto packed = objects.get(name);
  if (packed.ok()) return unpack_audit(*packed);
  const Code code = packed.error().code();
  if (code != Code::BlobNotFound && code != Code::BlobDamaged) return packed.error();
  return Error(Code::AuditDamaged, "the object " + name + " is missing or changed");
}

}  // namespace

Status StoredChain::load_key() {
  const auto sealer = security::master_key_of(backing_.secret);
  EZ_ASSIGN(std::string sealed, store_.get(kAuditKeyKey));
  if (sealed.empty()) {
    EZ_ASSIGN(sealed, sealer->wrap(key_.private_pem()));
    EZ_TRY(store_.commit(
        {.conditions = {backing_.charter, {kAuditKeyKey, ""}}, .puts = {{kAuditKeyKey, sealed}}}));
    EZ_ASSIGN(sealed, store_.get(kAuditKeyKey));
  }
  EZ_ASSIGN(const std::string pem, sealer->unwrap(sealed));
  EZ_ASSIGN(key_, security::Key::from_pem(pem));
  return {};
}

// The head is read last, so that a busy member has the least time to move it.
Status StoredChain::load_head() {
  EZ_TRY(load_key());
  EZ_ASSIGN(head_line_, store_.get(kAuditHeadKey));
  const auto head = security::signed_seal(closing_line(head_line_), SealKind::kHead, key_);
  head_ = head.value_or(Seal{SealKind::kHead, {}});
  if (!head || !end_found_) EZ_TRY(find_end());
  damaged_ = !head && (head_.link.seq > 0 || !head_line_.empty());
  current_ = true;
  return {};
}

// The chain may go beyond its head: after a restore, or when the head is damaged.
Status StoredChain::find_end() {
  const std::uint64_t promised = head_.link.seq;
  const auto reach = [this](std::string_view line) {
    const auto end = security::signed_seal(line, SealKind::kCheckpoint, key_);
    if (end && end->link.seq > head_.link.seq) head_.link = end->link;
  };
  EZ_ASSIGN(const auto batches, store_.list(kOpenBatchKeys));
  if (const auto lines = unpack_audit(batches.empty() ? "" : batches.back().value); lines.ok())
    reach(closing_line(*lines));
  EZ_ASSIGN(const auto segments, store_.list(kAuditSegmentKeys));
  if (!segments.empty()) reach(StoredSegment(FieldReader(segments.back().value)).checkpoint);
  EZ_ASSIGN(const std::string present, store_.get(kAuditHeadKey));
  end_found_ = head_.link.seq == promised || present != head_line_;  // then another member has found it
  return {};
}

Result<bool> StoredChain::append(const std::vector<std::string>& records, Transaction also) {
  if (!current_) EZ_TRY(load_head());
  Seal seal{SealKind::kCheckpoint, head_.link, head_.first, system_clock().now_ms()};
  std::string lines = seal.link.seq == 0 ? security::seal_line(seal, key_) : "";
  const auto add = [&](std::string_view fields) {
    seal.link = security::next_link(seal.link, fields);
    lines += security::record_line(seal.link, fields);
  };
  if (damaged_) {
    add(security::record_fields(
        {.principal = "ez",
         .action = "audit.damaged",
         .reason = "the head in the store was missing, or not signed with the cluster's key"},
        seal.at_ms));
  }
  for (const std::string& fields : records) add(fields);
  lines += security::seal_line(seal, key_);
  seal.kind = SealKind::kHead;
  const std::string head_line = security::seal_line(seal, key_);
  const std::string batch = kOpenBatchKeys + sortable(head_.link.seq + 1);
  also.conditions.insert(also.conditions.end(), {backing_.charter, Entry{kAuditHeadKey, head_line_}});
  also.puts.insert(also.puts.end(),
                   {Entry{batch, storage::zstd_pack(lines)}, Entry{kAuditHeadKey, head_line}});
  current_ = false;
  EZ_ASSIGN(current_, store_.commit(also));
  head_line_ = head_line;
  head_ = seal;
  damaged_ = false;
  return current_;
}

Result<security::AuditView> StoredChain::view(security::AuditPart part) {
  const bool archive = part == security::AuditPart::kArchive;
  EZ_TRY(load_key());
  security::AuditView found{.key = key_};
  // In this order: a batch that is packed meanwhile is then in a segment.
  EZ_ASSIGN(found.head, store_.get(archive ? kArchiveHeadKey : kAuditHeadKey));
  std::vector<Entry> batches;
  if (!archive) {
    EZ_ASSIGN(batches, store_.list(kOpenBatchKeys));
  }
  EZ_ASSIGN(const auto segments, store_.list(archive ? kArchivedKeys : kAuditSegmentKeys));
  const auto first_in = [](std::string_view head) {
    return security::parse_seal_line(head).value_or(Seal{}).first;
  };
  if (!archive && !segments.empty() && first_record_of(segments.front()) > first_in(found.head)) {
    EZ_ASSIGN(const std::string head, store_.get(kAuditHeadKey));
    if (first_in(head) != first_in(found.head))
      return Error(Code::Overloaded, "old audit records are expiring just now");
  }
  for (const Entry& entry : segments) {
    found.segments.push_back(
        {entry.key, first_record_of(entry), 0,
         [objects = backing_.objects.get(), name = StoredSegment(FieldReader(entry.value)).object] {
           return load_audit_object(*objects, name);
         }});
  }
  const std::uint64_t packed =
      segments.empty() ? 0 : StoredSegment(FieldReader(segments.back().value)).last();
  for (Entry& entry : batches) {
    if (const std::uint64_t first = first_record_of(entry); first > packed)
      found.segments.push_back(
          {entry.key, first, 0, [bytes = std::move(entry.value)] { return unpack_audit(bytes); }});
  }
  return found;
}

Result<bool> StoredChain::pack(std::int64_t now_ms) {
  KeyRange rest = KeyRange::below(kOpenBatchKeys);
  EZ_ASSIGN(const auto oldest, store_.range(rest, 1));
  if (oldest.empty()) return false;
  EZ_ASSIGN(const std::string head, store_.get(kAuditHeadKey));
  const auto begun = unpack_audit(oldest.front().value);
  const Seal start = security::parse_seal_line(begun.ok() ? closing_line(*begun) : "").value_or(Seal{});
  if (security::parse_seal_line(head).value_or(Seal{}).link.seq <
          first_record_of(oldest.front()) + kPackFromRecords &&
      start.at_ms > now_ms - kPackFromAgeMs)
    return false;

  // A segment begins with the checkpoint before it, so that it verifies once the older ones have expired.
  EZ_ASSIGN(const auto segments, store_.list(kAuditSegmentKeys));
  const StoredSegment previous{FieldReader(segments.empty() ? std::string_view() : segments.back().value)};
  std::string lines = segments.empty() ? "" : previous.checkpoint + "\n", checkpoint;
  const std::string first = sortable(previous.last() + 1);
  rest.from += first;
  for (bool more = true; more && lines.size() < kStoredSegmentBytes;) {
    EZ_ASSIGN(const auto page, store_.range(rest, kAuditBatchesPerPage));
    more = page.size() == kAuditBatchesPerPage;
    for (const Entry& entry : page) {
      const auto batch = unpack_audit(entry.value);
      lines += batch.ok() ? *batch : entry.key + " was damaged\n";  // verification goes on finding it
      if (batch.ok()) checkpoint = closing_line(*batch);
      rest.from = KeyRange::only(entry.key).to;
    }
  }
  if (checkpoint.empty()) return false;
  const std::string object = "audit/" + first + "-" + sortable(system_random().next());
  const Entry named{kAuditSegmentKeys + first, FieldWriter().text(object).text(checkpoint).bytes};
  EZ_TRY(backing_.objects->put(object, storage::zstd_pack(lines)));
  EZ_TRY(store_.commit({.conditions = {oldest.front(), {named.key, ""}},
                        .puts = {named},
                        .erases = {KeyRange{kOpenBatchKeys, rest.from}}}));
  EZ_ASSIGN(const std::string winner, store_.get(named.key));
  if (winner == named.value) return true;
  EZ_TRY(backing_.objects->remove(object));
  return false;
}

// The newest segment stays: the next one begins with its checkpoint.
Result<bool> StoredChain::expire(std::int64_t before_ms, bool archive) {
  EZ_ASSIGN(const auto oldest, store_.range(KeyRange::below(kAuditSegmentKeys), 2));
  if (oldest.size() < 2) return false;
  const Entry& entry = oldest.front();
  const StoredSegment segment{FieldReader(entry.value)};
  EZ_TRY(load_key());
  const auto end = security::signed_seal(segment.checkpoint, SealKind::kCheckpoint, key_);
  if (!end || end->at_ms > before_ms) return false;
  Transaction change{.conditions = {entry}, .erases = {KeyRange::only(entry.key)}};
  if (archive) {
    EZ_ASSIGN(const std::string line, store_.get(kArchiveHeadKey));
    const auto head = security::signed_seal(closing_line(line), SealKind::kHead, key_);
    const Seal next{SealKind::kHead, end->link, head ? head->first : first_record_of(entry), end->at_ms};
    change.puts = {{kArchivedKeys + sortable(first_record_of(entry)), entry.value},
                   {kArchiveHeadKey, security::seal_line(next, key_)}};
  }
  EZ_TRY(load_head());
  head_.first = end->link.seq + 1;
  const std::string record =
      security::record_fields(security::expiry_event(head_.first, archive), system_clock().now_ms());
  EZ_ASSIGN(const bool done, append({record}, std::move(change)));
  if (done && !archive) EZ_TRY(backing_.objects->remove(segment.object));
  return done;
}

}  // namespace ez::cluster
