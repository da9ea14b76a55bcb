// `ez upgrade`, `ez downgrade` and `ez recover`: what changes a data directory while no server runs on it.
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "cli/commands/backup.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "config/backup_command.h"
#include "forge/stored_tokens.h"
#include "log/disk_posix.h"
#include "log/inspect.h"
#include "security/crypto/private_file.h"
#include "storage/data_snapshots.h"
#include "storage/data_upgrade.h"
#include "storage/files.h"

namespace ez::cli {
namespace {

constexpr OptionSpec kUpgradeData{"--data", "DIR", "data directory (EZ_DATA; else ~/.local/state/ez)"};

Result<std::string> used_data_dir(const Arguments& arguments) {
  EZ_ASSIGN(std::string data, Session::data_dir(arguments));
  if (security::is_absent(data + "/log")) {
    return Error(Code::DataDirUnusable, data + " holds no log of ez",
                 "Name the directory with --data. A node of a cluster has none: use `ez backup`.");
  }
  return data;
}

// What root made here, the server's user could not open.
Status check_data_owner(const std::string& data) {
  struct stat info {};
  const bool found = ::stat((data + "/log").c_str(), &info) == 0 || ::stat(data.c_str(), &info) == 0;
  if (found && info.st_uid != ::geteuid()) {
    return Error(Code::DataDirUnusable, data + " belongs to another user",
                 "Run this as its owner: sudo -u '#" + std::to_string(info.st_uid) + "' ez …");
  }
  return {};
}

Result<std::unique_ptr<log::DiskLock>> lock_as_owner(const std::string& data) {
  EZ_TRY(check_data_owner(data));
  return log::posix_disk().lock(data + "/log/LOCK");
}

// The first damage of the logs in `folder`. Those that a server writes just now cannot be judged.
Status verify_data_logs(const std::string& folder) {
  for (const char* name : {"/log", "/queue"}) {
    if (security::is_absent(folder + name)) continue;
    EZ_ASSIGN(const log::LogReport report, log::inspect(log::posix_disk(), folder + name));
    if (!report.locked && !report.healthy()) return report.damage.front().error();
  }
  return {};
}

Value upgrade_view(const storage::UpgradePlan& plan) {
  Value::List changes;
  for (const storage::FormatChange& change : plan.changes) {
    changes.emplace_back(Value::Map{{"part", Value(change.part)},
                                    {"from", change.from == 0 ? Value() : Value(change.from)},
                                    {"to", Value(change.to)}});
  }
  return Value::Map{{"from", plan.found.version.empty() ? Value() : Value(plan.found.version)},
                    {"to", Value(plan.wanted.version)},
                    {"changes", Value(std::move(changes))}};
}

std::string upgrade_text(const std::string& data, const storage::UpgradePlan& plan) {
  const std::string head = data + " was written by " + printable(storage::writer_text(plan.found)) +
                           "; this is ez " + plan.wanted.version + ".\n";
  if (plan.changes.empty()) return head + "No format changes.\n";
  std::vector<std::vector<std::string>> rows{{"FORMAT", "FROM", "TO"}};
  for (const storage::FormatChange& change : plan.changes)
    rows.push_back({change.part, change.from == 0 ? "not recorded" : std::to_string(change.from),
                    std::to_string(change.to)});
  return head + table_text(rows);
}

Result<int> check_upgrade(Session& session, const Arguments& arguments, const std::string& data) {
  EZ_ASSIGN(const auto plan, storage::plan_upgrade(data, {session.ports.version, session.ports.formats}));
  EZ_TRY(verify_data_logs(data));
  EZ_ASSIGN(const std::uint64_t room, storage::free_bytes(data));
  std::uint64_t needed = 0;
  std::string text = upgrade_text(data, plan);
  if (!plan.changes.empty()) {
    EZ_ASSIGN(needed, storage::data_snapshot_bytes(data));
    text += "The next start takes a snapshot of " + size_text(needed) + " first; " +
            (needed > room ? "only " : "") + size_text(room) +
            " are free.\nThe earlier ez then needs `ez downgrade` to work here again.\n";
  }
  Value view = upgrade_view(plan);
  view.set("snapshot_bytes", static_cast<std::int64_t>(needed));
  view.set("free_bytes", static_cast<std::int64_t>(room));
  session.print_answer(arguments, view, text);
  return needed > room ? kExitNegative : kExitOk;
}

Result<int> discard_data_snapshots(Session& session, const Arguments& arguments, const std::string& data) {
  EZ_ASSIGN(const auto snapshots, storage::list_data_snapshots(data));
  Value::List names;
  std::string text = snapshots.empty() ? "There is no snapshot.\n" : "";
  for (const storage::DataSnapshot& snapshot : snapshots) {
    EZ_TRY(storage::remove_data_snapshot(data, snapshot.name));
    names.emplace_back(snapshot.name);
    text += "Removed the snapshot " + snapshot.name + ".\n";
  }
  session.print_answer(arguments, Value::Map{{"removed", Value(std::move(names))}}, text);
  return kExitOk;
}

// Null without --backup.
Result<Value> back_up_for_upgrade(const Session& session, const Arguments& arguments,
                                  const std::string& data) {
  if (!arguments.has("backup")) return Value();
  EZ_ASSIGN(const config::BackupSchedule schedule, read_backup_schedule(arguments));
  config::BackupCommand command;
  command.data = data;
  command.location = schedule.location;
  command.key_file = schedule.key_file;
  command.before_upgrade = true;
  return session.ports.backup(command);
}

Result<int> run_upgrade(Session& session, const Arguments& arguments) {
  EZ_TRY(read_backup_schedule(arguments));  // wrong options are refused before anything is locked
  if (arguments.has("check") + arguments.has("no-snapshot") + arguments.has("discard-snapshots") > 1)
    return Error(Code::InvalidArgument, "give only one of --check, --no-snapshot and --discard-snapshots");
  EZ_ASSIGN(const std::string data, used_data_dir(arguments));
  if (arguments.has("check")) return check_upgrade(session, arguments, data);
  EZ_ASSIGN(const Value backup, back_up_for_upgrade(session, arguments, data));
  EZ_ASSIGN(const auto lock, lock_as_owner(data));
  EZ_ASSIGN(const auto plan, storage::plan_upgrade(data, {session.ports.version, session.ports.formats}));
  if (arguments.has("discard-snapshots")) return discard_data_snapshots(session, arguments, data);
  std::string snapshot;
  if (arguments.has("no-snapshot")) {
    EZ_TRY(storage::write_data_format(data, plan.wanted));
  } else {
    EZ_ASSIGN(snapshot, storage::upgrade_data(data, plan, system_clock().now_ms()));
  }
  Value view = upgrade_view(plan);
  if (!backup.is_null()) view.set("backup", backup);
  view.set("snapshot", snapshot.empty() ? Value() : Value(snapshot));
  session.print_answer(
      arguments, view,
      (backup.is_null() ? "" : backup_text(backup)) + upgrade_text(data, plan) +
          (snapshot.empty() ? "" : "Took the snapshot " + snapshot + "; `ez downgrade` goes back to it.\n"));
  return kExitOk;
}

Result<int> show_data_snapshots(Session& session, const Arguments& arguments, const std::string& data) {
  EZ_ASSIGN(const auto snapshots, storage::list_data_snapshots(data));
  Value::List items;
  std::vector<std::vector<std::string>> rows{{"SNAPSHOT", "TAKEN", "WRITTEN BY"}};
  for (const storage::DataSnapshot& snapshot : snapshots) {
    const std::string& version = snapshot.format.version;
    items.emplace_back(Value::Map{{"name", Value(snapshot.name)},
                                  {"taken_at", Value(snapshot.taken_at)},
                                  {"version", version.empty() ? Value() : Value(version)}});
    rows.push_back({snapshot.name, snapshot.taken_at, storage::writer_text(snapshot.format)});
  }
  session.print_answer(arguments, Value::Map{{"items", Value(std::move(items))}},
                       snapshots.empty() ? "There is no snapshot.\n" : table_text(rows));
  return kExitOk;
}

// Without a name: the newest from before an upgrade that is still in effect.
Result<storage::DataSnapshot> downgrade_target(const std::string& data, const std::string& name) {
  EZ_ASSIGN(const auto snapshots, storage::list_data_snapshots(data));
  storage::DataFormat present;
  if (name.empty()) {
    EZ_ASSIGN(present, storage::read_data_format(data));
  }
  for (auto at = snapshots.rbegin(); at != snapshots.rend(); ++at) {
    const bool earlier =
        at->name.ends_with(storage::kBeforeUpgrade) && storage::is_newer(present, at->format);
    if (name.empty() ? earlier : at->name == name) return *at;
  }
  return Error(Code::WrongState,
               data + " has no snapshot " + (name.empty() ? "of older formats" : "named " + printable(name)),
               "`ez downgrade --list` shows those that it has.");
}

Result<int> run_downgrade(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string data, used_data_dir(arguments));
  if (arguments.has("list")) return show_data_snapshots(session, arguments, data);
  EZ_ASSIGN(const auto lock, lock_as_owner(data));
  EZ_ASSIGN(const std::string interrupted, storage::unfinished_restore(data));
  EZ_ASSIGN(const storage::DataSnapshot target, downgrade_target(data, arguments.text("to", interrupted)));
  EZ_TRY(verify_data_logs(data + "/snapshots/" + target.name));
  const std::string state =
      "as " + storage::writer_text(target.format) + " left it (" + target.name + ", " + target.taken_at + ")";
  if (!arguments.has("yes")) {
    return Error(Code::InvalidArgument,
                 "this makes " + data + " " + state +
                     "; runs, messages, accounts and secrets lose what happened since",
                 "Repeat it with --yes. The present state is kept as a snapshot.");
  }
  std::string kept;
  if (interrupted.empty()) {
    // forges.yaml stays as it is, while secrets.db goes back.
    for (const Error& error : forge::unseal_tokens(data))
      session.err << "note: " << printable(error.message()) << ". Repeat `ez forge add` afterwards.\n";
    EZ_ASSIGN(kept, storage::take_data_snapshot(data, storage::kBeforeDowngrade, system_clock().now_ms()));
  }
  EZ_TRY(storage::restore_data_snapshot(data, target.name));
  session.print_answer(
      arguments, Value::Map{{"restored", Value(target.name)}, {"kept", kept.empty() ? Value() : Value(kept)}},
      data + " is " + state + ". Start that ez now.\n" +
          (kept.empty() ? "" : "To undo this: ez downgrade --to " + kept + " --yes\n"));
  return kExitOk;
}

Result<int> run_recover(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  if (security::is_absent(data))
    return Error(Code::DataDirUnusable, "there is no " + data, "Name the directory with --data.");
  EZ_TRY(check_data_owner(data));
  const bool apply = arguments.has("yes");
  EZ_ASSIGN(const storage::Recovery recovery,
            session.ports.recover_data(data, arguments.text("security"), apply));
  Value::List losses;
  std::string text;
  for (const storage::Recovery::Loss& loss : recovery.losses) {
    losses.emplace_back(
        Value::Map{{"subject", loss.subject}, {"text", loss.text}, {"consequence", loss.consequence}});
    text += padded(loss.subject, 15) + printable(loss.text) + "\n" + padded("", 15) +
            "Going on: " + loss.consequence + ".\n";
  }
  const bool done = apply || losses.empty();
  if (!recovery.set_aside.empty()) text += "What was in the way is kept in " + recovery.set_aside + ".\n";
  text += losses.empty() ? "Nothing is lost in " + data + ".\n"
          : apply        ? "`ez up` starts with what is there.\n"
                         : "Nothing was changed. Restore a whole backup, or accept this loss with --yes.\n";
  session.print_answer(
      arguments,
      Value::Map{{"whole", done},
                 {"losses", std::move(losses)},
                 {"set_aside", recovery.set_aside.empty() ? Value() : Value(recovery.set_aside)}},
      text);
  return done ? kExitOk : kExitNegative;
}

}  // namespace

Command recover_command() {
  return {"recover",
          "Accept what a data directory has lost, so that a server starts on the rest",
          "  ez recover\n  ez recover --data /var/lib/ez --yes\n",
          {kUpgradeData,
           {"--security", "FILE", "the one that the server is given (DIR/security.yaml when it is there)"},
           {"--yes", "", "do it; without this it says what is lost"},
           {"--json", "", "as JSON"}},
          {},
          false,
          run_recover};
}

Command upgrade_command() {
  return {"upgrade",
          "Say what this ez would change in a data directory, or snapshot it and take it over",
          "  ez upgrade --check\n  ez upgrade --data /var/lib/ez\n",
          {kUpgradeData,
           {"--check", "", "change nothing; the server may be running"},
           {"--backup", "LOCATION", "first back up to this folder or s3://BUCKET/PREFIX"},
           {"--backup-key", "FILE", "encrypts that backup"},
           {"--no-snapshot", "", "keep no way back"},
           {"--discard-snapshots", "", "only remove the snapshots of all upgrades and downgrades"},
           {"--json", "", "as JSON"}},
          {},
          false,
          run_upgrade};
}

Command downgrade_command() {
  return {"downgrade",
          "Put a data directory back to the snapshot from before an upgrade",
          "  ez downgrade --list\n  ez downgrade --yes\n",
          {kUpgradeData,
           {"--list", "", "only list the snapshots"},
           {"--to", "SNAPSHOT", "another one than that of the last upgrade"},
           {"--yes", "", "do it; without this it says what it would do"},
           {"--json", "", "as JSON"}},
          {},
          false,
          run_downgrade};
}

}  // namespace ez::cli
