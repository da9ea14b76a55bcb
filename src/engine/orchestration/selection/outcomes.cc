#include "orchestration/selection/outcomes.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <set>

#include "base/ascii.h"
#include "base/read_double.h"

namespace ez::orchestration::selection {
namespace {

constexpr std::size_t kMaxTableAgents = 1'000;
constexpr std::size_t kMaxTableCells = 5'000'000;
constexpr std::size_t kMaxTableColumns = 1'000;
constexpr int kMaxTableUsd = 1'000'000;

using CsvRow = std::vector<std::string>;

Error table_error(std::string what) {
  return Error(Code::InvalidArgument, std::move(what), "`ez select replay --help` names the columns.");
}

// The one that the first line has most of.
char csv_separator(std::string_view text) {
  const std::string_view head = text.substr(0, text.find_first_of("\r\n"));
  return std::ranges::max(std::string_view(",;\t"), {},
                          [head](char c) { return std::ranges::count(head, c); });
}

Result<CsvRow> take_csv_row(std::string_view& text, char separator, std::size_t& line) {
  CsvRow row(1);
  bool in_quotes = false;
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    const bool line_ends = c == '\n' || (c == '\r' && !text.starts_with('\n'));
    if (line_ends) ++line;
    if (c == '"' && in_quotes && text.starts_with('"')) {
      row.back() += c;
      text.remove_prefix(1);
    } else if (c == '"' && (in_quotes || row.back().empty())) {
      in_quotes = !in_quotes;
    } else if (line_ends && !in_quotes) {
      break;
    } else if (c == separator && !in_quotes) {
      if (row.size() == kMaxTableColumns) return table_error("too many columns");
      row.emplace_back();
    } else {
      row.back() += c;
    }
  }
  if (in_quotes) return table_error("a quote is never closed");
  for (std::string& cell : row) cell = std::string(strip(cell));
  return row;
}

// `take` gets the cells of the named columns, in that order.
Status read_csv(std::string_view text, const CsvRow& columns, const std::function<Status(CsvRow&)>& take) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  std::size_t line = 1;
  const char separator = csv_separator(text);
  EZ_ASSIGN(CsvRow head, take_csv_row(text, separator, line));
  for (std::string& name : head) name = lower(name);
  std::vector<std::size_t> places;
  for (const std::string& name : columns) {
    places.push_back(static_cast<std::size_t>(std::find(head.begin(), head.end(), name) - head.begin()));
    if (places.back() == head.size())
      return table_error("line 1: there is no column " + name + "; the first line has to name the columns");
  }
  const auto next = [&]() -> Status {
    EZ_ASSIGN(CsvRow row, take_csv_row(text, separator, line));
    if (std::ranges::all_of(row, [](const std::string& cell) { return cell.empty(); })) return {};
    if (row.size() != head.size())
      return table_error(std::to_string(row.size()) + " cells instead of " + std::to_string(head.size()));
    CsvRow cells;
    for (const std::size_t place : places) cells.push_back(std::move(row[place]));
    return take(cells);
  };
  while (!text.empty()) {
    const std::size_t first = line;
    if (const Status read = next(); !read.ok()) return read.error().in("line " + std::to_string(first));
  }
  return {};
}

Result<double> csv_number(std::string cell, const std::string& column, int most, char separator) {
  // A decimal comma. Where commas or tabs separate cells, "1,250" may also mean 1250, and is refused.
  if (const std::size_t comma = cell.find(','); comma != std::string::npos) {
    if (separator == ';' || cell.starts_with('0') || cell.size() - comma != 4) cell[comma] = '.';
  }
  double number = 0;
  const auto [end, failed] = read_double(cell.data(), cell.data() + cell.size(), number);
  if (failed == std::errc() && end == cell.data() + cell.size() && number >= 0 && number <= most)
    return number;
  return table_error(column + " must be a number from 0 to " + std::to_string(most));
}

std::string csv_cell(std::string_view text) {
  if (text.find_first_of(",\"\r\n") == std::string_view::npos) return std::string(text);
  std::string cell = "\"";
  for (const char c : text) cell.append(c == '"' ? 2 : 1, c);
  return cell + '"';
}

}  // namespace

Result<Outcomes> parse_outcomes(std::string_view csv) {
  std::map<std::string, std::map<std::string, Outcome>> tasks;
  std::set<std::string> agents;
  const char separator = csv_separator(csv);
  const auto take = [&](CsvRow& row) -> Status {
    if (row[0].empty() || row[1].empty()) return table_error("instance_id and agent cannot be empty");
    const std::string resolved = lower(row[2]);
    const auto number = csv_number(resolved, "resolved", 1, separator);
    const bool solved = resolved == "true" || (number.ok() && *number == 1);
    const bool unsolved = resolved == "false" || (number.ok() && *number == 0);
    if (!solved && !unsolved) return table_error("resolved must be 0 or 1");
    EZ_ASSIGN(const double cost_usd, csv_number(row[3], "cost_usd", kMaxTableUsd, separator));
    if (!tasks[row[0]].emplace(row[1], Outcome{solved, cost_usd}).second)
      return table_error("this task and agent have a line already");
    agents.insert(row[1]);
    if (agents.size() <= kMaxTableAgents && agents.size() * tasks.size() <= kMaxTableCells) return {};
    return table_error("a table has at most " + std::to_string(kMaxTableAgents) + " agents, and " +
                       std::to_string(kMaxTableCells) + " pairs of task and agent");
  };
  EZ_TRY(read_csv(csv, {"instance_id", "agent", "resolved", "cost_usd"}, take));
  if (tasks.empty()) return table_error("the table has no outcomes");
  Outcomes table;
  table.agents.assign(agents.begin(), agents.end());
  for (const auto& [name, outcomes] : tasks) {
    auto& row = table.tasks.emplace_back(agents.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (const auto found = outcomes.find(table.agents[i]); found != outcomes.end()) row[i] = found->second;
    }
  }
  return table;
}

Result<std::map<std::string, Score>> parse_first_scores(std::string_view csv) {
  std::map<std::string, Score> scores;
  const char separator = csv_separator(csv);
  const auto take = [&](CsvRow& row) -> Status {
    EZ_ASSIGN(const double solves, csv_number(row[1], "solves", 1, separator));
    EZ_ASSIGN(const double price_usd, csv_number(row[2], "input_price_usd", kMaxTableUsd, separator));
    scores[row[0]] = first_score(solves, kCostByListPrice * price_usd, 0);
    return {};
  };
  EZ_TRY(read_csv(csv, {"agent", "solves", "input_price_usd"}, take));
  return scores;
}

std::string outcome_line(std::string_view task, std::string_view agent, Outcome outcome) {
  return csv_cell(task) + "," + csv_cell(agent) + (outcome.solved ? ",1," : ",0,") +
         std::to_string(outcome.cost_usd) + "\n";
}

}  // namespace ez::orchestration::selection
