// The document that is made from the routes is whole.
#include "api/openapi.h"

#include <cstdio>
#include <set>

#include "api/testing.h"

namespace ez::api {
namespace {

Value document() { return must(parse_json(World().get("/openapi.json").text)); }

void each_reference(const Value& value, const std::function<void(const std::string&)>& visit) {
  if (value.is_list()) {
    for (const Value& item : value.as_list()) each_reference(item, visit);
  }
  if (!value.is_map()) return;
  for (const auto& [key, member] : value.as_map()) {
    if (key == "$ref") visit(member.as_string());
    each_reference(member, visit);
  }
}

const Value* resolve(const Value& document, std::string_view reference) {
  if (!reference.starts_with("#/")) return nullptr;
  const Value* at = &document;
  reference.remove_prefix(2);
  while (at != nullptr && !reference.empty()) {
    const std::size_t slash = std::min(reference.find('/'), reference.size());
    at = at->find(reference.substr(0, slash));
    reference.remove_prefix(std::min(slash + 1, reference.size()));
  }
  return at;
}

TEST(ApiOpenapi, TheFilesDescribeEachRouteOnce) {
  World world;
  std::multiset<std::string> routes, described;
  for (const Route* route : world.router().routes())
    routes.insert(std::string(http::method_name(route->method)) + " " + route->pattern);
  for (const EmbeddedFile& file : openapi_files()) {
    const Value content = must(parse_json(file.bytes));
    const Value* endpoints = content.find("endpoints");
    if (endpoints == nullptr) continue;
    for (const auto& [key, endpoint] : endpoints->as_map()) described.insert(key);
  }
  EXPECT_EQ(described, routes);
}

TEST(ApiOpenapi, WhatARouteDeclaresFollowsFromIt) {
  Route route;
  route.method = Method::kPost;
  route.pattern = "/v1/runs/{run}/new";
  route.permission = security::Permission::kRunControl;
  route.summary = "Something new";
  const std::vector<const Route*> routes{&route};
  const Value made = openapi_document(routes);
  EXPECT_EQ(*made.find("paths"), must(parse_json(R"({"/v1/runs/{run}/new": {"post": {
    "summary": "Something new", "x-permission": "run.control",
    "parameters": [{"$ref": "#/components/parameters/run"}, {"$ref": "#/components/parameters/namespace"}],
    "responses": {"400": {"$ref": "#/components/responses/BadRequest"},
                  "401": {"$ref": "#/components/responses/Unauthenticated"},
                  "403": {"$ref": "#/components/responses/PermissionDenied"},
                  "503": {"$ref": "#/components/responses/Unavailable"}}}}})")));
}

TEST(ApiOpenapi, EveryOperationIsWhole) {
  const Value text = document();
  EXPECT_EQ(text.string_or("openapi", ""), "3.1.0");
  std::set<std::string> ids;
  for (const auto& [path, methods] : text.find("paths")->as_map()) {
    for (const auto& [method, operation] : methods.as_map()) {
      SCOPED_TRACE(method + " " + path);
      EXPECT_TRUE(ids.emplace(operation.string_or("operationId", "")).second) << "operationId is there twice";
      bool problem = false;
      for (const auto& [status, response] : operation.find("responses")->as_map()) {
        const Value* said = &response;
        if (const Value* reference = response.find("$ref")) said = resolve(text, reference->as_string());
        ASSERT_NE(said, nullptr) << status;
        EXPECT_FALSE(said->string_or("description", "").empty()) << status;
        const Value* content = said->find("content");
        problem = problem || (content != nullptr && content->find("application/problem+json") != nullptr);
      }
      EXPECT_TRUE(problem) << "no response is a problem document";
      // Every name in the path is a parameter, and the other way round.
      std::set<std::string> named;
      for (std::size_t at = path.find('{'); at != std::string::npos; at = path.find('{', at + 1)) {
        named.insert(path.substr(at + 1, path.find('}', at) - at - 1));
      }
      std::set<std::string> declared;
      if (const Value* parameters = operation.find("parameters")) {
        for (const Value& parameter : parameters->as_list()) {
          const Value* reference = parameter.find("$ref");
          const Value* one = reference == nullptr ? &parameter : resolve(text, reference->as_string());
          ASSERT_NE(one, nullptr);
          if (one->string_or("in", "") == "path") declared.emplace(one->string_or("name", ""));
        }
      }
      EXPECT_EQ(declared, named);
    }
  }
  each_reference(
      text, [&](const std::string& reference) { EXPECT_NE(resolve(text, reference), nullptr) << reference; });
}

TEST(ApiOpenapi, CodesAndPermissionsExist) {
  const Value text = document();
  for (const auto& [path, methods] : text.find("paths")->as_map()) {
    for (const auto& [method, operation] : methods.as_map()) {
      const Value* codes = operation.find("x-errors");
      if (codes == nullptr) continue;
      for (const Value& code : codes->as_list())
        EXPECT_NE(find_code(code.as_string()), nullptr) << code.as_string();
    }
  }
}

TEST(ApiOpenapi, PassesTheLint) {
  const std::string text = to_json(document());
  FILE* lint = ::popen("python3 tests/tidy/openapi_lint.py /dev/stdin", "w");
  ASSERT_NE(lint, nullptr);
  EXPECT_EQ(std::fwrite(text.data(), 1, text.size(), lint), text.size());
  EXPECT_EQ(::pclose(lint), 0) << "run from the top of the source tree";
}

}  // namespace
}  // namespace ez::api
