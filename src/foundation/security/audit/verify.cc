#include "security/audit/verify.h"

#include <filesystem>

#include "security/audit/segments.h"

namespace ez::security {
namespace {

constexpr std::size_t kMaxAuditFindings = 100;

std::string records_are(std::uint64_t from, std::uint64_t to) {
  if (from >= to) return "record " + std::to_string(to) + " is";
  return "records " + std::to_string(from) + " to " + std::to_string(to) + " are";
}

// Takes the head, then the lines in their order. After a finding it picks the chain up again, so that each
// place of damage is told once.
class ChainVerifier {
 public:
  ChainVerifier(const Key& key, std::optional<ChainLink> noted) : key_(key), noted_(std::move(noted)) {}

  Status read(const AuditSegment& segment, bool is_last) {
    const std::string& path = segment.path;
    file_ = std::filesystem::path(path).filename().string();
    line_ = 0;
    constexpr int kMaxOverlongPieces = 64;
    int overlong = 0;
    const auto visit = [&](std::string_view line) {
      take(line);
      return line.size() <= kMaxAuditLineBytes || ++overlong < kMaxOverlongPieces;
    };
    const auto torn = read_audit_lines(segment, visit);
    if (!torn.ok()) {
      if (torn.error().code() != Code::AuditDamaged) return torn.error();
      ++line_;
      found(torn.error().message());
      return {};
    }
    if (overlong == kMaxOverlongPieces) {
      return Error(Code::InvalidArgument, path + " is no audit record: its lines are far too long",
                   "Name a file that `ez audit export` wrote, or an audit folder.");
    }
    if (*torn > 0 && !is_last) take("");  // the very last line may be written just now
    return {};
  }

  AuditVerdict finish() {
    ++line_;
    if (!head_) {
      verdict_.findings.push_back(
          {"head", 1, last_.seq + 1, "there is no head signed with this key, so the end may be cut off"});
    } else if (last_.seq < head_->link.seq) {
      found("the end is cut off: " + records_are(last_.seq + 1, head_->link.seq) + " missing");
    } else if (!head_reached_) {
      found("the checkpoint of record " + std::to_string(head_->link.seq) + " is missing");
    }
    if (noted_) found("the chain does not pass through the noted checkpoint", noted_->seq);
    return std::move(verdict_);
  }

 private:
  void take(std::string_view line) {
    ++line_;
    if (const auto record = parse_record_line(line)) return take_record(*record);
    const auto seal = parse_seal_line(line);
    if (!seal) {
      found("this line is changed: it is neither a record nor a checkpoint");
      lost_ = true;
    } else if (!is_signed_by(line, key_)) {
      found("this checkpoint is changed, or signed with another key");
    } else if (seal->kind == SealKind::kCheckpoint) {
      take_checkpoint(seal->link);
    } else if (head_ || begun_) {
      found("a head stands among the records");
    } else {
      head_ = seal;
    }
  }

  void take_record(const RecordLine& record) {
    ++verdict_.records;
    const ChainLink due = next_link(last_, record.fields);
    const bool fits =
        due.hash == record.hash || (computed_ && next_link(*computed_, record.fields).hash == record.hash);
    const bool is_next = record.seq == due.seq;
    if (fits != is_next) found(records_are(due.seq, due.seq) + " changed");
    if (!fits && !is_next) tell_jump(record.seq - 1);
    if (record.fields.find(R"(,"principal":"ez","action":"audit.damaged",)") != std::string_view::npos)
      found(record.fields.find(R"("resource":"member/)") == std::string_view::npos
                ? "the server found the end or the head damaged when it started"
                : "a member found its own records damaged before they entered the cluster's chain",
            record.seq);
    move_to({fits ? due.seq : record.seq, std::string(record.hash)});
    if (is_next && !fits) computed_ = due;
  }

  void take_checkpoint(const ChainLink& link) {
    const bool after_expired = !begun_ && head_ && link.seq < head_->first;
    if (link.seq != last_.seq) {
      if (!after_expired) tell_jump(link.seq);
    } else if (link != last_ && link != computed_) {
      const std::uint64_t from = verdict_.signed_up_to.seq + 1;
      found(records_are(from, link.seq) + " not what was signed", from);
    }
    if (head_ && link == head_->link) head_reached_ = true;
    verdict_.signed_up_to = link;
    move_to(link);
  }

  void tell_jump(std::uint64_t to) {
    if (lost_ && to > last_.seq && to <= last_.seq + 2) return;  // the line before held them
    const std::uint64_t from = !begun_ && head_ ? head_->first : last_.seq + 1;
    found(to > last_.seq ? records_are(from, to) + " missing" : "this line is repeated or out of order",
          from);
  }

  void move_to(ChainLink link) {
    if (noted_ == link) noted_.reset();
    last_ = std::move(link);
    computed_.reset();
    begun_ = true;
    lost_ = false;
  }

  void found(std::string what, std::optional<std::uint64_t> seq = {}) {
    if (verdict_.findings.size() < kMaxAuditFindings)
      verdict_.findings.push_back({file_, line_, seq.value_or(last_.seq + 1), std::move(what)});
  }

  const Key& key_;
  std::optional<ChainLink> noted_;  // until it is passed
  std::optional<Seal> head_;
  ChainLink last_;
  std::optional<ChainLink> computed_;  // of a changed record: the change may be in its hash
  bool begun_ = false, lost_ = false, head_reached_ = false;
  std::string file_;
  std::uint64_t line_ = 0;
  AuditVerdict verdict_;
};

}  // namespace

Result<AuditVerdict> verify_audit(const std::string& path, const Key& key,
                                  const std::optional<ChainLink>& noted) {
  AuditView view{.segments = {AuditSegment{path}}};
  if (std::error_code failed; std::filesystem::is_directory(path, failed)) {
    EZ_ASSIGN(view, view_audit_folder(path));
  }
  return verify_audit(view, key, noted);
}

Result<AuditVerdict> verify_audit(const AuditView& view, const Key& key,
                                  const std::optional<ChainLink>& noted) {
  ChainVerifier verifier(key, noted);
  EZ_TRY(
      verifier.read({.path = "head", .load = [&view]() -> Result<std::string> { return view.head; }}, false));
  for (const AuditSegment& segment : view.segments)
    EZ_TRY(verifier.read(segment, &segment == &view.segments.back()));
  return verifier.finish();
}

Value verdict_view(const AuditVerdict& verdict, const Key& key) {
  Value::List findings;
  for (const AuditFinding& finding : verdict.findings) {
    findings.emplace_back(Value::Map{{"file", finding.file},
                                     {"line", static_cast<std::int64_t>(finding.line)},
                                     {"seq", static_cast<std::int64_t>(finding.seq)},
                                     {"what", finding.what}});
  }
  return Value::Map{{"intact", verdict.findings.empty()},
                    {"records", static_cast<std::int64_t>(verdict.records)},
                    {"signed_up_to", static_cast<std::int64_t>(verdict.signed_up_to.seq)},
                    {"checkpoint", link_text(verdict.signed_up_to)},
                    {"public_key", key.public_pem()},
                    {"findings", std::move(findings)}};
}

}  // namespace ez::security
