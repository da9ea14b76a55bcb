#include "observability/alerts/alerts.h"

#include <algorithm>
#include "base/json.h"
#include "telemetry/log.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxAlerts = 1'000;
constexpr std::int64_t kAlertmanagerRepeatMs = 60'000;  // it takes what it does not hear of as resolved

bool is_silenced(const Labels& labels, const Value::List& silences) {
  return std::ranges::any_of(silences, [&](const Value& silence) {
    const Value* wanted = silence.find("labels");
    return wanted != nullptr && wanted->is_map() &&
           std::ranges::all_of(wanted->as_map(), [&](const auto& label) {
             const auto found = labels.find(label.first);
             return found != labels.end() && label.second == Value(found->second);
           });
  });
}

}  // namespace

Alerts::Alerts(const AlertConfig& config, Store& store, telemetry::Registry& metrics, Clock& clock)
    : config_(config),
      store_(store),
      clock_(clock),
      anomalies_(config.anomaly_step_ms, history_, store, metrics),
      firing_(metrics.gauge("ez_alerts_firing", "Alerts that fire inside the server and are not silenced.")) {
  for (const Rule& rule : config.rules) history_.watch(rule.query);
  for (const Backend& receiver : config.receivers) receivers_.emplace_back(receiver, metrics);
}

void Alerts::evaluate(std::span<const telemetry::FamilySnapshot> families) {
  const std::int64_t now_ms = clock_.now_ms();
  history_.record(families, clock_.monotonic_us() / 1000);
  const Value::List silences = store_.silences(now_ms);
  {
    std::lock_guard lock(mutex_);
    for (auto& [labels, alert] : alerts_) alert.ended_ms = now_ms;
    for (const Rule& rule : config_.rules) {
      for (const auto& [labels, value] : history_.evaluate(rule.query)) raise(rule, labels, value, now_ms);
    }
    for (auto& [labels, alert] : alerts_) alert.silenced = is_silenced(labels, silences);
    notify(now_ms);
    std::erase_if(alerts_, [](const auto& one) { return one.second.ended_ms != 0; });
    firing_.set(static_cast<double>(std::ranges::count_if(
        alerts_, [](const auto& one) { return one.second.firing && !one.second.silenced; })));
  }
  // Last: rules see its gauges the next time, together with the sentences that belong to them.
  anomalies_.look(now_ms);
}

void Alerts::raise(const Rule& rule, const Labels& labels, double value, std::int64_t now_ms) {
  Labels all = labels;
  for (const auto& [name, text] : rule.labels) all[name] = fill_template(text, labels, value).value_or("");
  all["alertname"] = rule.name;
  std::erase_if(all, [](const auto& label) { return label.second.empty(); });
  if (alerts_.size() >= kMaxAlerts && !alerts_.contains(all)) return;
  Alert& alert = alerts_[all];
  alert.labels = all;
  alert.ended_ms = 0;
  if (alert.since_ms == 0) alert.since_ms = now_ms;
  for (const auto& [name, text] : rule.annotations)
    alert.annotations[name] = fill_template(text, labels, value).value_or("");
  if (const std::string sentence = anomalies_.sentence(labels); !sentence.empty())
    alert.annotations["summary"] = sentence;
  if (alert.firing || now_ms - alert.since_ms < rule.for_ms) return;
  alert.firing = true;
  EZ_LOG(kWarning, "alerts", "an alert fires", {"alert", rule.name},
         {"summary", labels_value(alert.annotations).string_or("summary", "")});
}

void Alerts::notify(std::int64_t now_ms) {
  std::map<Labels, std::vector<Alert>> groups;
  for (auto& [labels, alert] : alerts_) {
    // Who has heard of an alert hears of its end, silenced or not.
    if (alert.ended_ms != 0 ? !alert.told : !alert.firing || alert.silenced) continue;
    Labels group = labels;
    std::erase_if(group,
                  [&](const auto& label) { return std::ranges::count(config_.group_by, label.first) == 0; });
    groups[group].push_back(alert);
    alert.told = true;
  }
  std::erase_if(told_ms_, [&](const auto& told) { return !groups.contains(told.first.first); });
  for (const auto& [group, alerts] : groups) {
    const bool changed =
        std::ranges::any_of(alerts, [](const Alert& alert) { return !alert.told || alert.ended_ms != 0; });
    for (Outbox& receiver : receivers_) {
      const Backend& to = receiver.backend();
      std::int64_t& told_ms = told_ms_[{group, to.name}];
      if (!changed &&
          now_ms - told_ms < (to.type == "alertmanager" ? kAlertmanagerRepeatMs : config_.repeat_ms))
        continue;
      told_ms = now_ms;
      receiver.put(notification(to, group, alerts, now_ms));
    }
  }
}

Value::List Alerts::view() const {
  std::lock_guard lock(mutex_);
  Value::List out;
  for (const auto& [labels, alert] : alerts_) {
    const Value annotations = labels_value(alert.annotations);
    out.emplace_back(Value::Map{{"name", labels.at("alertname")},
                                {"state", alert.silenced ? "silenced"
                                          : alert.firing ? "firing"
                                                         : "pending"},
                                {"since", format_time(alert.since_ms)},
                                {"labels", labels_value(labels)},
                                {"summary", annotations.string_or("summary", "")}});
  }
  return out;
}

}  // namespace ez::observability
