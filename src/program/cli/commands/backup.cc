#include "cli/commands/backup.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <thread>

#include "base/shell_word.h"
#include "base/value_members.h"
#include "cli/commands/forge.h"
#include "cli/text.h"
#include "config/backup_command.h"
#include "config/text.h"

namespace ez::cli {
namespace {

using BackupAction = config::BackupCommand::Action;

constexpr std::chrono::milliseconds kFirstBackupLook{20}, kSlowestBackupLook{1000};
constexpr int kFailedBackupLooks = 15;
constexpr std::int64_t kShortestBackupIntervalMs = 1000;

// Addresses stay as they are.
std::string backup_place(const std::string& text) {
  if (text.empty() || text.find("://") != std::string::npos) return text;
  std::error_code failed;
  std::string path = std::filesystem::absolute(text, failed).string();
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

// An unset shell variable must not switch encryption off, or pick another backup.
Status refuse_empty_backup_options(const Arguments& arguments) {
  for (const std::string name : {"LOCATION", "FOLDER", "key", "keys-from", "id", "backup", "backup-key"}) {
    if (arguments.has(name) && arguments.text(name).empty())
      return Error(Code::InvalidArgument, (name[0] < 'a' ? "" : "--") + name + " is empty");
  }
  return {};
}

Result<config::BackupCommand> read_backup_command(const Arguments& arguments, BackupAction action) {
  EZ_TRY(refuse_empty_backup_options(arguments));
  config::BackupCommand command;
  command.action = action;
  EZ_ASSIGN(command.keep, arguments.number("keep", 0, 1, config::kMaxKeptBackups));
  command.location = backup_place(arguments.text("LOCATION"));
  command.key_file = backup_place(arguments.text("key"));
  command.keys_folder = backup_place(arguments.text("keys-from", arguments.text("FOLDER")));
  command.security_file = backup_place(arguments.text("security"));
  command.scratch = backup_place(arguments.text("scratch"));
  command.cluster_key_file = backup_place(arguments.text("cluster-key"));
  command.cluster_url = arguments.text("cluster");
  command.blobs_url = arguments.text("blobs");
  command.id = arguments.text("id");
  command.full = arguments.has("full");
  command.partial = arguments.has("partial");
  command.without_keys = arguments.has("without-keys");
  return command;
}

Result<Value> run_backup_here(Session& session, const Arguments& arguments, BackupAction action) {
  if (!session.ports.backup) return needs_linux("working with backups on this machine");
  EZ_ASSIGN(config::BackupCommand command, read_backup_command(arguments, action));
  if (action != BackupAction::kList && action != BackupAction::kVerify) {
    EZ_ASSIGN(command.data, Session::data_dir(arguments));
  }
  if (command.location.empty() && action != BackupAction::kCopyKeys)
    return Error(Code::InvalidArgument, "no server runs, so name the LOCATION of the backups");
  return session.ports.backup(command);
}

std::string joined_backup_files(const Value& view, std::string_view key) {
  std::string names;
  for (const Value& name : list_at(view, key)) {
    if (name.is_string()) names += (names.empty() ? "" : ", ") + printable(name.as_string());
  }
  return names;
}

std::string backup_notes(const Value& backup) {
  std::string text;
  for (const Value& note : list_at(backup, "notes")) {
    if (note.is_string()) text += printable(note.as_string()) + "\n";
  }
  return text;
}

std::string backup_size(const Value& backup, std::string_view key) {
  return size_text(static_cast<std::uint64_t>(backup.int_or(key, 0)));
}

Result<Value> await_backup(Api& api, std::string_view id) {
  int failed_looks = 0;
  for (auto pause = kFirstBackupLook;; pause = std::min(pause * 5 / 4, kSlowestBackupLook)) {
    std::this_thread::sleep_for(pause);
    const Result<Value> status = api.get("/v1/backups");
    if (!status.ok() && (!status.error().retry() || ++failed_looks == kFailedBackupLooks))
      return status.error();
    if (!status.ok()) continue;
    failed_looks = 0;
    const Value::List& jobs = list_at(*status, "jobs");
    const auto job =
        std::ranges::find_if(jobs, [id](const Value& one) { return one.string_or("id", "") == id; });
    if (job == jobs.end())
      return Error(Code::BackupFailed, "the server restarted or lost the lead during the backup");
    if (const Value* error = job->find("error")) {
      const CodeInfo* code = find_code(error->string_or("code", ""));
      return Error(code ? code->code : Code::BackupFailed, error->string_or("message", ""),
                   error->string_or("hint", ""));
    }
    if (const Value* found = job->find("backup"); found != nullptr && found->is_map()) {
      Value backup = *found;
      backup.set("location", job->string_or("location", ""));
      return backup;
    }
  }
}

Result<Value> ask_for_backup(Api& api, const Arguments& arguments) {
  EZ_ASSIGN(const config::BackupCommand command, read_backup_command(arguments, BackupAction::kTake));
  EZ_ASSIGN(const std::string key, config::read_backup_key(command.key_file));
  Value body(Value::Map{{"full", command.full}});
  if (!command.location.empty()) body.set("location", command.location);
  if (!key.empty()) body.set("key", key);
  if (command.keep > 0) body.set("keep", command.keep);
  EZ_ASSIGN(const Value job, api.post("/v1/backups", body));
  return await_backup(api, job.string_or("id", ""));
}

Result<int> backup_start(Session& session, const Arguments& arguments) {
  // Slips for a subcommand, which would otherwise become folders.
  for (const std::string word : {"restore", "ls", "status", "show", "create", "prune", "help", "now"}) {
    if (arguments.text("LOCATION") == word) {
      return Error(Code::InvalidArgument, "there is no command `ez backup " + word + "`",
                   "See `ez backup --help` and `ez restore --help`. For a folder, write ./" + word);
    }
  }
  EZ_ASSIGN(const auto api, session.connect_if_running(arguments));
  EZ_ASSIGN(const Value backup,
            api ? ask_for_backup(*api, arguments) : run_backup_here(session, arguments, BackupAction::kTake));
  return session.print_answer(arguments, backup, backup_text(backup));
}

Result<int> backup_list(Session& session, const Arguments& arguments) {
  std::unique_ptr<Api> api;
  if (!arguments.has("LOCATION")) {
    EZ_ASSIGN(api, session.connect_if_running(arguments));
  }
  EZ_ASSIGN(const Value view,
            api ? api->get("/v1/backups") : run_backup_here(session, arguments, BackupAction::kList));
  const std::string location = printable(view.string_or("location", ""));
  if (location.empty())
    return Error(Code::WrongState, "this server has no backup location", "Run: ez backup list LOCATION");
  std::vector<std::vector<std::string>> rows{{"BACKUP", "TAKEN", "OF", "REASON", "SIZE", "ADDED", "KEYS"}};
  std::string damage;
  for (const Value& item : list_at(view, "items")) {
    const auto field = [&item](std::string_view key) { return printable(item.string_or(key, "")); };
    if (item.find("damage") != nullptr) {
      damage += "Unusable: " + field("damage") + ".\n";
      continue;
    }
    rows.push_back({field("id"), field("taken_at"), field("kind") + " " + field("source"), field("reason"),
                    backup_size(item, "bytes"), backup_size(item, "added_bytes"),
                    item.bool_or("encrypted", false) ? "encrypted"
                    : field("kind") == "cluster"     ? "under the cluster key"
                                                     : "left out"});
  }
  return session.print_answer(
      arguments, view,
      (rows.size() > 1 ? table_text(rows) : location + " has no complete backup.\n") + damage);
}

int print_restoration(Session& session, const Arguments& arguments, const Value& report,
                      const std::string& outcome) {
  if (arguments.has("json")) {
    session.print_json(report);
  } else {
    const Value& backup = *report.find("backup");
    session.out << "Backup " << backup.string_or("id", "") << ", taken at "
                << backup.string_or("taken_at", "") << "\n";
    for (const Value& finding : list_at(report, "findings")) print_finding(session.out, finding);
    session.out << backup_notes(backup) << outcome << "\n";
  }
  return report.bool_or("healthy", false) ? kExitOk : info(Code::BackupDamaged).exit_status;
}

Result<int> backup_verify(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value report, run_backup_here(session, arguments, BackupAction::kVerify));
  return print_restoration(
      session, arguments, report,
      report.bool_or("healthy", false)
          ? "The backup is sound."
          : "BACKUP_DAMAGED: see the lines that begin with bad. Backups share chunks, so "
            "take the next one with `ez backup --full`.");
}

Result<int> backup_restore(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value report, run_backup_here(session, arguments, BackupAction::kRestore));
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  std::string outcome =
      "Restored. Stop the old server and its workers, then run: ez up --data " + pasteable_word(data);
  if (arguments.has("cluster")) outcome += " --cluster …\nGive the other members empty data directories.";
  outcome += "\nAPI keys, invitations and sessions end at its first start, since some may have been revoked.";
  if (!report.bool_or("restored", false)) {
    outcome =
        "BACKUP_DAMAGED: not restored. Choose another backup with --id, or take the rest with --partial.";
  } else if (!report.bool_or("healthy", false)) {
    outcome = "BACKUP_DAMAGED: restored, with the faults in the lines that begin with bad.";
    if (!arguments.has("cluster")) outcome += " See `ez recover --data " + pasteable_word(data) + "`.";
  }
  return print_restoration(session, arguments, report, outcome);
}

Result<int> backup_keys(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value copied, run_backup_here(session, arguments, BackupAction::kCopyKeys));
  std::string replaced = printable(copied.string_or("replaced", ""));
  if (!replaced.empty())
    replaced = "Older backups may need the former files, which are in " + replaced + ".\n";
  return session.print_answer(arguments, copied,
                              "Copied " + joined_backup_files(copied, "files") + " to " +
                                  printable(copied.string_or("folder", "")) +
                                  ".\nThey are not encrypted and give full access. Keep them apart from the "
                                  "backups.\n" +
                                  replaced);
}

}  // namespace

std::string backup_text(const Value& backup) {
  std::string text = "Backup " + printable(backup.string_or("id", "")) + " is in " +
                     printable(backup.string_or("location", "")) + ": " + backup_size(backup, "bytes") +
                     ", " + backup_size(backup, "added_bytes") + " newly stored.\n";
  if (backup.bool_or("encrypted", false)) {
    text += "It is encrypted and includes the keys. Nobody can restore it without the backup key.\n";
  } else if (const std::string names = joined_backup_files(backup, "left_out"); !names.empty()) {
    text += "It is not encrypted, so these keys and settings are left out: " + names +
            ".\nSave them with `ez backup keys FOLDER`, or encrypt backups with --key FILE.\n";
  }
  return text + backup_notes(backup);
}

Result<config::BackupSchedule> read_backup_schedule(const Arguments& arguments) {
  EZ_TRY(refuse_empty_backup_options(arguments));
  // A server that a command starts for itself has no schedule.
  const char* const variable = arguments.has("report-fd") ? nullptr : std::getenv("EZ_BACKUP");
  config::BackupSchedule schedule;
  schedule.location = backup_place(arguments.text("backup", variable == nullptr ? "" : variable));
  schedule.key_file = backup_place(arguments.text("backup-key"));
  EZ_TRY(config::read_backup_key(schedule.key_file));
  EZ_ASSIGN(schedule.keep, arguments.number("backup-keep", schedule.keep, 1, config::kMaxKeptBackups));
  if (schedule.location.empty() && (arguments.has("backup-every") || arguments.has("backup-keep")))
    return Error(Code::InvalidArgument, "--backup-every and --backup-keep need --backup LOCATION");
  if (!arguments.has("backup-every")) return schedule;
  const std::string every = arguments.text("backup-every");
  schedule.every_ms = config::parse_duration_ms(every).value_or(0);
  if (every == "off" || schedule.every_ms >= kShortestBackupIntervalMs) return schedule;
  return Error(Code::InvalidArgument, "--backup-every takes a duration of at least 1s, such as 6h, or off");
}

std::vector<Command> backup_commands() {
  const OptionSpec json{"--json", "", "as JSON"}, id{"--id", "BACKUP", "which backup (the newest)"},
      key{"--key", "FILE", "the key that the backup is encrypted with"},
      keys{"--keys-from", "DIR", "the files that an unencrypted backup leaves out"},
      cluster_key{"--cluster-key", "FILE", "the one that the members were given"},
      security{"--security", "FILE", "the one that the server is given (the backup's security.yaml)"};
  const OperandSpec location{"LOCATION", "a folder, or s3://BUCKET/PREFIX"};
  return {
      {"backup start",
       "Back up a server or cluster while it works, or a stopped server",
       "  ez backup /mnt/backups/ez --key backup.key\n  ez backup\n",
       {{"--key", "FILE", "encrypt it and include the server's keys (the server's --backup-key)"},
        {"--keep", "N", "then keep only the newest N requested backups there"},
        {"--full", "", "upload everything again, which replaces damaged chunks"},
        json},
       {{"LOCATION", "a folder on the server, or s3://BUCKET/PREFIX (the server's --backup)", false}},
       true,
       backup_start},
      {"backup list",
       "List the backups at a location",
       "  ez backup list\n  ez backup list s3://bucket/ez-backups\n",
       {json},
       {{"LOCATION", "a folder, or s3://BUCKET/PREFIX (the server's --backup)", false}},
       true,
       backup_list},
      {"backup verify",
       "Restore a backup into a temporary folder, compare it and check every store",
       "  ez backup verify /mnt/backups/ez --key backup.key\n",
       {id, key, keys, cluster_key, security, {"--scratch", "DIR", "where to restore it (TMPDIR)"}, json},
       {location},
       false,
       backup_verify},
      {"backup keys",
       "Copy the keys, tokens and settings that an unencrypted backup leaves out",
       "  ez backup keys /media/safe/ez-keys\n",
       {{"--data", "DIR", "data directory (EZ_DATA; else ~/.local/state/ez)"}, json},
       {{"FOLDER", "a new or empty folder, or that of an earlier copy"}},
       false,
       backup_keys},
      {"restore",
       "Restore a backup into an empty data directory, or into the empty stores of a cluster",
       "  ez restore /mnt/backups/ez --key backup.key --data /var/lib/ez\n"
       "  ez restore s3://bucket/ez-backups --cluster postgres://ez@db/ez --cluster-key cluster.key\n",
       {{"--data", "DIR", "an empty data directory (EZ_DATA; else ~/.local/state/ez)"},
        id,
        key,
        keys,
        {"--without-keys", "", "accept the loss of those files, and of the secrets that they seal"},
        {"--partial", "", "restore what is intact of a damaged backup"},
        {"--cluster", "URL", "an empty store, for the backup of a cluster"},
        {"--blobs", "URL", "an empty bucket or prefix (PostgreSQL's tables)"},
        cluster_key,
        security,
        json},
       {location},
       false,
       backup_restore},
  };
}

}  // namespace ez::cli
