#include "models/dialect/traits.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/ascii.h"
#include "base/check.h"
#include "models/config/glob.h"

namespace ez::models {
namespace {

constexpr std::array kNames{
    TraitName{"max_completion_tokens", &UpstreamTraits::max_completion_tokens},
    TraitName{"max_tokens", &UpstreamTraits::max_tokens},
    TraitName{"developer_role", &UpstreamTraits::developer_role},
    TraitName{"late_system", &UpstreamTraits::late_system},
    TraitName{"stream_usage", &UpstreamTraits::stream_usage},
    TraitName{"reasoning_content", &UpstreamTraits::reasoning_content},
    TraitName{"reasoning_details", &UpstreamTraits::reasoning_details},
    TraitName{"extra_content", &UpstreamTraits::extra_content},
    TraitName{"signed_calls", &UpstreamTraits::signed_calls},
    TraitName{"short_tool_ids", &UpstreamTraits::short_tool_ids},
    TraitName{"user_after_tool", &UpstreamTraits::user_after_tool},
    TraitName{"chat", &UpstreamTraits::chat},
    TraitName{"chat_tools", &UpstreamTraits::chat_tools},
    TraitName{"closed", &UpstreamTraits::closed},
    TraitName{"reasoning_effort", &UpstreamTraits::reasoning_effort},
    TraitName{"sealed_reasoning", &UpstreamTraits::sealed_reasoning},
    TraitName{"store", &UpstreamTraits::store},
    TraitName{"cached_instructions", &UpstreamTraits::cached_instructions},
    TraitName{"output_effort", &UpstreamTraits::output_effort},
    TraitName{"budget_thinking", &UpstreamTraits::budget_thinking},
    TraitName{"adaptive_thinking", &UpstreamTraits::adaptive_thinking},
    TraitName{"disabled_thinking", &UpstreamTraits::disabled_thinking},
    TraitName{"xhigh_effort", &UpstreamTraits::xhigh_effort},
    TraitName{"max_effort", &UpstreamTraits::max_effort},
    TraitName{"sampling", &UpstreamTraits::sampling},
    TraitName{"stop_sequences", &UpstreamTraits::stop_sequences},
    TraitName{"forced_tools", &UpstreamTraits::forced_tools},
    TraitName{"json_schema", &UpstreamTraits::json_schema},
    TraitName{"images", &UpstreamTraits::images},
    TraitName{"image_tiles", &UpstreamTraits::image_tiles},
};

// Lists of top-level members of a Chat request.
constexpr std::array<std::pair<std::string_view, std::string_view>, 4> kMembers{{
    {"any", ""},
    {"common",
     "model messages max_tokens max_completion_tokens temperature top_p n stop stream stream_options tools "
     "tool_choice parallel_tool_calls response_format seed frequency_penalty presence_penalty "
     "reasoning_effort user"},
    {"gemini",
     "model messages max_tokens max_completion_tokens temperature top_p n stop stream stream_options tools "
     "tool_choice response_format reasoning_effort extra_body"},
    {"mistral",
     "model messages max_tokens temperature top_p n stop stream tools tool_choice parallel_tool_calls "
     "response_format frequency_penalty presence_penalty random_seed safe_prompt prompt_mode prediction "
     "reasoning_effort"},
}};

// Vendors first, then families of models wherever they run, then what a server does about them.
constexpr std::array kTable{
    TraitLine{"*", "*",
              "-sampling -forced_tools -reasoning_effort -output_effort -max_completion_tokens -late_system "
              "-xhigh_effort -max_effort members=common",
              ""},
    TraitLine{"openai", "*",
              "-sampling +forced_tools +reasoning_effort +max_completion_tokens -max_tokens -stop_sequences "
              "-chat_tools +sealed_reasoning +late_system -extra_content -reasoning_details members=any",
              "https://github.com/BerriAI/litellm/pull/34569"},
    TraitLine{"anthropic", "*", "-sampling -forced_tools -output_effort -budget_thinking -disabled_thinking",
              "https://platform.claude.com/docs/en/models/opus-5-5/migration-guide.md"},
    TraitLine{
        "gemini", "*",
        "+sampling +forced_tools +reasoning_effort +signed_calls -reasoning_details +closed members=gemini",
        "https://ai.google.dev/gemini-api/docs/thought-signatures"},
    TraitLine{"mistral", "*",
              "+sampling +forced_tools -max_completion_tokens -reasoning_effort -stream_usage -extra_content "
              "-reasoning_details +late_system +short_tool_ids -user_after_tool +closed members=mistral",
              "https://github.com/Gitlawb/openclaude/issues/739"},
    TraitLine{"deepseek", "*",
              "+sampling +reasoning_effort +reasoning_content -json_schema -extra_content -reasoning_details "
              "+late_system",
              "https://github.com/deepseek-ai/DeepSeek-V3/issues/1376"},
    TraitLine{"kimi", "*", "+reasoning_content -extra_content -reasoning_details +late_system",
              "https://github.com/MoonshotAI/kimi-code/issues/686"},
    TraitLine{"openrouter", "*", "+sampling +forced_tools +reasoning_effort +late_system members=any",
              "https://openrouter.ai/docs/guides/evaluate-and-optimize/model-migrations/claude-4-7"},

    TraitLine{"*", "gpt-5* gpt-6* o1* o3* o4*",
              "-sampling -stop_sequences +max_completion_tokens -max_tokens +reasoning_effort +forced_tools "
              "-chat_tools +sealed_reasoning",
              "https://github.com/CopilotKit/CopilotKit/pull/7191"},
    TraitLine{"*", "gpt-5 gpt-5-* gpt-5.1* o1* o3* o4*", "+chat_tools",
              "https://github.com/livekit/agents/pull/5088"},
    TraitLine{"*", "gpt-3.5* gpt-4* chatgpt-4o*",
              "+sampling +stop_sequences +max_tokens +max_completion_tokens +forced_tools +chat_tools "
              "-reasoning_effort -sealed_reasoning",
              "https://github.com/CopilotKit/CopilotKit/pull/7191"},
    TraitLine{"*", "gpt-6.* gpt-7* gpt-8* gpt-9*", "-cached_instructions",
              "https://docs.apiyi.com/en/live/2026-12/openai-prompt-caching-gpt-6-2.md"},
    TraitLine{"*", "gpt-6.1 gpt-6.1-*", "+cached_instructions",
              "https://docs.apiyi.com/en/live/2026-12/openai-prompt-caching-gpt-6-2.md"},
    TraitLine{"*", "*-codex* codex-*", "-chat", "https://github.com/openai/openai-openapi/issues/541"},
    TraitLine{"*", "*claude-*", "-sampling -forced_tools -output_effort -budget_thinking -disabled_thinking",
              "https://platform.claude.com/docs/en/models/opus-5-5/migration-guide.md"},
    TraitLine{"*",
              "*claude-3-* *claude-opus-4-0* *claude-opus-4-1* *claude-opus-4-2025* *claude-sonnet-4-0* "
              "*claude-sonnet-4-2025* *claude-sonnet-4-5* *claude-haiku-4-5*",
              "+sampling +forced_tools +budget_thinking +disabled_thinking -adaptive_thinking",
              "https://github.com/Oaklight/llm-rosetta/pull/289"},
    TraitLine{"*", "*claude-opus-4-5*",
              "+sampling +forced_tools +budget_thinking +disabled_thinking -adaptive_thinking +output_effort",
              "https://github.com/Yeachan-Heo/gajae-code/issues/3913"},
    TraitLine{"*", "*claude-opus-4-6* *claude-sonnet-4-6*",
              "+sampling +forced_tools +budget_thinking +disabled_thinking +output_effort",
              "https://github.com/Yeachan-Heo/gajae-code/issues/3913"},
    TraitLine{"*",
              "*claude-opus-4-7* *claude-opus-4-8* *claude-opus-5 *claude-opus-5@* *claude-sonnet-5 "
              "*claude-sonnet-5@*",
              "+forced_tools +disabled_thinking +output_effort",
              "https://platform.claude.com/docs/en/models/opus-5/migration-guide"},
    TraitLine{
        "*",
        "*claude-opus-5-* *claude-sonnet-5-* *claude-haiku-5-* *claude-*-6* *claude-fable-* *claude-mythos-*",
        "+output_effort", "https://github.com/can1357/oh-my-pi/issues/12939"},
    TraitLine{"*", "*claude-*-4-6*", "+max_effort",
              "https://www.npmjs.com/package/@anthropic-ai/claude-code"},
    TraitLine{"*",
              "*claude-opus-4-7* *claude-opus-4-8* *claude-opus-5* *claude-sonnet-5* *claude-haiku-5* "
              "*claude-fable-* *claude-mythos-*",
              "+xhigh_effort +max_effort", "https://www.npmjs.com/package/@anthropic-ai/claude-code"},
    TraitLine{"*", "gpt-5.2* gpt-5.3* gpt-5.4* gpt-5.5*", "+xhigh_effort",
              "https://developers.openai.com/api/docs/models/gpt-5.4"},
    TraitLine{"*", "gpt-5.6* gpt-6*", "+xhigh_effort +max_effort",
              "https://developers.openai.com/api/docs/models"},
    TraitLine{"deepseek", "*", "+max_effort", "https://api-docs.deepseek.com/guides/thinking_mode"},
    TraitLine{"*", "*gemini-3*", "+signed_calls", "https://github.com/Gitlawb/openclaude/issues/67"},
    TraitLine{"*", "gemini-1* gemini-2* gemma-*", "-signed_calls",
              "https://ai.google.dev/gemini-api/docs/thought-signatures"},
    TraitLine{"*", "mistral* magistral* ministral* codestral* devstral* pixtral* open-mistral* open-mixtral*",
              "-max_completion_tokens -reasoning_effort +short_tool_ids -user_after_tool",
              "https://github.com/NousResearch/hermes-agent/issues/20154"},
    TraitLine{"*", "deepseek-*", "+reasoning_content -forced_tools",
              "https://github.com/NousResearch/hermes-agent/pull/17341"},
    TraitLine{"*", "kimi-*", "+reasoning_content -sampling -forced_tools",
              "https://github.com/Mininglamp-OSS/octo-smart-summary/issues/2"},
    TraitLine{"*", "*claude-*", "-image_tiles", "https://docs.claude.com/en/docs/vision"},
    TraitLine{"*", "gpt-4.1* gpt-5* gpt-6*", "-image_tiles", "https://community.openai.com/t/1372291"},
    TraitLine{"*", "gemini-*", "-image_tiles", "https://ai.google.dev/gemini-api/docs/media-resolution"},

    TraitLine{"openrouter", "*",
              "+max_tokens -max_completion_tokens +stop_sequences +chat +chat_tools -reasoning_content "
              "-signed_calls",
              "https://github.com/RooCodeInc/Roo-Code/pull/9506"},
};

bool set_number(UpstreamTraits& traits, std::string_view name, std::int64_t value) {
  if (name != "default_max_tokens") return false;
  traits.default_max_tokens = value;
  return true;
}

bool set_flag(UpstreamTraits& traits, std::string_view name, bool value) {
  const auto found =
      std::find_if(kNames.begin(), kNames.end(), [&](const TraitName& each) { return each.name == name; });
  if (found == kNames.end()) return false;
  traits.*found->flag = value;
  return true;
}

// Calls `each` with every word of the text; true as soon as one call says so.
template <typename Each>
bool any_word(std::string_view text, const Each& each) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(' '), text.size());
    if (end > 0 && each(text.substr(0, end))) return true;
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return false;
}

void apply(UpstreamTraits& traits, std::string_view settings) {
  const bool unknown = any_word(settings, [&](std::string_view word) {
    if (word.front() == '+' || word.front() == '-')
      return !set_flag(traits, word.substr(1), word.front() == '+');
    const std::size_t equals = std::min(word.find('='), word.size() - 1);
    const std::string_view name = word.substr(0, equals), value = word.substr(equals + 1);
    if (name == "members") {
      traits.members = value;
      return std::none_of(kMembers.begin(), kMembers.end(),
                          [&](const auto& list) { return list.first == value; });
    }
    std::int64_t number = 0;
    std::from_chars(value.data(), value.data() + value.size(), number);
    return !set_number(traits, name, number);
  });
  EZ_CHECK(!unknown, "a line of the table of traits names one that does not exist");
}

// "us.anthropic/Claude-Opus-4.7" → "claude-opus-4.7"; also with dashes for dots, since both are in use.
std::pair<std::string, std::string> spellings(std::string_view model) {
  std::string plain = lower(model.substr(model.rfind('/') + 1));  // npos + 1 is 0
  std::string dashed = plain;
  std::replace(dashed.begin(), dashed.end(), '.', '-');
  return {std::move(plain), std::move(dashed)};
}

}  // namespace

std::span<const TraitName> trait_names() { return kNames; }
std::span<const TraitLine> trait_table() { return kTable; }

UpstreamTraits traits_of(std::string_view vendor, std::string_view model, Passage passage,
                         const TraitSettings& own) {
  UpstreamTraits traits;
  const auto [plain, dashed] = spellings(model);
  for (const TraitLine& line : kTable) {
    if (line.vendor != "*" && line.vendor != vendor) continue;
    if (&line == kTable.data() && passage == Passage::kPassed) continue;
    const bool meant = any_word(line.models, [&, &plain = plain, &dashed = dashed](std::string_view pattern) {
      // Names of Claude are written with dots in some places; those of others differ by theirs.
      return matches_glob(pattern, plain) ||
             (pattern.find("claude") != std::string_view::npos && matches_glob(pattern, dashed));
    });
    if (meant) apply(traits, line.settings);
  }
  for (const auto& [name, value] : own) {
    if (!set_flag(traits, name, value != 0)) (void)set_number(traits, name, value);
  }
  return traits;
}

std::string nearest_effort(const UpstreamTraits& traits, std::string effort) {
  if (effort == "max" && !traits.max_effort) effort = "xhigh";
  return effort == "xhigh" && !traits.xhigh_effort ? "high" : effort;
}

bool takes_member(const UpstreamTraits& traits, std::string_view member) {
  const auto list = std::find_if(kMembers.begin(), kMembers.end(),
                                 [&](const auto& each) { return each.first == traits.members; });
  if (list == kMembers.end() || list->second.empty()) return true;
  return any_word(list->second, [&](std::string_view known) { return known == member; });
}

}  // namespace ez::models
