#include "api/openapi.h"

#include <map>
#include <mutex>

#include "api/context.h"
#include "base/ascii.h"
#include "base/json.h"

namespace ez::api {
namespace {

constexpr std::string_view kDocumentHead = "_document";
// What any route with a permission may answer before its handler runs, by the names of components.
constexpr std::pair<std::string_view, std::string_view> kRefusals[] = {
    {"400", "BadRequest"}, {"401", "Unauthenticated"}, {"403", "PermissionDenied"}, {"503", "Unavailable"}};

// What the files say.
struct Descriptions {
  Value head;
  Value::List tags;
  std::map<std::string, Value> endpoints;  // by "GET /v1/runs", each with its tag
};

Descriptions read_descriptions() {
  Descriptions out;
  for (const EmbeddedFile& file : openapi_files()) {
    std::string_view name = file.path.substr(file.path.rfind('/') + 1);
    name = name.substr(0, name.rfind('.'));
    const Value content = parse_json(file.bytes).value();
    if (name == kDocumentHead) {
      out.head = content;
      continue;
    }
    out.tags.emplace_back(Value::Map{{"name", name}, {"description", *content.find("description")}});
    for (const auto& [key, endpoint] : content.find("endpoints")->as_map())
      (out.endpoints[key] = endpoint).set("tags", Value::List{Value(name)});
  }
  return out;
}

Value component(std::string_view kind, std::string_view name) {
  return Value::Map{{"$ref", "#/components/" + std::string(kind) + "/" + std::string(name)}};
}

// A name in the path is the component of that name, where there is one.
Value::List parameters_of(const Route& route, const Value& described, const Value& components) {
  Value::List out;
  for (const auto& [name, parameter] : components.find("parameters")->as_map()) {
    if (route.pattern.find("{" + name + "}") != std::string::npos)
      out.push_back(component("parameters", name));
  }
  if (const Value* own = described.find("parameters"))
    out.insert(out.end(), own->as_list().begin(), own->as_list().end());
  if (route.permission && described.bool_or("x-namespace", true))
    out.push_back(component("parameters", "namespace"));
  return out;
}

Value responses_of(const Route& route, const Value& described) {
  const Value* own = described.find("responses");
  Value out = own == nullptr ? Value(Value::Map{}) : *own;
  if (!route.permission || route.refusal_form != nullptr) return out;
  for (const auto& [status, name] : kRefusals) {
    if (out.find(status) == nullptr) out.set(status, component("responses", name));
  }
  return out;
}

Value operation_of(const Route& route, const Value& described, const Value& components) {
  Value out;
  for (const auto& [key, member] : described.as_map()) {
    if (key != "x-namespace") out.set(key, member);
  }
  out.set("summary", route.summary);
  if (route.permission) {
    out.set("x-permission", security::permission_name(*route.permission));
  } else {
    out.set("security", Value::List{});
  }
  if (Value::List parameters = parameters_of(route, described, components); !parameters.empty())
    out.set("parameters", std::move(parameters));
  out.set("responses", responses_of(route, described));
  return out;
}

// Made when it is first asked for.
struct ServedDocument {
  std::vector<const Route*> routes;
  std::once_flag made;
  std::string text;
};

}  // namespace

Value openapi_document(std::span<const Route* const> routes) {
  Descriptions descriptions = read_descriptions();
  Value paths;
  for (const Route* route : routes) {
    const std::string method(http::method_name(route->method));
    const Value& described =
        descriptions.endpoints.try_emplace(method + " " + route->pattern, Value::Map{}).first->second;
    const Value* known = paths.find(route->pattern);
    Value methods = known == nullptr ? Value() : *known;
    methods.set(lower(method), operation_of(*route, described, *descriptions.head.find("components")));
    paths.set(route->pattern, std::move(methods));
  }
  descriptions.head.set("tags", std::move(descriptions.tags));
  descriptions.head.set("paths", std::move(paths));
  return std::move(descriptions.head);
}

void add_openapi_routes(Router& router, Context& context, std::size_t first_route) {
  const auto document = std::make_shared<ServedDocument>();
  Route route;
  route.pattern = "/openapi.json";
  // It describes the public interface of every ez; any caller with a token may read it.
  route.permission = security::Permission::kArtifactRead;
  route.summary = "This document";
  route.body_limit = kSmallBody;
  route.handler = handler(context, [&context, document](Request&, const DeferredPtr& answer) -> Status {
    render(context, answer, [document, answer] {
      std::call_once(document->made, [&] { document->text = to_json(openapi_document(document->routes)); });
      answer->json(200, document->text);
    });
    return {};
  });
  router.add(std::move(route));
  const std::vector<const Route*> routes = router.routes();
  document->routes.assign(routes.begin() + static_cast<std::ptrdiff_t>(first_route), routes.end());
}

}  // namespace ez::api
