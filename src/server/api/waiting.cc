// What waits for the caller: the approvals, conflicts, failures and questions on which they may act.
#include "api/actions.h"
#include "core/conversation.h"
#include "core/task_label.h"
#include "core/view.h"

namespace ez::api {
namespace {

using core::TaskState;

constexpr std::size_t kWaitingRunsAtOnce = 200;  // then the render thread serves other requests

bool waits_for_anybody(const core::Run& run) {
  for (int i = 0; i < core::kTaskStates; ++i) {
    const auto state = static_cast<TaskState>(i);
    if ((core::waits_for_person(state) || state == TaskState::kQuestion) &&
        run.counts[static_cast<std::size_t>(i)] != 0)
      return true;
  }
  return false;
}

// Null when nothing is offered.
Value with_offer(Value item, const Offer& offer) {
  if (offer.actions.empty()) return {};
  item.set("actions", offer.actions);
  item.set("with_second_factor", offer.with_second_factor);
  return item;
}

// One page. It reads on until the page is full, so a cursor never names a run that the caller cannot see.
struct WaitingPage {
  Context& context;
  std::shared_ptr<const Actions> actions;
  DeferredPtr answer;
  std::size_t limit = 0;
  std::vector<std::uint64_t> cursor;  // run and task of the first item; empty on the first page
  Value::List items{};

  [[nodiscard]] Value question(const core::Run& run, std::uint32_t task) const {
    Value item = core::question_view(run.tasks[task]);
    if (item.is_null()) return item;
    const std::string_view owner = run.definition_of(run.tasks[task]).texts.string_or("owner", "");
    item.set("kind", "question");
    item.set("owner", owner.empty() ? Value() : Value(owner));
    return with_offer(std::move(item), actions->of_task(*answer, run, task, {"answer"}));
  }

  [[nodiscard]] Offer decisions(const core::Run& run, std::uint32_t task) const {
    const TaskState state = run.tasks[task].state;
    if (state == TaskState::kApproval) return actions->of_task(*answer, run, task, {"approve", "reject"});
    if (state == TaskState::kPaused) return actions->of_task(*answer, run, task, {"reject", "retry"});
    return actions->of_task(*answer, run, task, {"approve", "reject", "retry"});
  }

  // False when the page is full, and has been sent.
  bool take(const core::Run& run) {
    const std::string& name_space = run.workflow->namespace_name;
    if (!answer->may(security::Permission::kRunRead, name_space, object_of(run))) return true;
    std::map<std::uint32_t, Value> approvals;
    for (const Value& view : core::approvals_view(run))
      approvals[run.find(view.string_or("task", ""))] = view;
    const Value summary = core::run_summary(run);
    for (std::uint32_t task = 0; task < run.tasks.size(); ++task) {
      if (!cursor.empty() && run.id.value == cursor[0] && task < cursor[1]) continue;
      Value item = question(run, task);
      if (item.is_null() && approvals.contains(task))
        item = with_offer(approvals[task], decisions(run, task));
      if (item.is_null()) continue;
      if (items.size() == limit) {
        answer->list(items, make_cursor('w', {run.id.value, task}));
        return false;
      }
      item.set("run", to_text(run.id));
      item.set("task", run.key_of(run.tasks[task]));
      if (run.goal) item.set("label", core::task_label(run, task));
      item.set("workflow", run.definition().name);
      item.set("namespace", name_space);
      item.set("started_by", run.principal);
      item.set("run_summary", summary);
      items.push_back(std::move(item));
    }
    return true;
  }
};

void fill_waiting_page(const std::shared_ptr<WaitingPage>& page, RunId before) {
  scan_live(page->context, before, kWaitingRunsAtOnce, waits_for_anybody,
            [page](std::vector<Cow<core::Run>> found) {
              render(page->context, page->answer, [page, runs = std::move(found)] {
                for (const Cow<core::Run>& run : runs) {
                  if (!page->take(*run)) return;
                }
                if (runs.size() == kWaitingRunsAtOnce) return fill_waiting_page(page, runs.back()->id);
                page->answer->list(page->items, "");
              });
            });
}

Status list_waiting(Context& context, const std::shared_ptr<const Actions>& actions, Request& request,
                    const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "limit", "cursor"}));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('w', request, 2));
  fill_waiting_page(std::make_shared<WaitingPage>(WaitingPage{context, actions, answer, limit, cursor}),
                    RunId{cursor.empty() ? 0 : cursor[0] + 1});
  return {};
}

}  // namespace

void add_waiting_routes(Router& router, Context& context) {
  const auto actions = std::make_shared<const Actions>(router, *context.services.authorizer);
  Route route;
  route.pattern = "/v1/waiting";
  route.permission = security::Permission::kSelf;
  route.summary = "List what waits for you, in all namespaces";
  route.body_limit = kSmallBody;
  route.handler = handler(context, std::bind_front(list_waiting, std::ref(context), actions));
  router.add(std::move(route));
}

}  // namespace ez::api
