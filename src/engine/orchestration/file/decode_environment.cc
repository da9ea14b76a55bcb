// `environment` of a workflow or a task, and the list of `sandbox.network`.
#include "base/json.h"
#include "config/network_list.h"
#include "orchestration/file/decoder.h"
#include "orchestration/file/environment.h"
#include "orchestration/file/line_ends.h"
#include "orchestration/file/schema.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxEnvironmentJson = 128 * 1024;  // it travels with each attempt

std::vector<std::string> read_network_list(Decoder& decoder, const Fields& fields) {
  std::vector<std::string> entries;
  for (const NodeId node :
       fields.read_list("network", config::kMaxNetworkEntries, "network: [npm, example.org]")) {
    const std::string_view entry = decoder.tree.is_scalar(node) ? decoder.tree.text(node) : "";
    if (const std::string problem = config::network_entry_problem(entry); !problem.empty()) {
      decoder.error(node, "`network` cannot hold " + in_quotes(entry) + ": " + problem,
                    "Write `network: [npm, example.org]`.");
    } else {
      entries.emplace_back(entry);
    }
  }
  return entries;
}

// As Docker Compose and others mean the word.
bool holds_variables(const SourceTree& tree, NodeId map) {
  if (tree.size(map) == 0) return false;
  const std::string_view first = tree.text(tree.child(map, 0));
  return first.find_first_of("abcdefghijklmnopqrstuvwxyz") == std::string_view::npos;
}

// Of an environment, its product, or one of its services.
Value with_unix_scripts(Value value) {
  for (const std::string_view key : {"setup", "run", "ready", "seed", "migrate"}) {
    if (auto script = with_unix_line_ends(value.string_or(key, ""))) value.set(key, std::move(*script));
  }
  if (const Value* product = value.find("product"); product != nullptr && product->is_map())
    value.set("product", with_unix_scripts(*product));
  const Value* services = value.find("services");
  if (services == nullptr || !services->is_map()) return value;
  Value::Map converted = services->as_map();
  for (auto& [name, service] : converted) service = with_unix_scripts(std::move(service));
  value.set("services", std::move(converted));
  return value;
}

}  // namespace

void read_network(Decoder& decoder, const Fields& sandbox, Sandbox& out) {
  const auto node = sandbox.get("network");
  if (!node) return;
  out.network = false;
  out.hosts.clear();
  if (decoder.tree.kind(*node) == SourceTree::Kind::kList) {
    out.hosts = read_network_list(decoder, sandbox);
  } else {
    sandbox.read_bool("network", out.network);
  }
}

std::shared_ptr<const Value> read_prepared_environment(Decoder& decoder, const Fields& fields) {
  const auto node = fields.get("environment");
  if (!node) return nullptr;
  if (decoder.tree.kind(*node) == SourceTree::Kind::kMap) {
    if (holds_variables(decoder.tree, *node)) {
      decoder.error(*fields.key("environment"), "`environment` says what is installed; variables are `env`",
                    "Write `env: {NODE_ENV: test}` in the task that needs it.");
      return nullptr;
    }
    const std::size_t before = decoder.diagnostics.size();
    read_network_list(decoder, Fields(decoder, *node, "`environment`", schema_keys("environment")));
    if (decoder.diagnostics.size() > before) return nullptr;
  }
  Value value = with_unix_scripts(decoder.tree.to_value(*node));
  const std::string json = to_json(value);
  if (const auto parsed = parse_environment(value); !parsed.ok()) {
    const Error& error = parsed.error();
    const bool own_hint = error.hint() != info(error.code()).hint;
    decoder.error(*node, error.message(),
                  std::string(own_hint ? error.hint() : "Write for example `environment: {setup: npm ci}`."));
  } else if (json.size() > kMaxEnvironmentJson) {
    decoder.error(*node, "`environment` has more than 128 KiB",
                  "Put long scripts into files of the repository.");
  } else if (json.find("${{") != std::string::npos) {
    decoder.error(*node, "`environment` cannot hold `${{ }}`: it is made once for all runs",
                  "Give the value to a task, in its `env`.");
  } else {
    return std::make_shared<const Value>(std::move(value));
  }
  return nullptr;
}

}  // namespace ez::orchestration
