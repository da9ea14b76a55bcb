#include "cli/commands/identity.h"

#include "base/json.h"
#include "cli/text.h"

namespace ez::cli {

int print_identity_answer(Session& session, const Arguments& arguments, const Value& answer,
                          const std::string& text) {
  session.out << (arguments.has("json") ? to_json(answer) + "\n" : text);
  return kExitOk;
}

std::string shown_member(const Value& view, std::string_view key) {
  return printable(view.string_or(key, ""));
}

std::string shown_members(const Value& view, std::string_view key, std::string_view if_empty) {
  std::string text;
  if (const Value* items = view.find(key); items != nullptr && items->is_list()) {
    for (const Value& item : items->as_list()) {
      if (item.is_string()) text += (text.empty() ? "" : ",") + item.as_string();
    }
  }
  return printable(text.empty() ? if_empty : text);
}

Value option_list(const Arguments& arguments, std::string_view name) {
  const std::vector<std::string> texts = arguments.list(name);
  return Value::List(texts.begin(), texts.end());
}

}  // namespace ez::cli
