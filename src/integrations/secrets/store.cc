#include "secrets/store.h"

#include "base/json.h"
#include "config/text.h"

namespace ez::secrets {

Status check_id(const SecretId& id) {
  if (config::is_name(id.name_space) && config::is_name(id.name)) return {};
  // The name is not repeated: it may be a value in the wrong place.
  return Error(Code::RequestInvalid,
               "names of secrets and namespaces have 1 to 63 small letters, digits, - and _",
               "Write a name such as npm-token.");
}

Error secret_not_found(const SecretId& id) {
  return Error(Code::SecretNotFound, "the namespace " + id.name_space + " has no secret " + id.name);
}

SecretFields fields_of(const Value& object) {
  SecretFields fields;
  if (!object.is_map()) return fields;
  for (const auto& [name, value] : object.as_map()) {
    if (!value.is_null()) fields[name] = value.is_string() ? value.as_string() : to_json(value);
  }
  return fields;
}

}  // namespace ez::secrets
