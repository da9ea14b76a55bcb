#include "cli/period_report.h"

#include <cmath>
#include "base/formatted.h"
#include "base/value_members.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::string_view kReportHead = R"(<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Ez Aigent report</title>
<style>
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif }
body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
table { border-collapse: collapse; width: 100% }
th, td { text-align: left; padding: .5rem; border-bottom: 1px solid #8886 }
td:nth-child(2) { font-weight: 600; white-space: nowrap }
pre { overflow-x: auto }
</style>
<h1>Ez Aigent report</h1>
)";

std::string report_figure_text(const Value& figure) {
  const Value* given = figure.find("value");
  if (given == nullptr || !given->is_double()) return "";
  const double value = given->as_double();
  const std::string_view unit = figure.string_or("unit", "");
  if (unit == "seconds") return duration_text(std::llround(value * 1e3));
  if (unit == "usd") return money_text(std::llround(value * 1e6));
  return unit == "share" ? formatted("{:.4g}%", value * 100) : std::to_string(std::llround(value));
}

std::vector<std::vector<std::string>> report_rows(const Value& report) {
  std::vector<std::vector<std::string>> rows{{"FIGURE", "VALUE", "METHOD"}};
  for (const Value& figure : list_at(report, "figures"))
    rows.push_back({printable(figure.string_or("title", "")), report_figure_text(figure),
                    printable(figure.string_or("method", ""))});
  for (const Value& figure : list_at(report, "left_out"))
    rows.push_back({printable(figure.string_or("title", "")), "-",
                    "left out: " + printable(figure.string_or("why", ""))});
  return rows;
}

std::string report_period(const Value& report) {
  return "Runs that ended from " + printable(report.string_or("from", "")) + " to " +
         printable(report.string_or("to", "")) + ": " + std::to_string(report.int_or("runs", 0)) +
         (report.bool_or("more_runs", false) ? " (the newest of more)." : ".");
}

std::string html_element(std::string_view tag, std::string_view text) {
  std::string out = "<";
  out.append(tag).append(">");
  for (const char c : text) out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : std::string(1, c);
  return out.append("</").append(tag).append(">");
}

}  // namespace

std::string period_report_text(const Value& report) {
  return report_period(report) + "\n" + table_text(report_rows(report));
}

std::string period_report_html(const Value& report, std::string_view appendix) {
  std::string out = std::string(kReportHead) + html_element("p", report_period(report)) + "\n<table>\n";
  const auto rows = report_rows(report);
  for (const auto& row : rows) {
    out += "<tr>";
    for (const std::string& cell : row) out += html_element(&row == rows.data() ? "th" : "td", cell);
    out += "</tr>\n";
  }
  return out + "</table>\n" + html_element("pre", appendix) + "\n</html>\n";
}

}  // namespace ez::cli
