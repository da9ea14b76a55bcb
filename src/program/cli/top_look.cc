#include "cli/top_look.h"

#include <functional>
#include <optional>

#include "base/clock.h"
#include "base/value_members.h"
#include "cli/session.h"
#include "jobs/stored_workflow.h"

namespace ez::cli {
namespace {

// The requests of one look. None is made once the server is gone.
class TopRequests {
 public:
  explicit TopRequests(Api& api) : api_(api) {}

  Value value(const std::string& target) { return gone_ ? Value() : or_empty(api_.get(target)); }
  Value::List list(const std::string& target) {
    return gone_ ? Value::List() : or_empty(list_all(api_, target, kTopRows));
  }
  [[nodiscard]] const std::optional<Error>& gone() const { return gone_; }
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  template <typename T>
  T or_empty(Result<T> answer) {
    if (answer.ok()) return std::move(answer).value();
    if (is_server_gone(answer.error())) gone_ = answer.error();
    if (failure_.empty()) failure_ = answer.error().to_string();
    return {};
  }

  Api& api_;
  std::string failure_;
  std::optional<Error> gone_;
};

// The workflow of a run, for its graph; null when it cannot be had.
std::shared_ptr<const orchestration::Workflow> workflow_of(Api& api, const Value& run) {
  const auto found = jobs::stored_workflow(std::bind_front(&Api::get, &api), run);
  return found.ok() ? *found : nullptr;
}

}  // namespace

Result<TopData> look_at(Api& api, const std::string& server, const TopLook& look, const TopData& before) {
  TopRequests ask(api);
  TopData data;
  data.server = server;
  data.status = ask.value("/v1/status");
  data.runs = ask.list(look.finished ? "/v1/runs" : "/v1/runs?state=live");
  data.agents = ask.list("/v1/agents");
  data.namespaces = ask.list("/v1/namespaces");
  data.topics = ask.list("/v1/queues?pattern=%23");
  data.costs = ask.value("/v1/costs");
  data.open_run = look.open_run;
  if (!look.open_run.empty()) {
    data.open_view = ask.value(run_target(look.open_run));
    if (data.open_view.find("goal") != nullptr)
      data.open_view.set("estimate", member_at(ask.value(run_target(look.open_run, "/goal")), "estimate"));
    const bool same = before.open_run == look.open_run && before.open_workflow != nullptr &&
                      before.open_view.int_or("version", 0) == data.open_view.int_or("version", 0);
    data.open_workflow =
        same || data.open_view.is_null() ? before.open_workflow : workflow_of(api, data.open_view);
  }
  if (const auto& gone = ask.gone()) return *gone;
  data.at_ms = system_clock().now_ms();
  data.failure = ask.failure();
  return data;
}

TopData look_again(Api& api, const std::string& server, const TopLook& look, const TopData& before) {
  auto seen = look_at(api, server, look, before);
  if (seen.ok()) return std::move(seen).value();
  TopData data = before;
  data.failure = seen.error().to_string();
  return data;
}

}  // namespace ez::cli
