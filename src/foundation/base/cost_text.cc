#include "base/cost_text.h"

#include "base/money_text.h"

namespace ez {

std::string subscription_note(std::int64_t subscription_microusd, std::int64_t extra_usage_microusd,
                              std::int64_t unconfirmed_microusd) {
  std::string note;
  if (extra_usage_microusd != 0) note = " (" + money_text(extra_usage_microusd) + " of it extra usage)";
  if (unconfirmed_microusd != 0) note += " (" + money_text(unconfirmed_microusd) + " of it unconfirmed)";
  if (subscription_microusd != 0)
    note += " + " + money_text(subscription_microusd) + " on a subscription (list price)";
  return note;
}

std::string subscription_note(const Value& view) {
  return subscription_note(view.int_or("subscription_microusd", 0), view.int_or("extra_usage_microusd", 0),
                           view.int_or("unconfirmed_microusd", 0));
}

std::string cost_in_words(const Value& view) {
  return money_text(view.int_or("cost_microusd", 0)) + subscription_note(view);
}

std::string cost_cell(const Value& view) {
  const std::int64_t included = view.int_or("subscription_microusd", 0);
  const std::int64_t unconfirmed = view.int_or("unconfirmed_microusd", 0);
  return money_text(view.int_or("cost_microusd", 0)) +
         (unconfirmed == 0 ? "" : " (" + money_text(unconfirmed) + " unconfirmed)") +
         (included == 0 ? "" : " + " + money_text(included) + " list price");
}

}  // namespace ez
