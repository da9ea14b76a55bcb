#include "cli/outcome_report.h"

#include "base/formatted.h"
#include "base/value_members.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

std::string one_decimal_text(double number) {
  const std::string text = formatted("{:.1f}", number);
  return text.substr(0, text.rfind(".0"));
}

std::string outcome_cell(const Value& figures, std::string_view key) {
  const Value& figure = member_at(figures, key);
  if (figure.is_double()) return one_decimal_text(figure.as_double());
  if (figure.is_int() && key.ends_with("_ms")) return duration_text(figure.as_int());
  if (figure.is_int())
    return key.ends_with("_microusd") ? money_text(figure.as_int()) : std::to_string(figure.as_int());
  const std::int64_t count = figure.int_or("count", 0), of = figure.int_or("of", 0);
  if (of <= 0) return "-";
  return one_decimal_text(100 * static_cast<double>(count) / static_cast<double>(of)) + "% (" +
         std::to_string(count) + " of " + std::to_string(of) + ")";
}

}  // namespace

std::string outcome_report_text(const Value::List& repositories) {
  constexpr std::pair<const char*, const char*> kRows[] = {
      {"without_push", "merged without a person's push"},
      {"time_to_merge_ms", "time from request to merge, median"},
      {"cost_per_merged_microusd", "cost per merged change"},
      {"reverted", "reverted"},
      {"merged_per_week", "merged per week"}};
  std::string text;
  for (const Value& now : repositories) {
    const Value& before = member_at(now, "before_ez");
    text += "\nPull requests in " + printable(now.string_or("repository", "")) + ": " +
            outcome_cell(now, "merged") + " merged, " + outcome_cell(now, "rejected") + " rejected, " +
            outcome_cell(now, "open") + " open.\n";
    if (now.int_or("merged", 0) + now.int_or("rejected", 0) == 0) continue;
    std::vector<std::vector<std::string>> rows{{"FIGURE", "WITH EZ", "BEFORE EZ"}};
    for (const auto& [key, title] : kRows)
      rows.push_back({title, outcome_cell(now, key), outcome_cell(before, key)});
    text += table_text(rows);
    text += before.is_null() ? "No changes from before ez are known.\n"
                             : "Before ez: " + printable(before.string_or("from", "").substr(0, 10)) +
                                   " to " + printable(before.string_or("to", "").substr(0, 10)) +
                                   ". A push is a second author's, and time counts from the first commit or "
                                   "the pull request.\n";
  }
  return text;
}

}  // namespace ez::cli
