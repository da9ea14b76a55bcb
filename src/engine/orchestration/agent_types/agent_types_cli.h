// The `cli` part of an agent type: how a command-line agent is started. Placeholders in its texts are names
// in braces; what they stand for is the runner's to say (agents/cli):
//   {prompt}       the task as text: in the command only
//   {prompt_file}  a file with it
//   {model}        the first of the type's models, or the task's own
//   {effort}       of the task or the type; without one, its argument or variable is left out
//   {gateway}      where it reaches the model gateway, "http://127.0.0.1:17878"
//   {key}          its key there, good for this attempt only: not in the command, which others could see
//   {max_turns}    the limit of the type or of the task
//   {mcp}          the task's MCP servers, each as `mcp` of the type says, where {name} and {url} are the
//                  server's; joined by commas, or one below the other when that ends with a line break
//   {proxy}        a proxy that leads to `hosts` and nowhere else; empty when the task has the network
// Braces around anything but lower-case letters and `_` are text.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <string_view>

#include "config/source_tree.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::orchestration {

class Decoder;
class Fields;

inline constexpr std::array<std::string_view, 4> kCliEvents{"text", "claude-code", "codex", "gemini-cli"};
inline constexpr std::size_t kMaxCliWords = 100;  // of the command
inline constexpr std::size_t kMaxCliTexts = 50;   // variables, and files
inline constexpr std::size_t kMaxCliTextBytes = 64 * 1024;

// Reads `acp` and `cli` of a type over `out`, key by key, also within `env` and `files`; mistakes go to the
// decoder. Without `says_acp`, a `cli.command` makes a plain program of an ACP agent.
void read_cli_agent(Decoder& decoder, const Fields& type, bool says_acp, CliAgent& out);

// An ACP agent whose type names neither the gateway nor a sign-in: ez leads it to the gateway.
[[nodiscard]] bool has_default_providers(const CliAgent& cli);
// Its `env`, after the variables that an ACP agent gets by default.
[[nodiscard]] CliAgent::Texts variables_of(const CliAgent& cli);

// `text` with each placeholder replaced; `value_of` is asked by name ("model").
[[nodiscard]] std::string fill_placeholders(std::string_view text,
                                            const std::function<std::string(std::string_view)>& value_of);
// Whether that text stands anywhere in the command, variables_of() or the files.
[[nodiscard]] bool mentions(const CliAgent& cli, std::string_view text);

// Whether its program keeps its sign-in, here, in a sandbox in which none of its commands runs (ADR 360).
[[nodiscard]] bool runs_apart(const AgentType& type);
// Whether its commands could read its sign-in.
[[nodiscard]] bool exposes_sign_in(const AgentType& type);

}  // namespace ez::orchestration
