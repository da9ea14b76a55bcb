#include "security/audit/report.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/clock.h"
#include "security/audit/search.h"

namespace ez::security {
namespace {

constexpr std::size_t kMaxReportPolicies = 20;
constexpr std::string_view kKeyActions[] = {"key.", "secret.", "certificate."};

Value fields_of(const Value& record, std::initializer_list<std::string_view> names) {
  Value row;
  for (const std::string_view name : names) {
    if (const Value* found = record.find(name)) row.set(name, *found);
  }
  return row;
}

class AuditSummary {
 public:
  explicit AuditSummary(std::string from) : from_(std::move(from)) {}

  // All records up to the end of the period: the earlier ones tell how things stood at its start.
  // In a cluster they are not in the order of their times.
  void take(const Value& record) {
    const bool within = record.string_or("at", "") >= from_;
    const std::string_view action = record.string_or("action", "");
    const Value details = record.find("details") != nullptr ? *record.find("details") : Value();
    if (action == "policy.apply") take_policy(record, details, within);
    take_roles(record, details, within);
    if (!within) return;
    if (record.string_or("decision", "") != "allow")
      return count(failed_, record, "address", details.int_or("count", 1));
    count(did_, record, "namespace", 1);
    if (details.find("method") != nullptr) return;  // a decision; the act itself has a record of its own
    const auto begins = [action](std::string_view prefix) { return action.starts_with(prefix); };
    if (action == "task.approve" || action == "task.reject") list(approvals_, record);
    if (begins("account.")) list(accounts_, record);
    if (action != "secret.deliver" && std::any_of(std::begin(kKeyActions), std::end(kKeyActions), begins))
      list(keys_, record);
  }

  Value finish() {
    if (!first_policy_.is_null()) policies_.push_back(first_policy_);
    policies_ = sorted(std::move(policies_), "at");
    policies_.erase(std::unique(policies_.begin(), policies_.end(), same_policy), policies_.end());
    Value::List could;
    for (const auto& [principal, held] : roles_) {
      std::set<std::string> roles = held.before;
      roles.insert(held.within.begin(), held.within.end());
      if (!roles.empty())
        could.emplace_back(
            Value::Map{{"principal", principal}, {"roles", Value::List(roles.begin(), roles.end())}});
    }
    return Value::Map{{"from", from_},
                      {"complete", complete_},
                      {"policies", policies_},
                      {"who_could", std::move(could)},
                      {"who_did", rows_of(did_)},
                      {"approvals", sorted(approvals_, "principal")},
                      {"keys_and_secrets", sorted(keys_, "resource")},
                      {"accounts", sorted(accounts_, "resource")},
                      {"failed_attempts", rows_of(failed_)}};
  }

 private:
  using Counts = std::map<std::string, Value>;
  struct HeldRoles {
    std::string before_at;
    std::set<std::string> before, within;
  };

  static bool same_policy(const Value& a, const Value& b) { return *a.find("policy") == *b.find("policy"); }

  bool has_room(std::size_t size, std::size_t most = kMaxReportRows) {
    complete_ = complete_ && size < most;
    return size < most;
  }

  void take_policy(const Value& record, const Value& policy, bool within) {
    Value row = fields_of(record, {"at", "principal"});
    row.set("policy", policy);
    const auto follows = [&row](const Value& other) {
      return row.string_or("at", "") >= other.string_or("at", "");
    };
    if (!within) {
      if (follows(first_policy_) && (first_policy_.is_null() || !same_policy(first_policy_, row)))
        first_policy_ = row;
      return;
    }
    const bool restart =
        !policies_.empty() && same_policy(policies_.back(), row) && follows(policies_.back());
    if (!restart && has_room(policies_.size(), kMaxReportPolicies)) policies_.push_back(row);
  }

  // Before the period the newest roles count; within it, all that were ever held.
  void take_roles(const Value& record, const Value& details, bool within) {
    const Value* roles = details.find("roles");
    const bool of_account = record.string_or("action", "").starts_with("account.");
    const std::string holder((of_account ? details : record).string_or("principal", ""));
    if (roles == nullptr || !roles->is_list() || holder.empty() || holder.starts_with("task:")) return;
    if (!roles_.contains(holder) && !has_room(roles_.size())) return;
    HeldRoles& known = roles_[holder];
    std::set<std::string>& held = within ? known.within : known.before;
    if (!within) {
      if (record.string_or("at", "") < known.before_at) return;
      known.before_at = record.string_or("at", "");
      held.clear();
    }
    if (details.bool_or("disabled", false)) return;
    for (const Value& role : roles->as_list()) {
      if (role.is_string()) held.insert(role.as_string());
    }
  }

  void count(Counts& counts, const Value& record, std::string_view place, std::int64_t times) {
    const std::initializer_list<std::string_view> names{"principal", "action", place};
    std::string key;
    for (const std::string_view name : names) key.append(record.string_or(name, "")).push_back('\0');
    if (!counts.contains(key) && !has_room(counts.size())) return;
    Value& row = counts[key];
    if (row.is_null()) row = fields_of(record, names);
    row.set("count", row.int_or("count", 0) + times);
    const std::string_view at = record.string_or("at", "");
    if (at <= row.string_or("first", at)) row.set("first", at);
    if (at < row.string_or("last", at)) return;
    row.set("last", at);
    row.set("reason", record.string_or("reason", ""));
  }

  void list(Value::List& rows, const Value& record) {
    if (has_room(rows.size()))
      rows.push_back(
          fields_of(record, {"seq", "at", "principal", "action", "resource", "namespace", "details"}));
  }

  static Value::List rows_of(const Counts& counts) {
    Value::List rows;
    for (const auto& entry : counts) rows.push_back(entry.second);
    return rows;
  }

  static Value::List sorted(Value::List rows, std::string_view by) {
    std::stable_sort(rows.begin(), rows.end(), [by](const Value& a, const Value& b) {
      return a.string_or(by, "") < b.string_or(by, "");
    });
    return rows;
  }

  const std::string from_;
  bool complete_ = true;
  std::map<std::string, HeldRoles> roles_;
  Value first_policy_;  // in force when the period began
  Counts did_, failed_;
  Value::List policies_, approvals_, keys_, accounts_;
};

}  // namespace

Result<Value> audit_report(const AuditView& view, std::int64_t from_ms, std::int64_t to_ms) {
  AuditSummary summary(format_time(from_ms));
  AuditFilter filter;
  filter.to_ms = to_ms;
  EZ_TRY(scan_audit(view, filter, [&](const Value& record) { summary.take(record); }));
  Value report = summary.finish();
  report.set("to", format_time(to_ms));
  return report;
}

}  // namespace ez::security
