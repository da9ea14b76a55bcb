#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "base/json.h"
#include "orchestration/file/parse.h"
#include "orchestration/file/schema.h"

namespace ez::orchestration {
namespace {

Value schema() { return *parse_json(workflow_json_schema()); }

TEST(Schema, KnowsTheKeysOfEachMap) {
  const auto has = [](std::string_view place, std::string_view key) {
    const auto keys = schema_keys(place);
    return std::find(keys.begin(), keys.end(), key) != keys.end();
  };
  EXPECT_TRUE(has("workflow", "tasks"));
  EXPECT_TRUE(has("workflow.inputs", "default"));
  EXPECT_TRUE(has("task", "workflow"));
  EXPECT_TRUE(has("task.mcp", "headers"));
  EXPECT_TRUE(has("resolver", "tries"));
  EXPECT_FALSE(has("resolver", "cost_usd"));
}

// A key of the schema that the parser does not look at would be taken whatever it says.
TEST(Schema, HasNoKeyThatTheParserPassesOver) {
  for (const std::string_view key : schema_keys("task")) {
    if (key == "output_schema") continue;  // takes any map
    const std::string value = ": {zzzzzz: [[1]]}";
    const std::string rest = key == "run" || key == "id" ? "" : ", run: x";
    const std::string source = "name: x\ntasks:\n  - {" + std::string(key) + value + rest +
                               (key == "id" ? ", run: x" : ", id: a") + "}\n";
    EXPECT_FALSE(parse_workflow(source).ok()) << key;
  }
  for (const std::string_view key : schema_keys("workflow")) {
    const std::string source = std::string(key) + ": [{zzzzzz: [[1]]}]\n" +
                               (key == "name" ? "" : "name: x\n") +
                               (key == "tasks" ? "" : "tasks: [{id: a, run: x}]\n");
    EXPECT_FALSE(parse_workflow(source).ok()) << key;
  }
}

// The defaults that the schema announces are those of the definition.
TEST(Schema, AnnouncesTheDefaults) {
  const Value root = schema();
  const Value* definitions = root.find("$defs");
  const ParsedWorkflow plain = parse_workflow("name: x\ntasks: [{id: a, run: x}]\n");
  std::string source = "name: x\ntasks:\n  - id: a\n    run: x\n";
  for (const std::string map : {"retry", "timeout", "sandbox"}) {
    source += "    " + map + ":\n";
    for (const auto& [key, value] : definitions->find(map)->find("properties")->as_map()) {
      if (map == "retry" && key == "lost") continue;  // its default depends on max_attempts
      const Value* announced = value.find("default");
      ASSERT_NE(announced, nullptr) << map << "." << key;
      std::string text = to_json(*announced);
      std::erase(text, '"');
      source += "      " + key + ": " + text + "\n";
    }
  }
  const ParsedWorkflow written = parse_workflow(source);
  ASSERT_TRUE(plain.ok() && written.ok()) << source;
  EXPECT_EQ(to_canonical(*plain.workflow), to_canonical(*written.workflow));
}

}  // namespace
}  // namespace ez::orchestration
