// What models and their servers take and want, beyond the dialect that they speak: one table by vendor and
// family of models (traits.cc), with a source for each line. Data and pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ez::models {

// The defaults are the vendors' own dialects as they are documented; traits_of() says what a model takes.
struct UpstreamTraits {
  // Chat:
  bool max_completion_tokens = true;  // the limit may have that name
  bool max_tokens = true;             // or the older one
  bool developer_role = false;        // instructions have the role "developer" instead of "system"
  bool late_system = true;            // instructions may stand behind the first turn
  bool stream_usage = true;           // understands stream_options.include_usage
  bool reasoning_content = false;     // wants earlier thinking back as reasoning_content
  bool reasoning_details = true;      // takes reasoning_details of its answers back
  bool extra_content = true;          // takes extra_content of its answers back
  bool signed_calls = false;          // refuses calls of tools that come back without their signature
  bool short_tool_ids = false;        // ids of calls are nine letters or digits
  bool user_after_tool = true;        // a user may speak right after the result of a call
  bool chat = true;                   // answers in Chat at all
  bool chat_tools = true;             // takes tools in Chat while it reasons
  bool closed = false;                // refuses members that it does not know, wherever they stand
  // Chat and Responses:
  bool reasoning_effort = true;  // takes an effort
  // Responses:
  bool sealed_reasoning = false;    // reasons unasked: its sealed reasoning is asked for and given back
  bool store = false;               // let the provider keep the answer, unless the client said so
  bool cached_instructions = true;  // its cache covers the member `instructions`
  // Messages:
  bool output_effort = true;      // takes output_config.effort
  bool budget_thinking = true;    // takes thinking of type "enabled" with a budget
  bool adaptive_thinking = true;  // takes thinking of type "adaptive"
  bool disabled_thinking = true;  // thinking can be turned off
  // All:
  bool xhigh_effort = true;    // takes that level of effort
  bool max_effort = true;      // likewise
  bool sampling = true;        // takes temperature, top_p, top_k
  bool stop_sequences = true;  // takes stop sequences
  bool forced_tools = true;    // takes a tool_choice that forces a call
  bool json_schema = true;     // understands structured output by schema; otherwise JSON mode at most
  bool images = true;          // sees images
  bool image_tiles = true;     // may count thousands of tokens for each 512 pixels square of an image

  std::int64_t default_max_tokens = 32'000;  // Messages wants max_tokens: used when the client gave none
  std::string_view members;  // Chat: the name of the list of top-level members that it takes; "": all
};

// The flags by their names in models.yaml.
struct TraitName {
  std::string_view name;
  bool UpstreamTraits::*flag;
};
[[nodiscard]] std::span<const TraitName> trait_names();

// A line of the table. The later one counts.
struct TraitLine {
  std::string_view vendor;    // a ready-made provider's name; "*": any
  std::string_view models;    // patterns with spaces between them, of the name behind its last "/"
  std::string_view settings;  // "+flag -flag members=LIST default_max_tokens=N"
  std::string_view source;    // where that is said; "": ours, for what nobody has told us
};
[[nodiscard]] std::span<const TraitLine> trait_table();

// What a configuration says of its provider: names of flags, or default_max_tokens, with their values.
using TraitSettings = std::vector<std::pair<std::string, std::int64_t>>;

// Whether a request is written anew for its provider, or passes in the client's own dialect.
enum class Passage : std::uint8_t { kTranslated, kPassed };

// The traits of a model at that vendor ("" when it is none that we know), and `own` over them. The first line
// is for models and servers that no other one names: what every compatible server takes. It counts for what
// is translated; what passes stays as the client wrote it where nobody knows better.
[[nodiscard]] UpstreamTraits traits_of(std::string_view vendor, std::string_view model, Passage passage,
                                       const TraitSettings& own = {});

// `effort`, or the next lower level if the model lacks it.
[[nodiscard]] std::string nearest_effort(const UpstreamTraits& traits, std::string effort);

// Whether a Chat server with these traits takes a top-level member of that name.
[[nodiscard]] bool takes_member(const UpstreamTraits& traits, std::string_view member);

}  // namespace ez::models
