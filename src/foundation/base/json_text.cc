#include "base/json_text.h"

#include "base/json_scan.h"

namespace ez {

void JsonText::hand_over() {
  out_.append(gathered_, static_cast<std::size_t>(at_ - gathered_));
  at_ = gathered_;
}

std::string& JsonText::out_for_piece() {
  written_to(next_piece(0), false);
  hand_over();
  return out_;
}

JsonText& JsonText::key(std::string_view name) {
  char* at = text(name).room_for(1);
  *at = ':';
  return written_to(at + 1, true);
}

JsonText& JsonText::text(std::string_view value) {
  if (value.size() <= kMostPieceBytes) {
    char* at = next_piece(value.size() + 2);
    if (json::copy_if_plain(value, at + 1)) {
      at[0] = at[value.size() + 1] = '"';
      return written_to(at + value.size() + 2, false);
    }
  }
  append_json_string(out_for_piece(), value);
  return *this;
}

JsonText& JsonText::raw(std::string_view json) {
  if (json.size() > kMostPieceBytes) {
    out_for_piece().append(json);
    return *this;
  }
  char* at = next_piece(json.size());
  return written_to(at + json.copy(at, json.size()), false);
}

JsonText& JsonText::value(const Value& value) {
  switch (value.kind()) {
    case Value::Kind::kNull:
      return raw("null");
    case Value::Kind::kBool:
      return boolean(value.as_bool());
    case Value::Kind::kInt:
      return number(value.as_int());
    case Value::Kind::kDouble:
      append_json_double(out_for_piece(), value.as_double());
      return *this;
    case Value::Kind::kString:
      return text(value.as_string());
    case Value::Kind::kList:
      begin('[');
      for (const Value& element : value.as_list()) this->value(element);
      return end(']');
    case Value::Kind::kMap:
      begin('{');
      for (const auto& [name, member] : value.as_map()) key(name).value(member);
      return end('}');
  }
  return *this;
}

}  // namespace ez
