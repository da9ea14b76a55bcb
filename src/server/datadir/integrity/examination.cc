#include "datadir/integrity/examination.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/json.h"
#include "base/split.h"
#include "cluster/member/backing.h"
#include "datadir/format/data_formats.h"
#include "datadir/integrity/diagnosis.h"
#include "datadir/integrity/looking.h"
#include "datadir/integrity/mismatches.h"
#include "log/disk_posix.h"
#include "log/inspect.h"
#include "security/crypto/private_file.h"
#include "storage/data_upgrade.h"
#include "storage/history.h"

namespace ez::datadir {
namespace {

constexpr std::size_t kMaxAcceptedBytes = 256 << 20;
constexpr std::size_t kMaxPriceBytes = 64 << 20;

bool is_directory_locked(const std::string& data) {
  return std::ranges::any_of(std::array{"/log/LOCK", "/cluster.lock"}, [&data](const char* name) {
    const auto lock = log::posix_disk().lock_existing(data + name);
    return !lock.ok() && lock.error().code() == Code::DataDirLocked;
  });
}

std::string log_summary(const log::LogReport& report) {
  std::string text = std::to_string(report.records) + " records";
  if (report.records > 0)
    text += " (" + std::to_string(report.first_index.value) + " to " +
            std::to_string(report.last_index.value) + ")";
  text += ", " + std::to_string(report.segments.size()) + " segments, " +
          std::to_string(report.snapshots.size()) + " snapshots, " + size_text(report.file_bytes);
  return report.locked ? text + "; " + report.lock_holder : text;
}

// Gives its mark; the damage of a queue is left to the comparison, which sets it aside.
std::optional<StoreMark> examine_log(Examination& exam, const std::string& name) {
  if (!holds_log(exam.path(name))) return std::nullopt;
  const auto report = log::inspect(log::posix_disk(), exam.path(name));
  if (!report.ok()) return StoreMark{.unreadable = named_message(report.error())};
  if (report->healthy()) exam.tell(name, log_summary(*report));
  if (report->torn_bytes > 0 && !report->locked) {
    exam.remarks.push_back({storage::DataVerdict::kNotice, name,
                            "ends in an unfinished write of " + size_text(report->torn_bytes) + " in " +
                                report->torn_file + ", which was never acknowledged",
                            "Nothing to do: the next start cuts it."});
  }
  StoreMark mark{report->segments.empty() ? "" : std::to_string(report->segments.front().header.log_id),
                 static_cast<std::int64_t>(report->last_index.value)};
  for (const log::Damage& damage : report->damage) {
    const std::string text = named_message(damage.error());
    if (report->locked) {  // what a running server writes just now may look unfinished
      exam.remarks.push_back({storage::DataVerdict::kNotice, name, text, "Stop the server and look again."});
      if (exam.noted) mark.position = std::max(mark.position, exam.noted->position(name));
    } else if (mark.unreadable.empty()) {
      mark.unreadable = text;
    } else {
      exam.remarks.push_back({storage::DataVerdict::kBad, name, text, ""});
    }
  }
  return mark;
}

Status check_database(const Examination& exam, const std::string& name, std::string& summary) {
  EZ_ASSIGN(const auto database, look_into_database(exam.data, name, exam.server_runs));
  if (!database) return {};
  EZ_TRY(database->check());
  if (name == "identity.db") {
    std::int64_t damaged = 0;
    for (const std::string table : {"accounts", "keys", "sessions"}) {
      EZ_TRY(each_database_row(*database, "SELECT record FROM " + table, [&](const storage::Statement& row) {
        damaged += parse_json(row.text(0)).ok() ? 0 : 1;
      }));
    }
    if (damaged > 0) return Error(Code::IdentityStoreFailed, "identity.db has damaged records");
    EZ_ASSIGN(const std::int64_t accounts, database_number(*database, "SELECT count(*) FROM accounts"));
    summary = std::to_string(accounts) + " accounts";
  } else if (name == "history.db") {
    EZ_TRY(storage::History::each_record(*database, exam.data_keys.get(), [](RunId, std::string_view) {}));
    EZ_ASSIGN(const std::int64_t runs, database_number(*database, "SELECT count(*) FROM runs"));
    summary = std::to_string(runs) + " finished runs, up to record " +
              std::to_string(exam.found.position(name)) + " of the log";
  }
  return {};
}

void examine_databases(Examination& exam) {
  for (const StoreKind& kind : store_kinds()) {
    const std::string name(kind.name);
    const auto mark = exam.found.stores.find(name);
    if (mark == exam.found.stores.end() || !mark->second.unreadable.empty()) continue;
    if (name.ends_with(".json")) {
      const auto text = security::read_private_file(exam.path(name), kMaxPriceBytes);
      if (!text.ok() || !parse_json(*text).ok()) mark->second.unreadable = name + " is damaged";
    }
    if (!name.ends_with(".db")) continue;
    std::string summary = name + " is sound";
    if (const Status sound = check_database(exam, name, summary); !sound.ok()) {
      mark->second.unreadable = named_message(sound.error());
    } else {
      exam.tell(std::string(kind.subject), summary);
    }
  }
}

void examine_format(Examination& exam) {
  const auto plan = storage::plan_upgrade(exam.data, {"", data_formats()});
  if (plan.ok()) return;
  exam.faults.push_back({.weight = Fault::Weight::kBlocks,
                         .subject = "formats",
                         .text = named_message(plan.error()),
                         .only_way = std::string(plan.error().hint())});
}

void read_accepted_losses(Examination& exam) {
  const auto text = security::read_private_file(exam.path(kAcceptedLossesFile), kMaxAcceptedBytes);
  if (!text.ok()) return;
  for (std::string& line : split_ended(*text, '\n')) exam.accepted.insert(std::move(line));
}

}  // namespace

Result<Examination> examine_stores(const std::string& data, const std::string& security_file) {
  EZ_TRY(check_restore_finished(data));
  Examination exam;
  exam.data = data;
  const std::string settings = security_file.empty() ? exam.path("security.yaml") : security_file;
  if (!security_file.empty() && security::is_absent(settings))
    return Error(Code::SecurityConfigInvalid, settings + ": there is no such file");
  EZ_ASSIGN(exam.security, security::SecurityFile::load(settings));
  exam.server_runs = is_directory_locked(data);
  exam.is_member = !security::is_absent(data + cluster::kMemberFile);
  // First: the stores of a running server are never behind an inventory that was read before them.
  const auto noted =
      exam.is_member ? Result<std::optional<Inventory>>(std::optional<Inventory>()) : read_inventory(data);
  if (noted.ok()) exam.noted = *noted;
  // The server may have been given a file that lies elsewhere.
  const bool as_noted = exam.noted && security::is_absent(settings);
  exam.found = take_inventory(data, as_noted ? exam.noted->usual : usual_places(exam.security), Look::kAll,
                              exam.server_runs);
  read_accepted_losses(exam);
  examine_format(exam);
  for (const std::string name : {"log", "queue"}) {
    if (auto mark = examine_log(exam, name)) exam.found.stores[name] = std::move(*mark);
  }
  examine_keys(exam);
  examine_databases(exam);
  examine_audit(exam);
  for (Fault& fault : find_mismatches(data, noted, exam.found, exam.server_runs)) {
    if (exam.is_member && (fault.subject == "log" || fault.subject == "blobs")) continue;
    if (fault.aside == std::vector<std::string>{"log"}) {
      fault.only_way =
          "Restore the directory from a backup; the page of that error has other ways. To give up "
          "all runs and workflows, move log/ away and run `ez recover`.";
    }
    exam.faults.push_back(std::move(fault));
  }
  examine_contents(exam);
  return exam;
}

std::vector<storage::DataFinding> examine_data(const std::string& data, const std::string& security_file) {
  auto exam = examine_stores(data, security_file);
  if (!exam.ok())
    return {{storage::DataVerdict::kBad, "settings", named_message(exam.error()),
             std::string(exam.error().hint())}};
  std::vector<storage::DataFinding> findings = std::move(exam->remarks);
  if (exam->faults.empty() && exam->found.find("log") == nullptr && !exam->is_member)
    findings.push_back({storage::DataVerdict::kGood, "log", "there is none yet", ""});
  if (!exam->noted && exam->found.find("log") != nullptr) {
    findings.push_back({storage::DataVerdict::kNotice, "inventory",
                        "there is none, so a store that is missing or older may go unnoticed",
                        "The next start writes it."});
  }
  for (const Fault& fault : exam->faults) {
    if (fault.weight == Fault::Weight::kNotice) {
      findings.push_back({storage::DataVerdict::kNotice, fault.subject, fault.text + "; " + fault.loss, ""});
    } else if (!fault.only_way.empty()) {
      findings.push_back({storage::DataVerdict::kBad, fault.subject, fault.text, fault.only_way});
    } else {
      findings.push_back(
          {storage::DataVerdict::kBad, fault.subject, fault.text,
           exam->is_member
               ? "Restore it from a backup."
               : "Restore the directory from one backup. With `ez recover` instead, " + fault.loss + "."});
    }
  }
  return findings;
}

}  // namespace ez::datadir
