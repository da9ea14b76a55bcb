// The report as a page. All that the record holds is text of strangers.
#include "base/json.h"
#include "security/audit/report.h"

namespace ez::security {
namespace {

constexpr std::string_view kReportTop = R"(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Audit report</title>
<style>
:root { color-scheme: light dark; font: 14px/1.5 system-ui, sans-serif }
body { max-width: 80rem; margin: 2rem auto; padding: 0 1rem }
h2 { margin-top: 2.5rem }
table { border-collapse: collapse; width: 100% }
th, td { border-bottom: 1px solid #8885; padding: .3rem 1rem .3rem 0; text-align: left; vertical-align: top }
th { text-transform: capitalize }
td div div { margin-left: 1rem }
</style>
<h1>Audit report</h1>
)";

std::string as_html(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '<' || c == '>' || c == '&') {
      out += c == '<' ? "&lt;" : c == '>' ? "&gt;" : "&amp;";
    } else {
      out += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
    }
  }
  return out;
}

std::string cell_html(const Value* value) {
  if (value == nullptr || value->is_null()) return "";
  if (value->is_string()) return as_html(value->as_string());
  std::string out;
  if (value->is_map()) {
    for (const auto& [name, member] : value->as_map())
      out += "<div><b>" + as_html(name) + "</b> " + cell_html(&member) + "</div>";
  } else if (value->is_list()) {
    for (const Value& item : value->as_list()) {
      if (!out.empty()) out += item.is_map() ? "<br>" : ", ";
      out += cell_html(&item);
    }
  } else {
    out = to_json(*value);
  }
  return out;
}

std::string table_html(const std::string& title, const Value* rows,
                       std::initializer_list<std::string_view> columns) {
  std::string out = "<h2>" + title + "</h2>\n";
  if (rows == nullptr || !rows->is_list() || rows->as_list().empty()) return out + "<p>None.</p>\n";
  out += "<table>\n<tr>";
  for (const std::string_view column : columns) out.append("<th>").append(column).append("</th>");
  for (const Value& row : rows->as_list()) {
    out += "</tr>\n<tr>";
    for (const std::string_view column : columns) out += "<td>" + cell_html(row.find(column)) + "</td>";
  }
  return out + "</tr>\n</table>\n";
}

std::string verification_html(const Value& verdict) {
  if (!verdict.bool_or("intact", false))
    return table_html("The record is damaged", verdict.find("findings"), {"file", "line", "what"});
  return "<p>The record is intact. Checkpoint: <code>" + cell_html(verdict.find("checkpoint")) +
         "</code></p>\n";
}

}  // namespace

std::string audit_report_html(const Value& report) {
  std::string out(kReportTop);
  out += "<p>From " + cell_html(report.find("from")) + " until " + cell_html(report.find("to")) + ".</p>\n";
  if (!report.bool_or("complete", false))
    out += "<p><b>Some tables are cut. Choose a shorter period.</b></p>\n";
  if (const Value* verdict = report.find("verification")) {
    out += verification_html(*verdict);
    if (const Value* members = verdict->find("missing_members"))
      out += "<p><b>Records of these members are not included yet: " + cell_html(members) + ".</b></p>\n";
  }
  out += table_html("Who could", report.find("who_could"), {"principal", "roles"});
  out += table_html("Who did", report.find("who_did"),
                    {"principal", "action", "namespace", "count", "first", "last"});
  out += table_html("Approvals", report.find("approvals"),
                    {"principal", "at", "action", "namespace", "resource", "details"});
  out += table_html("Merges", report.find("merges"),
                    {"principal", "at", "namespace", "workflow", "run", "branch", "merges", "head"});
  out += table_html("Keys and secrets", report.find("keys_and_secrets"),
                    {"resource", "namespace", "at", "action", "principal", "details"});
  out +=
      table_html("Accounts", report.find("accounts"), {"resource", "at", "action", "principal", "details"});
  out += table_html("Failed attempts", report.find("failed_attempts"),
                    {"principal", "address", "action", "count", "first", "last", "reason"});
  out += table_html("Policies in force", report.find("policies"), {"at", "principal", "policy"});
  return out + "</html>\n";
}

}  // namespace ez::security
