#include "jobs/defaults.h"

#include "config/usual_budget.h"

namespace ez::jobs {
namespace {

constexpr std::int64_t kOneDollar = 1'000'000;
constexpr std::int64_t kWorkBudget = config::kUsualBudgetMicrousd;
constexpr std::nullopt_t kAnyAsker = std::nullopt;

template <typename Work>
bool asks_for(const Request& request) {
  return std::holds_alternative<Work>(request.work);
}

// Anybody may have written the inputs of a planned workflow, like the text of an issue.
bool is_goal_with_inputs(const Request& request) {
  return asks_for<Goal>(request) && !std::get<Goal>(request.work).inputs.empty();
}

struct DefaultsRow {
  bool (*matches)(const Request&) = nullptr;
  std::optional<Asker> asker;
  Defaults defaults;
};

// The first row that matches holds.
// clang-format off
constexpr DefaultsRow kDefaultsTable[] = {
    // work               asker                budget           review registries hosts  after first
    {asks_for<Changes>,   Asker::kPerson,     {kWorkBudget,     true,  true,      true,  false}},
    {asks_for<Changes>,   Asker::kDetached,   {kWorkBudget,     true,  true,      true,  false}},
    {asks_for<Changes>,   kAnyAsker,          {kWorkBudget,     true,  true,      false, false}},
    {asks_for<Each>,      Asker::kPerson,     {kWorkBudget,     true,  true,      true,  true}},
    {asks_for<Each>,      Asker::kDetached,   {kWorkBudget,     true,  true,      true,  false}},
    {asks_for<Each>,      kAnyAsker,          {kWorkBudget,     true,  true,      false, false}},
    {is_goal_with_inputs, kAnyAsker,          {kWorkBudget,     true,  false,     false, false}},
    {asks_for<Goal>,      Asker::kPerson,     {kWorkBudget,     true,  true,      true,  false}},
    {asks_for<Goal>,      Asker::kDetached,   {kWorkBudget,     true,  true,      true,  false}},
    {asks_for<Goal>,      kAnyAsker,          {kWorkBudget,     true,  true,      false, false}},
    {asks_for<Issue>,     kAnyAsker,          {10 * kOneDollar, true,  false,     false, false}},
    {asks_for<Review>,    kAnyAsker,          {3 * kOneDollar,  true,  false,     false, false}},
    {asks_for<Setup>,     kAnyAsker,          {3 * kOneDollar,  false, true,      false, false}},
};
// clang-format on

}  // namespace

Defaults defaults_of(const Request& request) {
  for (const DefaultsRow& row : kDefaultsTable) {
    if (row.matches(request) && row.asker.value_or(request.asker) == request.asker) return row.defaults;
  }
  return {};  // no agent takes part
}

}  // namespace ez::jobs
