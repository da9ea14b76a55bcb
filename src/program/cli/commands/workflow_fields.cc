// ez workflow fields: the help of the keys of a workflow file, from their schema.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "config/text.h"
#include "orchestration/file/schema.h"

namespace ez::cli {
namespace {

class FieldHelp {
 public:
  explicit FieldHelp(Value schema) : schema_(std::move(schema)) {}

  // Of the file and of a task; with a path such as "retry.backoff", of that key in each that has it.
  [[nodiscard]] Result<std::string> text(std::string_view path) const {
    if (path.starts_with("tasks.")) path.remove_prefix(path.find('.') + 1);
    std::string out;
    std::vector<std::string> known;
    for (const auto& [owner, declared] :
         {std::pair("the file", &schema_), std::pair("a task", schema_.find("$defs")->find("task"))}) {
      const Value field = path.empty() ? *declared : walk(*declared, path, known);
      if (field.is_null()) continue;
      if (!out.empty()) out += "\n";
      out += path.empty() ? "Keys of " + std::string(owner) + "\n" : heading(field, path, owner);
      out += table_of(keys_of(field));
    }
    if (!out.empty()) return out;
    const std::vector<std::string_view> names(known.begin(), known.end());
    const std::string_view meant = config::nearest(path.substr(path.rfind('.') + 1), names);
    return Error(Code::InvalidArgument, "a workflow has no key " + printable(path),
                 (meant.empty() ? "" : "Did you mean " + std::string(meant) + "? ") +
                     "`ez workflow fields` lists them.");
  }

 private:
  // With the definition that it refers to.
  [[nodiscard]] Value resolved(const Value& field) const {
    const std::string_view reference = field.string_or("$ref", "");
    if (reference.empty()) return field;
    Value whole = *schema_.find("$defs")->find(reference.substr(reference.rfind('/') + 1));
    for (const auto& [name, value] : field.as_map()) {
      if (name != "$ref") whole.set(name, value);
    }
    return whole;
  }

  // Of a map, also where it is one form among several, or what a list or a map of names holds. Null: none.
  [[nodiscard]] Value keys_of(const Value& declared) const {
    const Value field = resolved(declared);
    if (const Value* keys = field.find("properties")) return *keys;
    Value::List forms;
    if (const Value* several = field.find("anyOf")) forms = several->as_list();
    for (const std::string_view inner : {"items", "additionalProperties"}) {
      if (const Value* form = field.find(inner); form != nullptr && form->is_map()) forms.push_back(*form);
    }
    for (const Value& form : forms) {
      if (Value keys = keys_of(form); !keys.is_null()) return keys;
    }
    return {};
  }

  // Null when a step of the path is not there; `known` gets the keys that are there in its place.
  [[nodiscard]] Value walk(Value field, std::string_view path, std::vector<std::string>& known) const {
    while (true) {
      const Value keys = keys_of(field);
      const std::size_t dot = path.find('.');
      const Value* next = keys.find(path.substr(0, dot));
      if (next == nullptr) {
        if (keys.is_null()) return {};
        for (const auto& [name, declared] : keys.as_map()) known.push_back(name);
        return {};
      }
      field = resolved(*next);
      if (dot == std::string_view::npos) return field;
      path.remove_prefix(dot + 1);
    }
  }

  static std::string plain(const Value& value) {
    return value.is_string() ? value.as_string() : to_json(value);
  }

  static std::string heading(const Value& field, std::string_view path, std::string_view owner) {
    std::string out = std::string(path) + ", of " + std::string(owner) + ": ";
    out.append(field.string_or("description", "")).append("\n");
    if (const Value* values = field.find("enum")) {
      out += "One of:";
      for (const Value& value : values->as_list()) out += " " + plain(value);
      out += "\n";
    }
    if (const Value* usual = field.find("default")) out += "Default: " + plain(*usual) + "\n";
    return out;
  }

  [[nodiscard]] std::string table_of(const Value& keys) const {
    if (keys.is_null()) return "";
    std::vector<std::vector<std::string>> rows{{"KEY", "DEFAULT", "MEANING"}};
    for (const auto& [name, declared] : keys.as_map()) {
      const Value field = resolved(declared);
      const Value* usual = field.find("default");
      rows.push_back(
          {name, usual == nullptr ? "" : plain(*usual), std::string(field.string_or("description", ""))});
    }
    return table_text(rows);
  }

  const Value schema_;
};

Result<int> show_fields(Session& session, const Arguments& arguments) {
  if (arguments.has("json")) {
    if (arguments.has("KEY"))
      return Error(Code::InvalidArgument, "--json gives the whole schema: leave KEY out");
    session.out << orchestration::workflow_json_schema();
    return kExitOk;
  }
  EZ_ASSIGN(Value schema, parse_json(orchestration::workflow_json_schema()));
  const FieldHelp help(std::move(schema));
  EZ_ASSIGN(const std::string text, help.text(arguments.has("KEY") ? arguments.text("KEY") : ""));
  session.out << text;
  return kExitOk;
}

}  // namespace

Command workflow_fields_command() {
  return {"workflow fields",
          "Explain the keys of a workflow file",
          "  ez workflow fields\n  ez workflow fields retry.backoff\n"
          "  ez workflow fields --json > workflow.schema.json\n",
          {{"--json", "", "their JSON Schema, for an editor"}},
          {{"KEY", "a key of the file or of a task; those within it after a dot", false}},
          false,
          show_fields};
}

}  // namespace ez::cli
