#include "models/dialect/refusal_words.h"

#include <re2/re2.h>

#include <algorithm>
#include <memory>

#include "base/json.h"
#include "base/split.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxNamedPaths = 64;
constexpr std::size_t kMaxNamesOfPath = 24;
constexpr std::size_t kMaxRefusalTextBytes = 64 * 1024;

// In a wording, PATH is `a.0.b` or `a[0].b`, LIST several of them between commas, and QUOTE any quote or
// none. The group is the member; of two groups one is its place.
struct RefusalWording {
  std::string_view pattern;
  bool place_comes_last = false;
};
constexpr RefusalWording kRefusalWordings[] = {
    // Anthropic, also at Bedrock and Vertex; pydantic's own text, as vLLM gives it.
    {R"((PATH):?\s+extra (?:inputs|fields) (?:are )?not permitted)"},
    // Fireworks
    {R"(extra inputs are not permitted, field: QUOTE(PATH))"},
    // pydantic's list of errors as Python prints it, in versions 2 and 1.
    {R"(extra_forbiddenQUOTE,\s*QUOTElocQUOTE:\s*[\[(]([^\])]*))"},
    {R"(locQUOTE:\s*[\[(]([^\])]*)[\])],\s*QUOTEmsgQUOTE:\s*QUOTEextra (?:inputs|fields))"},
    // OpenAI and Azure; xAI.
    {R"(unrecognized request arguments? supplied:\s*(LIST))"},
    {R"((?:argument|parameter)s? not supported(?: on this model)?:\s*(LIST))"},
    // Gemini
    {R"(unknown name QUOTE(PATH)QUOTE(?: at QUOTE(PATH))?)", true},
    // OpenAI's "Unknown parameter: 'x'", serde's "unknown field `x`", Go's "unknown field "x"", Jackson, zod.
    {R"((?:unknown|unsupported|unrecogni[sz]ed|unexpected) (?:request |keyword )?)"
     R"((?:parameter|param|field|argument|property|key|member)(?:s|\(s\))?(?: in object)?:?\s*\[?(LIST))"},
    // Groq and Cerebras
    {R"((?:QUOTE(PATH)QUOTE ?: )?property QUOTE(PATH)QUOTE is unsupported)"},
    // Bedrock, and other checks by JSON Schema.
    {R"((?:#(/[\w/]*)?: )?extraneous key \[(PATH)\] is not permitted)"},
    {R"(additional properties are not allowed \((LIST))"},
    // xAI and LiteLLM; Anthropic.
    {R"(does not support (?:the )?parameters?:?\s*\[?(LIST))"},
    {R"(does not support the QUOTE(PATH)QUOTE parameter)"},
    // Not "… is not supported when …" or "… with tools": that is about this request, not about the member.
    {R"((PATH)QUOTE:? (?:parameter |field )?is (?:not supported|unsupported|not allowed|deprecated))"
     R"((?:[.,;'"]|\s*$| (?:with|for|by|on|in) th(?:is|e) (?:\w+ )?(?:model|endpoint|provider|api)))"},
};

const std::vector<std::unique_ptr<const RE2>>& compiled_wordings() {
  static const auto kCompiled = [] {
    std::vector<std::unique_ptr<const RE2>> all;
    for (const RefusalWording& wording : kRefusalWordings) {
      std::string pattern(wording.pattern);
      RE2::GlobalReplace(&pattern, "LIST", "QUOTEPATHQUOTE(?:, ?QUOTEPATHQUOTE)*");
      RE2::GlobalReplace(&pattern, "PATH", "[a-z_$][a-z0-9_$]*(?:[.][a-z0-9_$-]+|[[][0-9]+[]])*");
      RE2::GlobalReplace(&pattern, "QUOTE", "['\"`]?");
      all.push_back(std::make_unique<const RE2>("(?im)" + pattern));
    }
    return all;
  }();
  return kCompiled;
}

void add_named_path(std::string_view text, std::vector<NamedPath>& out) {
  static const RE2 kName("([A-Za-z_$][\\w$-]*)");
  NamedPath path;
  re2::StringPiece rest(text.data(), text.size());
  for (std::string name; path.size() < kMaxNamesOfPath && RE2::FindAndConsume(&rest, kName, &name);) {
    if (!path.empty() || name != "body") path.push_back(name);
  }
  if (!path.empty() && out.size() < kMaxNamedPaths && std::ranges::count(out, path) == 0)
    out.push_back(std::move(path));
}

void add_named_paths(const RefusalWording& wording, const RE2& pattern, const std::string& text,
                     std::vector<NamedPath>& out) {
  re2::StringPiece rest(text);
  std::string first;
  std::string second;
  const bool has_place = pattern.NumberOfCapturingGroups() == 2;
  while (has_place ? RE2::FindAndConsume(&rest, pattern, &first, &second)
                   : RE2::FindAndConsume(&rest, pattern, &first)) {
    if (wording.pattern.find("LIST") == std::string_view::npos) {
      add_named_path(wording.place_comes_last ? second + "." + first : first + "." + second, out);
      continue;
    }
    for (const std::string_view each : split_between<std::string_view>(first, ',')) add_named_path(each, out);
  }
}

// Every text of an error, one a line. Proxies put the error that they got into a text of their own.
void gather_error_texts(const Value& value, std::string& text, std::vector<NamedPath>& paths) {
  if (value.is_string()) text.append(value.as_string()).push_back('\n');
  if (value.is_list()) {
    for (const Value& each : value.as_list()) gather_error_texts(each, text, paths);
  }
  if (!value.is_map()) return;
  const std::string_view type = value.string_or("type", "");
  if (const Value* place = value.find("loc");
      place && (type == "extra_forbidden" || type == "value_error.extra"))
    return add_named_path(to_json(*place), paths);
  const std::string_view code = value.string_or("code", "");
  if (code == "unknown_parameter" || code == "unsupported_parameter")
    add_named_path(value.string_or("param", ""), paths);
  for (const auto& [name, member] : value.as_map()) {
    if (name != "input" && name != "body")
      gather_error_texts(member, text, paths);  // these repeat the request
  }
}

}  // namespace

RefusalWords read_refusal(std::string_view error) {
  RefusalWords out;
  std::string text;
  if (const auto parsed = parse_json(error); parsed.ok()) {
    gather_error_texts(*parsed, text, out.members);
  } else {
    text = error;
  }
  text.resize(std::min(text.size(), kMaxRefusalTextBytes));
  static const RE2 kEscapedBreak(R"(\\+n)");
  static const RE2 kEscapedQuote(R"(\\+(?:["']|u002[27]))");
  RE2::GlobalReplace(&text, kEscapedBreak, "\n");
  RE2::GlobalReplace(&text, kEscapedQuote, "\"");
  const auto& patterns = compiled_wordings();
  for (std::size_t i = 0; i < patterns.size(); ++i)
    add_named_paths(kRefusalWordings[i], *patterns[i], text, out.members);
  // Anthropic and Vertex name the flags; Bedrock says "invalid beta flag".
  static const RE2 kBetas(
      R"((?i)(?:unexpected|invalid|unsupported|unknown|unrecogni[sz]ed) .*\bbetas?\b|)"
      R"(\bbetas?\b.* (?:not supported|unsupported|not allowed|not permitted|not (?:yet )?available))");
  if (RE2::PartialMatch(text, kBetas)) out.about_betas = std::move(text);
  return out;
}

}  // namespace ez::models
