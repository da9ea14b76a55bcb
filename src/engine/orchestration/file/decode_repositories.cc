// `repositories`: several of them become one `repository` that lists them (repository_source.h).
#include <algorithm>

#include "config/repository_source.h"
#include "orchestration/file/decoder.h"

namespace ez::orchestration {
namespace {

// A password in an address is not to become part of a registered version.
void check_written_address(Decoder& decoder, NodeId node, const Template& text) {
  if (!text.is_constant() || !config::is_repository_address(text.source())) return;
  const auto source = config::parse_repository_source(text.source());
  if (!source.ok()) decoder.error(node, source.error().message(), std::string(source.error().hint()));
}

}  // namespace

void read_repositories(Decoder& decoder, const Fields& fields, Workflow& workflow) {
  if (workflow.repository) check_written_address(decoder, *fields.get("repository"), *workflow.repository);
  const auto node = fields.get("repositories");
  if (!node) return;
  const SourceTree& tree = decoder.tree;
  if (fields.get("repository")) {
    return decoder.error(*fields.key("repositories"), "`repositories` does not go with `repository`",
                         "Give that one a name under `repositories` too.");
  }
  if (tree.kind(*node) != SourceTree::Kind::kMap || tree.size(*node) == 0 ||
      tree.size(*node) / 2 > config::kMaxRepositories) {
    return decoder.error(
        *node, "`repositories` must be a map of 1 to " + std::to_string(config::kMaxRepositories) + " names",
        "Write `repositories: {app: ADDRESS, api: ADDRESS}`.");
  }
  std::string all;
  for (std::size_t i = 0; i < tree.size(*node); i += 2) {
    const NodeId key = tree.child(*node, i), value = tree.child(*node, i + 1);
    const std::string name(tree.text(key));
    if (!config::is_repository_name(name)) {
      decoder.error(key, "the name of a repository cannot be " + in_quotes(name),
                    "It becomes a folder: letters, digits, `_` and `-`.");
      continue;
    }
    workflow.repositories.push_back(name);
    const Fields entries(decoder, *node);
    std::optional<Template> text;
    entries.read_template(name, text, Scope{Scope::kNoTask, false, "`repositories`"});
    if (!entries.get(name)) decoder.error(key, in_quotes(name) + " needs a path or an address");
    if (!text) continue;
    check_written_address(decoder, value, *text);
    all += std::string(all.empty() ? "" : config::kRepositorySeparator) + name + "=" + text->source();
  }
  auto joined = Template::parse(all);
  if (!joined.ok()) return decoder.error(*node, joined.error().message());
  workflow.repository = std::move(*joined);
}

void read_task_repositories(Decoder& decoder, const Fields& fields, const Workflow& workflow, Task& task) {
  const auto list = fields.get("repositories");
  if (!list) return;
  const std::vector<std::string_view> known(workflow.repositories.begin(), workflow.repositories.end());
  for (const NodeId node :
       fields.read_list("repositories", config::kMaxRepositories, "repositories: [app]")) {
    const std::string_view name = decoder.tree.is_scalar(node) ? decoder.tree.text(node) : "";
    if (std::find(known.begin(), known.end(), name) == known.end()) {
      decoder.error(node, "there is no repository " + in_quotes(name) + did_you_mean(name, known),
                    "Name it under the top-level key `repositories`.");
    }
    task.repositories.emplace_back(name);
  }
  if (task.repositories.empty() && decoder.tree.kind(*list) == SourceTree::Kind::kList)
    decoder.error(*list, "`repositories` names none", "A task that changes nothing has `workspace: read`.");
}

}  // namespace ez::orchestration
