#include "forge/project.h"

namespace ez::forge {

Result<std::string> Project::default_branch() {
  EZ_ASSIGN(const Value repository, call("GET", ""));
  return text_at(repository, "default_branch");
}

Result<Value> Project::call(const std::string& method, const std::string& path, const Value& body) {
  return connection_.call(name_, method, root_ + path, body);
}

Status Project::change(const std::string& method, const std::string& path, Value::Map body) {
  EZ_TRY(call(method, path, std::move(body)));
  return {};
}

Result<Value::List> Project::list(const std::string& path, std::string_view member) {
  return connection_.list(name_, root_ + path, member);
}

Result<std::string> Project::tail(const std::string& path) { return connection_.tail(name_, root_ + path); }

}  // namespace ez::forge
