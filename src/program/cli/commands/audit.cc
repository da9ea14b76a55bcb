// audit tail, search, verify, export, report: who did what.
#include <algorithm>

#include "base/input_file.h"
#include "base/json.h"
#include "base/output_file.h"
#include "base/stop_signals.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "security/audit/report.h"
#include "security/audit/verify.h"

namespace ez::cli {
namespace {

constexpr std::int64_t kMostAuditRecords = 200'000;

// `target` with those of the options that were given.
std::string with_options(std::string target, const Arguments& arguments,
                         std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (!arguments.has(name)) continue;
    std::string parameter(name == "TEXT" ? "text" : name);
    std::replace(parameter.begin(), parameter.end(), '-', '_');
    target +=
        (target.find('?') == std::string::npos ? "?" : "&") + parameter + "=" + encode(arguments.text(name));
  }
  return target;
}

std::string audit_record_text(const Value& record) {
  const auto field = [&](std::string_view key) {
    const std::string text = printable(record.string_or(key, ""));
    return text.empty() ? "-" : text;
  };
  std::string line = padded(std::to_string(record.int_or("seq", 0)), 5) + " " + field("at") + " " +
                     padded(field("decision"), 5) + " " + padded(field("principal"), 16) + " " +
                     padded(field("action"), 16) + " " + field("resource");
  if (field("namespace") != "-") line += " in " + field("namespace");
  if (field("address") != "-") line += " from " + field("address");
  return field("decision") == "deny" ? line + ": " + field("reason") : line;
}

// The newest `most` after that record, oldest first. Gives the number of the last one.
Result<std::int64_t> print_audit_records(Session& session, Api& api, const Arguments& arguments,
                                         std::int64_t after, std::int64_t most) {
  const std::string target = with_options(
      "/v1/audit?after=" + std::to_string(after), arguments,
      {"principal", "action", "resource", "decision", "address", "request-id", "from", "to", "TEXT"});
  EZ_ASSIGN(const Value::List records, list_all(api, target, static_cast<std::size_t>(most)));
  for (auto record = records.rbegin(); record != records.rend(); ++record)
    session.out << (arguments.has("json") ? to_json(*record) : audit_record_text(*record)) << "\n";
  session.out.flush();
  return records.empty() ? after : records.front().int_or("seq", after);
}

Result<int> audit_tail(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t most, arguments.number("limit", 20, 1, kMostAuditRecords));
  StopSignals signals;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(std::int64_t last, print_audit_records(session, *api, arguments, 0, most));
  while (arguments.has("follow") && session.out.good()) {
    if (signals.wait_for(std::chrono::seconds(1)) != 0) return kExitInterrupted;
    EZ_ASSIGN(last, print_audit_records(session, *api, arguments, last, kMostAuditRecords));
  }
  return kExitOk;
}

Result<int> audit_search(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t most, arguments.number("limit", 1'000, 1, kMostAuditRecords));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const std::int64_t last, print_audit_records(session, *api, arguments, 0, most));
  if (last == 0) session.err << "No record matches.\n";
  return kExitOk;
}

Result<Value> verify_audit_files(const Arguments& arguments) {
  const auto noted = security::parse_link(arguments.text("checkpoint"));
  if (arguments.has("checkpoint") && !noted)
    return Error(Code::InvalidArgument, "--checkpoint: must be NUMBER:HASH, as `ez audit verify` prints it");
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  const auto pem = read_input_file(arguments.text("key", data + "/audit.key"), 64 * 1024, Code::KeyInvalid);
  if (!pem.ok())
    return Error(pem.error().code(), pem.error().message(), "Name the server's public key with --key.");
  EZ_ASSIGN(const security::Key key, security::Key::from_pem(*pem));
  EZ_ASSIGN(const auto verdict, security::verify_audit(arguments.text("PATH", data + "/audit"), key, noted));
  return security::verdict_view(verdict, key);
}

Result<Value> audit_verdict(Session& session, const Arguments& arguments) {
  if (arguments.has("PATH")) return verify_audit_files(arguments);
  if (arguments.has("key"))
    return Error(Code::InvalidArgument, "--key goes with a PATH: an export or a folder");
  const auto endpoint = Session::endpoint(arguments);
  if (!endpoint.ok() && endpoint.error().code() == Code::ServerUnreachable)
    return verify_audit_files(arguments);
  EZ_ASSIGN(const auto api, session.connect(arguments));
  return api->get(with_options("/v1/audit/verification", arguments, {"checkpoint"}));
}

Result<int> audit_verify(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value verdict, audit_verdict(session, arguments));
  const bool intact = verdict.bool_or("intact", false);
  if (arguments.has("json")) {
    session.out << to_json(verdict) << "\n";
    return intact ? kExitOk : info(Code::AuditDamaged).exit_status;
  }
  for (const Value& member : list_at(verdict, "missing_members")) {
    if (member.is_string())
      session.err << "warning: records of the member " << printable(member.as_string())
                  << " are not included yet\n";
  }
  if (intact) {
    session.out << "The audit record is intact. Records: " << verdict.int_or("records", 0)
                << "\nSigned checkpoint: " << printable(verdict.string_or("checkpoint", "")) << "\n";
    return kExitOk;
  }
  for (const Value& finding : list_at(verdict, "findings")) {
    session.out << printable(finding.string_or("file", "")) << ":" << finding.int_or("line", 0) << ": "
                << printable(finding.string_or("what", "")) << "\n";
  }
  session.out.flush();
  return Error(Code::AuditDamaged, "the audit record is not as it was written");
}

Result<std::unique_ptr<OutputFile>> audit_output(const Arguments& arguments) {
  const std::string path = arguments.text("output", "-");
  return OutputFile::create(path == "-" ? "/dev/stdout" : path);
}

Result<int> audit_export(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const auto file, audit_output(arguments));
  Status written;
  const char* target = arguments.has("archive") ? "/v1/audit/export?part=archive" : "/v1/audit/export";
  EZ_TRY(api->download(target, [&](std::string_view piece) {
    written = file->write(piece);
    return written.ok();
  }));
  EZ_TRY(written);
  EZ_TRY(file->finish());
  return kExitOk;
}

Result<int> write_audit_report(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value report, api->get(with_options("/v1/audit/report", arguments, {"from", "to"})));
  const bool as_json = arguments.has("json") || arguments.text("output").ends_with(".json");
  EZ_ASSIGN(const auto file, audit_output(arguments));
  EZ_TRY(file->write(as_json ? to_json(report) + "\n" : security::audit_report_html(report)));
  EZ_TRY(file->finish());
  return kExitOk;
}

std::vector<OptionSpec> with_audit_filters(std::vector<OptionSpec> options) {
  options.insert(options.end(),
                 {{"--principal", "ID", "for example user:ada; * at the end stands for anything"},
                  {"--action", "NAME", "for example run.start, or 'key.*'"},
                  {"--resource", "NAME", "for example '/v1/runs/r12/*'"},
                  {"--decision", "WORD", "allow or deny"},
                  {"--address", "IP", "where the request came from"},
                  {"--json", "", "one JSON object a line"}});
  return options;
}

}  // namespace

std::vector<Command> audit_commands() {
  return {
      {"audit tail",
       "Show the newest acts and refusals",
       "  ez audit tail\n  ez audit tail -f --decision deny\n",
       with_audit_filters({{"-n,--limit", "N", "so many (20)"}, {"-f,--follow", "", "and those that come"}}),
       {},
       true,
       audit_tail},
      {"audit search",
       "Find acts and refusals",
       "  ez audit search --principal user:ada --from 7d\n  ez audit search npm-token\n",
       with_audit_filters({{"-n,--limit", "N", "the newest so many (1000)"},
                           {"--from", "TIME", "since a day, a time, or so long ago (7d)"},
                           {"--to", "TIME", "before that"},
                           {"--request-id", "ID", "as an error or X-Request-Id names it"}}),
       {{"TEXT", "anywhere in the record", false}},
       true,
       audit_search},
      {"audit verify",
       "Check that no record was changed, removed or cut off",
       "  ez audit verify\n  ez audit verify audit.jsonl --key audit.pub\n",
       {{"--key", "FILE", "the server's public key, as PEM (DIR/audit.key)"},
        {"--checkpoint", "N:HASH", "of an earlier check: the chain has to pass through it"},
        {"--json", "", "as JSON"}},
       {{"PATH", "an export or an audit folder, checked here; else the server's record", false}},
       true,
       audit_verify},
      {"audit export",
       "Save the whole record with its signatures, as JSON lines",
       "  ez audit export -o audit.jsonl\n",
       {{"-o,--output", "FILE", "where to (standard output)"},
        {"--archive", "", "the archived records, which are older than audit.keep"}},
       {},
       true,
       audit_export},
      {"audit report",
       "Report who could, who did, and what failed in a period",
       "  ez audit report --from 2026-10-01 --to 2027-01-01 -o q4.html\n  ez audit report --from 7d --json\n",
       {{"--from", "TIME", "a day, a time, or so long ago (30 days before the end)"},
        {"--to", "TIME", "the end, which is not included (now)"},
        {"-o,--output", "FILE", "where to (standard output)"},
        {"--json", "", "JSON instead of HTML"}},
       {},
       true,
       write_audit_report},
  };
}

}  // namespace ez::cli
