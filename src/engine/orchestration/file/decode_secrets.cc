// `secrets` of a task: names, never values.
#include <algorithm>

#include "config/text.h"
#include "orchestration/file/decoder.h"
#include "orchestration/file/environment.h"
#include "orchestration/file/schema.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxTaskSecrets = 32;

SecretNeed read_secret(Decoder& decoder, NodeId node) {
  SecretNeed need;
  if (decoder.tree.kind(node) == SourceTree::Kind::kMap) {
    const Fields fields(decoder, node, "a secret", schema_keys("secret"));
    fields.read_text("name", need.name, config::kMaxNameLength);
    fields.read_text("env", need.variable, config::kMaxNameLength);
    fields.read_bool("file", need.as_file);
  } else if (decoder.tree.is_scalar(node)) {
    need.name = decoder.tree.text(node);
  }
  if (need.variable.empty()) need.variable = variable_of_secret(need.name);
  return need;
}

bool sets_variable(const Task& task, const std::string& name) {
  return std::any_of(task.env.begin(), task.env.end(),
                     [&](const auto& each) { return each.first == name; }) ||
         std::any_of(task.secrets.begin(), task.secrets.end(),
                     [&](const SecretNeed& each) { return each.variable == name; });
}

}  // namespace

void read_secrets(Decoder& decoder, const Fields& fields, Task& task) {
  for (const NodeId node : fields.read_list("secrets", kMaxTaskSecrets, "secrets: [npm-token]")) {
    SecretNeed need = read_secret(decoder, node);
    const std::string_view variable = need.variable;
    const std::string other = "Write `{name: " + need.name + ", env: OTHER_NAME}`.";
    if (!config::is_name(need.name)) {
      decoder.error(node, "a secret needs a name of small letters, digits, `-` and `_`",
                    "Write `secrets: [npm-token]`; `ez secrets set npm-token` gives it its value.");
    } else if (!is_secret_variable(variable)) {
      decoder.error(node, "the variable of a secret cannot be " + in_quotes(variable), other);
    } else if (sets_variable(task, need.variable)) {
      decoder.error(node, "the task sets the variable " + in_quotes(variable) + " twice", other);
    } else {
      task.secrets.push_back(std::move(need));
    }
  }
}

}  // namespace ez::orchestration
