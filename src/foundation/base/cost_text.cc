#include "base/cost_text.h"

#include "base/money_text.h"

namespace ez {

std::string subscription_note(std::int64_t subscription_microusd, std::int64_t extra_usage_microusd,
                              std::int64_t unconfirmed_microusd) {
  std::string note;
  if (extra_usage_microusd != 0) note = " (" + money_text(extra_usage_microusd) + " of it extra usage)";
  if (unconfirmed_microusd != 0) note += " (and up to " + money_text(unconfirmed_microusd) + " unconfirmed)";
  if (subscription_microusd != 0)
    note += " + " + money_text(subscription_microusd) + " on a subscription (list price)";
  return note;
}

std::string subscription_note(const Value& view) {
  return subscription_note(view.int_or("subscription_microusd", 0), view.int_or("extra_usage_microusd", 0),
                           view.int_or("unconfirmed_microusd", 0));
}

std::int64_t confirmed_cost(const Value& view) {
  return view.int_or("cost_microusd", 0) - view.int_or("unconfirmed_microusd", 0);
}

std::string cost_in_words(const Value& view) {
  return money_text(confirmed_cost(view)) + subscription_note(view);
}

std::string cost_cell(const Value& view) {
  const std::int64_t included = view.int_or("subscription_microusd", 0);
  const std::int64_t unconfirmed = view.int_or("unconfirmed_microusd", 0);
  return money_text(confirmed_cost(view)) +
         (unconfirmed == 0 ? "" : " (up to " + money_text(unconfirmed) + " more)") +
         (included == 0 ? "" : " + " + money_text(included) + " list price");
}

}  // namespace ez
