#include "protocol/json_reader.h"

#include <algorithm>

#include "base/field_rules.h"
#include "base/rfc3339.h"

namespace ez::protocol {

using Kind = Value::Kind;

JsonReader::JsonReader(JsonView json, const JsonReader* above, std::string_view name, std::int64_t index,
                       std::optional<Error>& error)
    : json_(json), name_bits_(json.name_bits()), above_(above), name_(name), index_(index), error_(error) {
  if (json.is(Kind::kMap)) return;
  const std::string where = name_of("");
  fail(Error(Code::RequestInvalid, (where.empty() ? "the body" : where) + " must be an object"));
}

std::string JsonReader::name_of(std::string_view key) const {
  std::string out = above_ == nullptr ? std::string(name_) : above_->name_of(name_);
  if (index_ != kNoIndex) out += "[" + std::to_string(index_) + "]";
  if (!out.empty() && !key.empty()) out += ".";
  return out.append(key);
}

void JsonReader::fail(std::string_view key, std::string_view what) {
  if (!error_) error_ = Error(Code::RequestInvalid, name_of(key) + ": " + std::string(what));
}

std::optional<JsonView> JsonReader::string_at(const Key& key) {
  auto found = find(key);
  if (!found || found->is(Kind::kString)) return found;
  fail(key, no_string(found->kind()));
  return std::nullopt;
}

std::optional<JsonView> JsonReader::list_at(const Key& key, std::size_t max_items) {
  const auto found = find(key);
  if (!found) return std::nullopt;
  if (!found->is(Kind::kList)) return fail(key, "must be a list"), std::nullopt;
  const std::size_t count = found->size();
  if (count > max_items) return fail(key, too_many(count, max_items)), std::nullopt;
  return found;
}

std::optional<JsonView> JsonReader::map_at(const Key& key, std::size_t max_items) {
  const auto found = find(key);
  if (!found) return std::nullopt;
  if (!found->is(Kind::kMap)) return fail(key, "must be an object"), std::nullopt;
  const std::size_t count = found->size();
  if (count > max_items) return fail(key, too_many(count, max_items)), std::nullopt;
  return found;
}

std::optional<std::int64_t> JsonReader::integer(const Key& key, std::int64_t least, std::int64_t most) {
  const auto found = find(key);
  if (!found) return std::nullopt;
  if (found->is(Kind::kInt)) {
    const std::int64_t number = found->as_int();
    if (number >= least && number <= most) return number;
  }
  fail(key, no_such_integer(least, most));
  return std::nullopt;
}

void JsonReader::text(const Key& key, std::string& out, Unset) {
  if (const auto found = string_at(key)) out = found->as_string();
}

void JsonReader::text(const Key& key, OptionalText& out) {
  if (const auto found = string_at(key)) out = found->as_string();
}

std::string_view JsonReader::line_of(JsonView text, const Key& key, std::size_t max_bytes,
                                     std::string& unescaped) {
  // Without escape sequences there is only one control character that it can have.
  if (const auto plain = text.plain_string();
      plain && plain->size() <= max_bytes && plain->find('\x7f') == std::string_view::npos)
    return *plain;
  unescaped = text.as_string();
  if (const std::string problem = line_problem(unescaped, max_bytes); !problem.empty()) {
    fail(key, problem);
    return {};
  }
  return unescaped;
}

void JsonReader::read_line(const Key& key, std::string& out, std::size_t max_bytes) {
  std::string unescaped;
  if (const auto found = string_at(key)) out = line_of(*found, key, max_bytes, unescaped);
}

void JsonReader::need_line(const Key& key, std::string& out, std::size_t max_bytes) {
  line(key, out, max_bytes);
  if (out.empty()) fail(key, "is missing or empty");
}

void JsonReader::read_prose(const Key& key, std::string& out, std::size_t max_bytes) {
  const auto found = string_at(key);
  if (!found) return;
  out = found->as_string();
  out.resize(utf8_prefix(out, max_bytes).size());
  std::replace(out.begin(), out.end(), '\0', ' ');
}

void JsonReader::prose_list(const Key& key, std::vector<std::string>& out, std::size_t max_items,
                            std::size_t keep, std::size_t max_bytes) {
  const auto found = list_at(key, max_items);
  if (!found) return;
  found->for_each_element([&](JsonView element) {
    if (!element.is(Kind::kString) || out.size() >= keep) return;
    out.emplace_back(utf8_prefix(element.as_string(), max_bytes));
  });
}

void JsonReader::texts(const Key& key, std::vector<std::string>& out, std::size_t max_items) {
  const auto found = list_at(key, max_items);
  if (!found) return;
  found->for_each_element([&](JsonView element) {
    if (!element.is(Kind::kString))
      return fail(std::string(key) + "[" + std::to_string(out.size()) + "]", no_string(element.kind()));
    out.push_back(element.as_string());
  });
}

void JsonReader::text_map(const Key& key, std::vector<std::pair<std::string, std::string>>& out,
                          std::size_t max_items) {
  const auto found = map_at(key, max_items);
  if (!found) return;
  found->for_each_member([&](JsonView name, JsonView element) {
    if (!element.is(Kind::kString))
      return fail(std::string(key) + "." + name.as_string(), no_string(element.kind()));
    out.emplace_back(name.as_string(), element.as_string());
  });
}

void JsonReader::json_list(const Key& key, std::vector<std::string>& out, std::size_t max_items) {
  if (const auto found = list_at(key, max_items))
    found->for_each_element([&](JsonView element) { out.emplace_back(element.json()); });
}

void JsonReader::fences(const Key& key, std::vector<Fence>& out, std::size_t max_items) {
  const auto found = list_at(key, max_items);
  if (!found) return;
  found->for_each_element([&](JsonView element) {
    if (!element.is(Kind::kInt) || element.as_int() <= 0)
      return fail(key, "its elements must be fences: positive integers");
    out.push_back(Fence{static_cast<std::uint64_t>(element.as_int())});
  });
}

void JsonReader::read_sha256(const Key& key, std::string& out) {
  const auto found = string_at(key);
  if (!found) return;
  out = found->as_string();
  if (out.empty()) return;
  if (const std::string problem = sha256_problem(out); !problem.empty()) fail(key, problem);
}

void JsonReader::need_sha256(const Key& key, std::string& out) {
  sha256(key, out);
  if (out.empty()) fail(key, "is missing");
}

void JsonReader::read_object_name(const Key& key, std::string& out) {
  line(key, out, 64);
  if (out.empty()) return;
  const bool digits = out.find_first_not_of("0123456789abcdef") == std::string::npos;
  if (!digits || (out.size() != 40 && out.size() != 64))
    fail(key, "must be a git object name of 40 or 64 lower-case hexadecimal digits");
}

void JsonReader::read_flag(const Key& key, bool& out) {
  const auto found = find(key);
  if (!found) return;
  if (!found->is(Kind::kBool)) return fail(key, "must be true or false");
  out = found->as_bool();
}

void JsonReader::read_time(const Key& key, std::int64_t& out) {
  std::string text;
  line(key, text, 64);
  if (text.empty()) return;
  const auto time = parse_rfc3339(text);
  if (!time || *time <= 0) return fail(key, "must be a time like 2026-12-24T08:00:00+01:00");
  out = *time;
}

}  // namespace ez::protocol
