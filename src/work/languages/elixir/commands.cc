// The tasks of Mix.
#include "languages/commands.h"

namespace ez::languages::elixir {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"elixir", "*.ex *.exs *.heex *.eex mix.lock"};
  out.tools = {{kPublish, R"(mix hex\.publish)"},
               {kNeedsNetwork, R"(mix (?:hex|deps)\.audit)"},
               {kTest, R"(mix (?:test|coveralls\S*))"},
               {kFormat, "mix format.* --check-formatted"},
               {kLint, R"(mix (?:credo|sobelow|compile.* --warnings-as-errors|deps\.unlock --check-unused))"},
               {kTypes, "mix dialyzer"},
               {kLeftOut, R"(mix (?:deps|local|ecto)\.\S+)"}};
  out.changes = {{R"(^mix coveralls\S*)", "mix test"}, {R"( --partitions[ =]\S+)", ""}};
  return out;
}

}  // namespace ez::languages::elixir
