#include "base/value_members.h"

namespace ez {

const Value& member_at(const Value& map, std::string_view key) {
  static const Value none;
  const Value* found = map.find(key);
  return found != nullptr ? *found : none;
}

const Value::List& list_at(const Value& map, std::string_view key) {
  static const Value::List none;
  const Value& found = member_at(map, key);
  return found.is_list() ? found.as_list() : none;
}

std::vector<std::string> texts_at(const Value& map, std::string_view key, std::size_t most) {
  std::vector<std::string> texts;
  for (const Value& item : list_at(map, key)) {
    if (item.is_string() && texts.size() < most) texts.push_back(item.as_string());
  }
  return texts;
}

}  // namespace ez
