// An alert, and a group of them in the form that a receiver takes. Pure.
#pragma once

#include "observability/export/outbox.h"

namespace ez::observability {

struct Alert {
  Labels labels;  // alertname among them
  Labels annotations;
  std::int64_t since_ms = 0;
  std::int64_t ended_ms = 0;  // 0: it lasts
  bool firing = false;        // it has lasted for its rule's time
  bool silenced = false;
  bool told = false;
};

[[nodiscard]] Value labels_value(const Labels& labels);
[[nodiscard]] Parcel notification(const Backend& to, const Labels& group, const std::vector<Alert>& alerts,
                                  std::int64_t now_ms);

}  // namespace ez::observability
