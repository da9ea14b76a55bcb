#include "observability/alerts/notification.h"

#include <algorithm>
#include "base/clock.h"
#include "base/json.h"
#include "http/markup.h"
#include "observability/export/mail.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxAlertLines = 20;

std::string alert_lines(const std::vector<Alert>& alerts) {
  std::string out;
  for (const Alert& alert : std::span(alerts).first(std::min(alerts.size(), kMaxAlertLines))) {
    const auto summary = alert.annotations.find("summary");
    out += alert.ended_ms == 0 ? "- " : "- Resolved: ";
    out += summary == alert.annotations.end() ? to_json(labels_value(alert.labels)) : summary->second;
    out += '\n';
  }
  if (alerts.size() > kMaxAlertLines)
    out += "and " + std::to_string(alerts.size() - kMaxAlertLines) + " more\n";
  return out;
}

Value alert_list(const std::vector<Alert>& alerts, bool with_status) {
  Value::List out;
  for (const Alert& alert : alerts) {
    Value& one = out.emplace_back(Value::Map{{"labels", labels_value(alert.labels)},
                                             {"annotations", labels_value(alert.annotations)},
                                             {"startsAt", format_time(alert.since_ms)}});
    if (alert.ended_ms != 0) one.set("endsAt", format_time(alert.ended_ms));
    if (with_status) one.set("status", alert.ended_ms == 0 ? "firing" : "resolved");
  }
  return out;
}

}  // namespace

Value labels_value(const Labels& labels) { return Value::Map(labels.begin(), labels.end()); }

Parcel notification(const Backend& to, const Labels& group, const std::vector<Alert>& alerts,
                    std::int64_t now_ms) {
  const auto firing = std::ranges::count(alerts, 0, &Alert::ended_ms);
  std::string title = firing > 0 ? "[FIRING:" + std::to_string(firing) + "]" : "[RESOLVED]";
  for (const auto& [name, value] : group) title.append(" ").append(value);
  Parcel parcel{"alerts", "", "", alerts.size()};
  if (to.type == "email") {
    parcel.body = http::mail_message(mail_route(to), title, alert_lines(alerts), now_ms);
  } else if (to.type == "slack") {
    parcel.body = http::slack_message(title + "\n" + alert_lines(alerts));
  } else if (to.type == "alertmanager") {
    parcel.path = "/api/v2/alerts";
    parcel.body = to_json(alert_list(alerts, false));
  } else {
    parcel.body = to_json(Value(Value::Map{{"receiver", to.name},
                                           {"status", firing > 0 ? "firing" : "resolved"},
                                           {"groupLabels", labels_value(group)},
                                           {"alerts", alert_list(alerts, true)}}));
  }
  return parcel;
}

}  // namespace ez::observability
