#include "models/config/ready_made.h"

namespace ez::models {
namespace {

ReadyMade make(std::string name, std::string base_url, std::vector<Dialect> dialects,
               std::vector<std::string> models, std::vector<std::string> key_names) {
  ReadyMade made;
  made.provider.name = name;
  made.provider.vendor = std::move(name);
  made.provider.base_url = std::move(base_url);
  made.provider.dialects = std::move(dialects);
  made.provider.models = std::move(models);
  made.key_names = std::move(key_names);
  return made;
}

std::vector<ReadyMade> make_all() {
  using enum Dialect;
  return {
      make("anthropic", "https://api.anthropic.com/v1", {kAnthropicMessages}, {"claude-*"},
           {"CLAUDE_API_KEY", "ANTHROPIC_API_KEY"}),
      make("openai", "https://api.openai.com/v1", {kOpenAiChat, kOpenAiResponses},
           {"gpt-*", "o1*", "o3*", "o4*", "chatgpt-*", "codex-*", "text-embedding-*"}, {"OPENAI_API_KEY"}),
      make("deepseek", "https://api.deepseek.com/v1", {kOpenAiChat}, {"deepseek-*"}, {"DEEPSEEK_API_KEY"}),
      make("mistral", "https://api.mistral.ai/v1", {kOpenAiChat},
           {"mistral-*", "magistral-*", "ministral-*", "codestral-*", "devstral-*", "pixtral-*",
            "open-mistral-*", "open-mixtral-*"},
           {"MISTRAL_API_KEY"}),
      make("openrouter", "https://openrouter.ai/api/v1", {kOpenAiChat}, {}, {"OPENROUTER_API_KEY"}),
      make("gemini", "https://generativelanguage.googleapis.com/v1beta/openai", {kOpenAiChat}, {"gemini-*"},
           {"GEMINI_API_KEY", "GOOGLE_API_KEY"}),
      make("kimi", "https://api.moonshot.ai/v1", {kOpenAiChat}, {"kimi-*", "moonshot-*"},
           {"KIMI_API_KEY", "MOONSHOT_API_KEY"}),
  };
}

}  // namespace

const std::vector<ReadyMade>& ready_made() {
  static const std::vector<ReadyMade> all = make_all();
  return all;
}

std::vector<std::string> key_variables(const std::vector<std::string>& names) {
  std::vector<std::string> out;
  for (const std::string& name : names) {
    out.push_back(name);
    out.push_back(name + "S");
    for (std::size_t i = 1; i <= kMaxKeys; ++i) out.push_back(name + "_" + std::to_string(i));
  }
  return out;
}

std::vector<std::string> ready_made_key_names() {
  std::vector<std::string> out;
  for (const ReadyMade& made : ready_made()) {
    out.insert(out.end(), made.key_names.begin(), made.key_names.end());
  }
  return out;
}

}  // namespace ez::models
