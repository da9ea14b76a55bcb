#include "orchestration/file/schema.h"

#include <map>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/json.h"

namespace ez::orchestration {
namespace {

using Places = std::map<std::string, std::vector<std::string_view>, std::less<>>;

void collect(const std::string& place, const Value& schema, Places& places) {
  if (const Value* properties = schema.find("properties")) {
    for (const auto& [key, inner] : properties->as_map()) {
      places[place].push_back(key);
      collect(place + "." + key, inner, places);
    }
  }
  // Maps whose keys are names of the author's: what stands below each.
  if (const Value* each = schema.find("additionalProperties"); each != nullptr && each->is_map())
    collect(place, *each, places);
  if (const Value* forms = schema.find("anyOf")) {
    for (const Value& form : forms->as_list()) collect(place, form, places);
  }
}

// The keys that are handed out lie in it.
const Value& parsed_schema() {
  static const Value schema = *parse_json(workflow_json_schema());
  return schema;
}

std::vector<PlainText> all_plain_texts() {
  std::vector<PlainText> texts;
  for (const auto& [key, field] : parsed_schema().find("$defs")->find("task")->find("properties")->as_map()) {
    const std::string_view moves = field.string_or("x-plain-text", "");
    if (moves.empty()) continue;
    const std::int64_t max_bytes = field.int_or("maxLength", 0);
    EZ_CHECK(max_bytes > 0 && (moves == "free" || moves == "fixed"),
             "a plain text has a maxLength, and is free or fixed");
    texts.push_back({key, static_cast<std::size_t>(max_bytes), moves == "free"});
  }
  return texts;
}

Places all_places() {
  const Value& schema = parsed_schema();
  Places places;
  collect("workflow", schema, places);
  for (const auto& [name, definition] : schema.find("$defs")->as_map()) collect(name, definition, places);
  return places;
}

}  // namespace

std::span<const std::string_view> schema_keys(std::string_view place) {
  static const Places places = all_places();
  const auto found = places.find(place);
  EZ_CHECK(found != places.end(), "the schema of workflows has no such map");
  return found->second;
}

std::span<const PlainText> plain_texts() {
  static const std::vector<PlainText> texts = all_plain_texts();
  return texts;
}

}  // namespace ez::orchestration
