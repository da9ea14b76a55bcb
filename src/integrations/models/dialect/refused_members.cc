#include "models/dialect/refused_members.h"

#include <algorithm>
#include <functional>
#include <set>
#include <tuple>

#include "base/ascii.h"
#include "base/split.h"
#include "models/dialect/json_parts.h"
#include "models/dialect/refusal_words.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxRefusedTextBytes = 2'000;  // of one member's place and name

// Names between blanks.
constexpr std::string_view kNeededAtTop =
    " model messages input system instructions prompt tools functions stream n previous_response_id "
    "conversation anthropic_version dimensions encoding_format ";
constexpr std::string_view kNeededBelow =
    " type role content text id call_id tool_call_id tool_use_id tool_calls function arguments input output "
    "description parameters input_schema schema properties items required source data url image_url "
    "media_type file file_id file_data thinking signature ";
constexpr std::string_view kCostBounds =
    " max_tokens max_completion_tokens max_output_tokens max_tool_calls budget_tokens max_uses ";
constexpr std::string_view kSchemaHolders = " parameters input_schema schema ";
constexpr std::string_view kHoldersOfOwnNames = " properties patternProperties $defs definitions ";
constexpr std::string_view kValuesInSchemas = " default const enum examples ";

bool is_among(std::string_view names, std::string_view name) {
  return name.find(' ') == std::string_view::npos && names.find(" " + std::string(name) + " ") != names.npos;
}

bool is_beta_header(std::string_view name) { return lower(name).ends_with("-beta"); }

// Servers name `reasoning_effort` as reasoningEffort, too.
std::string spelling_of(std::string_view name) {
  std::string out = lower(name);
  std::erase(out, '_');
  return out;
}

std::string_view other_limit(std::string_view name) {
  if (name == "max_tokens") return "max_completion_tokens";
  return name == "max_completion_tokens" ? "max_tokens" : "";
}

// Walks over the members that are the dialect's, not over what users named: the arguments of calls and the
// properties of schemas. Everything inside a schema has the schema's place.
class MemberWalk {
 public:
  using Keep =
      std::function<bool(const std::string& place, std::string_view variant, const std::string& name)>;
  using Enter = std::function<bool(const std::string& place)>;
  MemberWalk(Keep keep, Enter enter) : keep_(std::move(keep)), enter_(std::move(enter)) {}

  // The JSON without the members that are not kept.
  std::string walk(std::string_view json) {
    std::string out;
    out.reserve(json.size());
    write(strip(json), "", Zone::kRequest, out);
    return out;
  }

 private:
  enum class Zone { kRequest, kSchema, kOwnNames };

  void write(std::string_view json, const std::string& place, Zone zone, std::string& out) {
    const bool is_object = json.starts_with('{');
    if ((!is_object && !json.starts_with('[')) || !enter_(place)) {
      out += json;
      return;
    }
    const std::vector<JsonPart> parts = json_parts(json);
    std::string_view variant;
    for (const JsonPart& part : parts) {
      if (zone == Zone::kRequest && (part.name == "role" || (part.name == "type" && variant.empty())))
        variant = strip(part.value, "\"");
    }
    out += json.front();
    bool first = true;
    for (const JsonPart& part : parts) {
      if (is_object && zone != Zone::kOwnNames && !keep_(place, variant, part.name)) continue;
      if (!first) out += ',';
      first = false;
      out += part.head;
      if (is_object) {
        write_member(part, place, zone, out);
      } else {
        write(part.value, place, zone, out);
      }
    }
    out += json.back();
  }

  void write_member(const JsonPart& member, const std::string& place, Zone zone, std::string& out) {
    if (zone == Zone::kOwnNames) return write(member.value, place, Zone::kSchema, out);
    const bool is_data = zone == Zone::kSchema
                             ? is_among(kValuesInSchemas, member.name)
                             : !place.empty() && is_among(" input arguments input_examples ", member.name);
    if (is_data) {
      out += member.value;
    } else if (zone == Zone::kSchema) {
      write(member.value, place, is_among(kHoldersOfOwnNames, member.name) ? Zone::kOwnNames : zone, out);
    } else {
      write(member.value, place.empty() ? member.name : place + "." + member.name,
            is_among(kSchemaHolders, member.name) ? Zone::kSchema : zone, out);
    }
  }

  const Keep keep_;
  const Enter enter_;
};

// How well a place fits the names before the last one of a path; 0: not at all.
std::size_t fit_of_place(const std::string& place, const NamedPath& path) {
  if (path.size() == 1) return place.empty() ? 2 : 1;
  if (place.empty()) return 1;  // under a name of the server's own, such as generation_config
  const std::vector<std::string_view> names = split_between<std::string_view>(place, '.');
  if (spelling_of(names.front()) != spelling_of(path.front())) return 0;
  std::size_t found = 0;
  auto at = path.begin();
  for (const std::string_view name : names) {
    const auto same = [&](const std::string& each) { return spelling_of(each) == spelling_of(name); };
    const auto next = std::find_if(at, path.end() - 1, same);
    if (next == path.end() - 1) continue;
    at = next + 1;
    ++found;
  }
  return 2 * found + (found == names.size() ? 1 : 0);
}

bool can_be_left_out(const RefusedMember& member, const RefusedMembers& known, bool is_chat) {
  if (member.place.size() + member.variant.size() + member.name.size() > kMaxRefusedTextBytes) return false;
  if (is_among(kCostBounds, member.name)) {
    const RefusedMember other{"", "", std::string(other_limit(member.name)), false};
    return is_chat && member.place.empty() && !other.name.empty() && std::ranges::count(known, other) == 0;
  }
  if (member.name == "name") return member.place == "messages";  // of a speaker, not of a tool
  return !is_among(member.place.empty() ? kNeededAtTop : kNeededBelow, member.name);
}

// The members of the request that the path may mean: those with its last name, at the places that fit best.
RefusedMembers members_meant(const NamedPath& path, const RefusedMembers& present) {
  RefusedMembers best;
  std::size_t best_fit = 1;
  for (const RefusedMember& member : present) {
    if (spelling_of(member.name) != spelling_of(path.back())) continue;
    const std::size_t fit = fit_of_place(member.place, path);
    if (fit > best_fit) best.clear();
    best_fit = std::max(best_fit, fit);
    if (fit == best_fit) best.push_back(member);
  }
  const auto is_named = [&](const RefusedMember& member) {
    return !member.place.empty() && std::find(path.begin(), path.end() - 1, member.variant) != path.end() - 1;
  };
  if (std::ranges::any_of(best, is_named)) {
    std::erase_if(best, std::not_fn(is_named));
  } else {
    for (RefusedMember& member : best) member.variant.clear();
  }
  return best;
}

RefusedMembers members_named(std::string_view body, const std::vector<NamedPath>& paths) {
  std::set<std::string> wanted;
  for (const NamedPath& path : paths) wanted.insert(spelling_of(path.back()));
  std::set<std::tuple<std::string, std::string, std::string>> seen;
  RefusedMembers out;
  const auto note = [&](const std::string& place, std::string_view variant, const std::string& name) {
    if (wanted.contains(spelling_of(name)) && seen.emplace(place, variant, name).second)
      out.push_back({place, std::string(variant), name, false});
    return true;
  };
  (void)MemberWalk(note, [](const std::string&) { return true; }).walk(body);
  return out;
}

// Where the error names none of the flags, only this very list of them is known to be refused.
void add_refused_betas(const std::string& error, const http::HeaderList& headers, RefusedMembers& out) {
  for (const auto& [header, value] : headers) {
    if (!is_beta_header(header) || value.size() > kMaxRefusedTextBytes) continue;
    const std::size_t before = out.size();
    for (const std::string_view flag : split_between<std::string_view>(value, ',')) {
      if (!strip(flag).empty() && error.find(strip(flag)) != std::string::npos)
        out.push_back({lower(header), "", std::string(strip(flag)), true});
    }
    if (out.size() == before) out.push_back({lower(header), "", value, true});
  }
}

void leave_out_betas(const RefusedMember& refused, http::HeaderList& headers, bool& found) {
  for (auto& [header, value] : headers) {
    if (lower(header) != refused.place) continue;
    std::string rest;
    bool changed = value == refused.name;
    for (const std::string_view flag :
         split_between<std::string_view>(changed ? "" : std::string_view(value), ',')) {
      if (strip(flag) == refused.name) {
        changed = true;
      } else {
        rest.append(rest.empty() ? "" : ",").append(strip(flag));
      }
    }
    if (changed) value = std::move(rest);
    found = found || changed;
  }
  std::erase_if(headers,
                [&](const auto& each) { return lower(each.first) == refused.place && each.second.empty(); });
}

// The limit of output under its other name, unless it stands there already.
void rename_limit(const std::string& name, std::string& body) {
  const std::vector<JsonPart> parts = json_parts(body);
  const auto own = std::ranges::find(parts, name, &JsonPart::name);
  const auto other = std::ranges::find(parts, other_limit(name), &JsonPart::name);
  if (own == parts.end() || (other != parts.end() && other->value != "null")) return;
  const std::string limit(own->value);
  if (other != parts.end()) {
    body.replace(static_cast<std::size_t>(other->value.data() - body.data()), other->value.size(), limit);
  } else {
    body.insert(body.rfind('}'), ",\"" + std::string(other_limit(name)) + "\":" + limit);
  }
}

}  // namespace

std::string RefusedMember::text() const {
  std::string out = in_header ? place + ": " + name : place.empty() ? name : place + "." + name;
  // It goes into a header, where names stand between commas.
  std::ranges::replace_if(
      out, [](char c) { return c < ' ' || c > '~' || c == ','; }, ' ');
  return out;
}

RefusedMembers find_refused(std::string_view error, std::string_view body, const http::HeaderList& headers,
                            const RefusedMembers& known, bool is_chat) {
  const RefusalWords words = read_refusal(error);
  RefusedMembers out;
  const RefusedMembers present =
      words.members.empty() ? RefusedMembers() : members_named(body, words.members);
  for (const NamedPath& path : words.members) {
    for (RefusedMember& member : members_meant(path, present)) {
      if (can_be_left_out(member, known, is_chat) && can_be_left_out(member, out, is_chat) &&
          std::ranges::count(out, member) == 0)
        out.push_back(std::move(member));
    }
  }
  if (out.empty() && !words.about_betas.empty()) add_refused_betas(words.about_betas, headers, out);
  return out;
}

void leave_out(const RefusedMembers& all, std::string& body, http::HeaderList& headers,
               std::vector<std::string>& dropped) {
  // Calls side by side may have learned both names of the limit, which then stays as it is.
  RefusedMembers refused = all;
  const auto is_limit = [](const RefusedMember& member) { return !other_limit(member.name).empty(); };
  if (std::ranges::count_if(refused, is_limit) > 1) std::erase_if(refused, is_limit);
  const auto name_it = [&](const RefusedMember& member) {
    if (std::string text = member.text(); std::ranges::count(dropped, text) == 0)
      dropped.push_back(std::move(text));
  };
  for (const RefusedMember& member : refused) {
    bool found = false;
    if (member.in_header) leave_out_betas(member, headers, found);
    if (found) name_it(member);
    if (!member.in_header && is_limit(member)) rename_limit(member.name, body);
  }
  const auto keep = [&](const std::string& place, std::string_view variant, const std::string& name) {
    const auto found = std::ranges::find_if(refused, [&](const RefusedMember& member) {
      return !member.in_header && member.name == name && member.place == place &&
             (member.variant.empty() || member.variant == variant);
    });
    if (found != refused.end()) name_it(*found);
    return found == refused.end();
  };
  const auto enter = [&](const std::string& place) {
    return std::ranges::any_of(refused, [&](const RefusedMember& member) {
      return !member.in_header && member.place.starts_with(place);
    });
  };
  body = MemberWalk(keep, enter).walk(body);
}

}  // namespace ez::models
