#include "api/forge_setup.h"

#include "api/forge_chain.h"
#include "api/repositories.h"
#include "base/ascii.h"
#include "base/fields.h"
#include "config/text.h"
#include "messaging/triggers.h"
#include "teamwork/setup/registry.h"
#include "teamwork/setup/trial.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxForgeAddress = 500;

Result<const teamwork::Ports*> forge_ports(const Context& context) {
  if (context.services.teamwork != nullptr) return &context.services.teamwork->ports();
  return Error(Code::NotLeader, "this server talks to no forge");
}

// On the threads that wait for forges anyway.
Status answer_from_forge(Context& context, const DeferredPtr& answer,
                         const std::function<Result<Value>(const teamwork::Ports&)>& work) {
  EZ_ASSIGN(const teamwork::Ports* const ports, forge_ports(context));
  if (context.services.repositories->fetches.post([=] { answer->result(200, work(*ports)); })) return {};
  return overloaded("calls to forges");
}

Status list_forges(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const teamwork::Ports* const ports, forge_ports(context));
  const std::string name_space(request.name_space());
  const bool sees_all = answer->may(security::Permission::kAdminRead, "*");
  Value::List items;
  for (const auto& connection : ports->forges.connections()) {
    const forge::ForgeSettings& one = connection->settings();
    if (!(sees_all && name_space == "*") && !forge::matches_any(one.namespaces, name_space)) continue;
    const std::vector<std::string> namespaces = sees_all ? one.namespaces : std::vector{name_space};
    items.emplace_back(
        Value::Map{{"name", one.name},
                   {"type", forge::type_name(one.type)},
                   {"url", one.url},
                   {"namespaces", Value::List(namespaces.begin(), namespaces.end())},
                   {"repositories", Value::List(one.repositories.begin(), one.repositories.end())},
                   {"webhook", one.webhook_secret.given()}});
  }
  answer->list(items, "");
  return {};
}

Result<teamwork::NewForge> read_new_forge(const Value& body) {
  Fields fields(body);
  const auto address = [&](std::string_view key, const std::string& text) {
    if (!text.empty() && (!forge::is_address_of("http", text) || text.find_first_of("?#") != text.npos))
      fields.fail(key, "must be https://HOST[:PORT], without a password");
    return std::string(strip(text, "/"));
  };
  teamwork::NewForge wanted;
  wanted.url = address("url", fields.need_line("url", kMaxForgeAddress));
  wanted.api = address("api", fields.line("api", kMaxForgeAddress));
  wanted.token = strip(fields.need_line("token", 4096));
  if (wanted.token.empty() ||
      std::ranges::any_of(wanted.token, [](unsigned char c) { return c <= ' ' || c > '~'; }))
    fields.fail("token", "must be one word of ASCII characters");
  wanted.name = fields.line("name", 63);
  if (!wanted.name.empty() && !config::is_name(wanted.name))
    fields.fail("name", "must consist of small letters, digits, - and _");
  wanted.type = fields.line("type", 20);
  if ((!wanted.type.empty() || !wanted.api.empty()) && !forge::parse_forge_type(wanted.type))
    fields.fail("type", forge::kForgeTypeRule);
  wanted.user = fields.line("user", 254);
  if (wanted.user.empty() == (wanted.type == "jira"))
    fields.fail("user", "is needed for Jira Cloud, and for no other type");
  wanted.repository = fields.line("repository", kMaxForgeAddress);
  wanted.namespaces = fields.lines("namespaces", 100, 63);
  wanted.repositories = fields.lines("repositories", 100, 255);
  EZ_TRY(fields.done());
  return wanted;
}

Status add_forge(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_ASSIGN(teamwork::NewForge wanted, read_new_forge(body));
  wanted.name_space = request.name_space();
  EZ_TRY(answer->record("forge.add", "forge/" + wanted.url));
  return answer_from_forge(
      context, answer, [&context, wanted](const teamwork::Ports& ports) -> Result<Value> {
        teamwork::Findings findings;
        EZ_ASSIGN(const std::string name, ports.registry->add(wanted, findings));
        // Those that failed without this token need not wait for their next try.
        for (const messaging::TriggerSpec& spec : context.services.triggers->all())
          context.services.teamwork->intake().watch({spec.name_space, spec.name, spec.topic, spec.forge});
        Value view = findings.view();
        view.set("name", name);
        return view;
      });
}

Status remove_forge(Context& context, Request& request, const DeferredPtr& answer) {
  const std::string name = request.parameter("forge");
  return answer_from_forge(context, answer, [name](const teamwork::Ports& ports) -> Result<Value> {
    EZ_TRY(ports.registry->remove(name));
    return Value(Value::Map{{"removed", name}});
  });
}

Status check_forges(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const ChainQuestion question{std::string(request.name_space()), fields.line("repository", kMaxForgeAddress),
                               fields.flag("needs_writers", false), fields.line("purpose", 20)};
  constexpr std::string_view kPurposes[] = {"", "issues", "tickets", "reviews", "push"};
  if (std::ranges::count(kPurposes, question.purpose) == 0)
    fields.fail("purpose", "must be issues, tickets, reviews or push");
  EZ_TRY(fields.done());
  return answer_from_forge(context, answer, [&context, question](const teamwork::Ports&) -> Result<Value> {
    return check_forge_chain(context.services, question);
  });
}

Status create_forge_label(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string repository = fields.need_line("repository", kMaxForgeAddress);
  const std::string name = fields.need_line("name", 200);
  EZ_TRY(fields.done());
  const std::string name_space(request.name_space());
  return answer_from_forge(context, answer, [=](const teamwork::Ports& ports) -> Result<Value> {
    EZ_ASSIGN(const auto project, ports.forges.project(name_space, repository));
    EZ_ASSIGN(const bool created, teamwork::ensure_label(*project, name));
    return Value(Value::Map{{"created", created}});
  });
}

Status read_pull_request(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string repository = fields.need_line("repository", kMaxForgeAddress);
  const std::int64_t number = fields.need_number("number", 1, INT32_MAX);
  EZ_TRY(fields.done());
  const std::string name_space(request.name_space());
  return answer_from_forge(context, answer, [=](const teamwork::Ports& ports) -> Result<Value> {
    EZ_ASSIGN(const auto project, ports.forges.project(name_space, repository));
    EZ_ASSIGN(const forge::PullRequest found, project->request(number));
    return forge::request_view(found);
  });
}

Status take_trial_step(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string repository = fields.need_line("repository", kMaxForgeAddress);
  const std::string name = fields.need_line("name", 40);
  const std::string step = fields.need_line("step", 10);
  if (!teamwork::is_trial_name(name)) fields.fail("name", "must be ez-try- and eight hexadecimal digits");
  if (step != "begin" && step != "look" && step != "end") fields.fail("step", "must be begin, look or end");
  EZ_TRY(fields.done());
  const std::string name_space(request.name_space());
  return answer_from_forge(context, answer, [=, &context](const teamwork::Ports& ports) -> Result<Value> {
    EZ_ASSIGN(const auto project, ports.forges.project(name_space, repository));
    if (step == "begin") return teamwork::begin_trial(*project, name);
    if (step == "end") return teamwork::end_trial(*project, name);
    context.services.teamwork->intake().repository_changed(project->url());
    return teamwork::look_at_trial(*project, name);
  });
}

}  // namespace

// What uses a forge's token takes the right that `publish` in a workflow takes.
void add_forge_setup_routes(Router& router, Context& context) {
  using security::Permission;
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/forges", Permission::kRunRead, "List the forges of a namespace", list_forges},
      {Method::kPost, "/v1/forges", Permission::kAdminWrite, "Connect a forge, or replace its token",
       add_forge},
      {Method::kPost, "/v1/forges/{forge}/remove", Permission::kAdminWrite, "Disconnect a forge",
       remove_forge},
      {Method::kPost, "/v1/forges/check", Permission::kWorkflowWrite,
       "Check the chain from an issue to a pull request", check_forges},
      {Method::kPost, "/v1/forges/labels", Permission::kWorkflowWrite, "Create a label in a repository",
       create_forge_label},
      {Method::kPost, "/v1/forges/pull-request", Permission::kWorkflowWrite, "Look up a pull request",
       read_pull_request},
      {Method::kPost, "/v1/forges/trials", Permission::kWorkflowWrite,
       "Take a step of a trial in a scratch repository", take_trial_step}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
