#include "orchestration/agent_types/agent_types_cli.h"

#include <algorithm>

#include "config/sandbox_choice.h"
#include "orchestration/file/decoder.h"

namespace ez::orchestration {
namespace {

constexpr std::array<std::string_view, 15> kCliKeys{"command", "env",    "files",   "leaves",  "events",
                                                    "silence", "linger", "mcp",     "sign_in", "hosts",
                                                    "otel",    "resume", "session", "reads",   "allow"};
constexpr std::size_t kMaxHosts = 50;
constexpr std::size_t kMaxLeaves = 20;
constexpr std::array<std::string_view, 12> kPlaceholders{"prompt", "prompt_file", "model",  "gateway",
                                                         "key",    "max_turns",   "mcp",    "proxy",
                                                         "otel",   "image",       "effort", "mcp_names"};
constexpr std::array<std::string_view, 2> kMcpPlaceholders{"name", "url"};
constexpr std::size_t kMaxPathBytes = 200;
constexpr std::int64_t kAcpLingerMs = 2'000;  // many of them outlive the end of their input

// What the protocol has no words for, in the variables that the common ACP agents read.
constexpr std::pair<const char*, const char*> kUnattendedVariables[] = {
    {"NO_BROWSER", "1"},
    {"ENABLE_TOOL_SEARCH", "false"},
    {"GEMINI_CLI_TRUST_WORKSPACE", "true"},
    {"INITIAL_AGENT_MODE", "agent-full-access"},  // Codex's own sandbox cannot be nested
    {"CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC", "1"}};
constexpr std::pair<const char*, const char*> kGatewayVariables[] = {
    {"ANTHROPIC_BASE_URL", "{gateway}"},
    {"ANTHROPIC_API_KEY", "{key}"},
    {"ANTHROPIC_MODEL", "{model}"},
    {"ANTHROPIC_DEFAULT_HAIKU_MODEL", "{model}"},
    {"OPENAI_BASE_URL", "{gateway}/v1"},
    {"OPENAI_API_KEY", "{key}"},
    {"OPENAI_MODEL", "{model}"},
    {"CODEX_CONFIG", R"({"model": "{model}", "web_search": "disabled"})"},
    {"GOOGLE_GEMINI_BASE_URL", "{gateway}"},
    {"GEMINI_API_KEY", "{key}"},
    {"GEMINI_MODEL", "{model}"}};

// Calls `found` for each "{name}" with where it begins; names are lower-case letters and `_`.
void each_placeholder(std::string_view text,
                      const std::function<void(std::string_view name, std::size_t at)>& found) {
  for (std::size_t at = text.find('{'); at != std::string_view::npos; at = text.find('{', at + 1)) {
    std::size_t end = at + 1;
    while (end < text.size() && ((text[end] >= 'a' && text[end] <= 'z') || text[end] == '_')) ++end;
    if (end > at + 1 && end < text.size() && text[end] == '}') found(text.substr(at + 1, end - at - 1), at);
  }
}

bool is_variable(std::string_view name) {
  const auto good = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  return !name.empty() && name.size() <= 100 && (name[0] < '0' || name[0] > '9') &&
         std::all_of(name.begin(), name.end(), good);
}

// Below the home: relative, without empty, "." or ".." parts.
bool is_path_below(std::string_view path) {
  if (path.empty() || path.size() > kMaxPathBytes || path.find('\0') != std::string_view::npos) return false;
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view part = path.substr(begin, end - begin);
    if (part.empty() || part == "." || part == "..") return false;
    begin = end + 1;
  }
  return true;
}

// "api.example.com", "*.example.com"
bool is_host(std::string_view text) {
  if (text.starts_with("*.")) text.remove_prefix(2);
  return !text.empty() && text.size() <= 253 && text.find('.') != std::string_view::npos &&
         text.front() != '.' && text.back() != '.' && std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
         });
}

// ".claude/.credentials.json", "$CURSOR_API_KEY"
bool is_sign_in(std::string_view text) {
  return text.starts_with('$') ? is_variable(text.substr(1)) : is_path_below(text);
}

bool stands_in(const CliAgent& cli, const CliAgent::Texts& variables, std::string_view text) {
  const auto has = [&](const std::string& where) { return where.find(text) != std::string::npos; };
  const auto value_has = [&](const auto& entry) { return has(entry.second); };
  return std::ranges::any_of(cli.command, has) || std::ranges::any_of(variables, value_has) ||
         std::ranges::any_of(cli.files, value_has);
}

class CliReader {
 public:
  CliReader(Decoder& decoder, CliAgent& out) : decoder_(decoder), out_(out) {}

  void read(const Fields& type, bool says_acp) {
    read_command(type, "acp", true);
    if (const auto cli = type.get("cli")) read_cli(*cli, type.get("acp").has_value(), says_acp);
  }

 private:
  void read_cli(NodeId node, bool has_command, bool says_acp) {
    if (decoder_.tree.kind(node) != SourceTree::Kind::kMap) {
      decoder_.error(node, "`cli` must be a map", "Write `cli: {command: [PROGRAM, \"{prompt}\"]}`.");
      return;
    }
    const Fields fields(decoder_, node, "`cli`", kCliKeys);
    if (has_command && fields.get("command")) {
      decoder_.error(*fields.key("command"), "`acp` is the command of this type already",
                     "Remove one of them.");
    } else {
      read_command(fields, "command", says_acp);
    }
    read_texts(fields, "env", out_.env, "a variable", is_variable);
    read_texts(fields, "files", out_.files, "a path below the agent's home", is_path_below);
    read_leaves(fields);
    read_mcp_form(fields);
    if (const auto otel = fields.get("otel")) {
      out_.otel = text_of(*otel, "`otel`").value_or("");
      check_placeholders(*otel, out_.otel, false);
    }
    read_names(fields, "sign_in", out_.sign_in, "a path below the home or a variable like `$NAME`",
               is_sign_in);
    read_names(fields, "hosts", out_.hosts, "a host like `api.example.com`", is_host);
    const auto is_word = [](std::string_view text) { return !text.empty(); };
    read_names(fields, "resume", out_.resume, "a word of the command", is_word);
    read_names(fields, "session", out_.session, "a folder below the home", is_path_below);
    read_names(fields, "reads", out_.reads, "a pattern of paths", is_word);
    read_names(fields, "allow", out_.allow, "one of apps, triggers, web and session-tools",
               [](std::string_view text) {
                 return text == "apps" || text == "triggers" || text == "web" || text == "session-tools";
               });
    if (const auto events = fields.read_word("events", kCliEvents)) out_.events = kCliEvents[*events];
    fields.read_duration("silence", out_.silence_ms, 1'000, false);
    fields.read_duration("linger", out_.linger_ms, 100, false);
    if (!decoder_.has_errors() && !says_acp && !out_.acp && !mentions(out_, "{prompt}") &&
        !mentions(out_, "{prompt_file}"))
      decoder_.error(node, "nothing tells the agent its task",
                     "Name {prompt} in the command, or {prompt_file} somewhere.");
  }

  void read_command(const Fields& fields, const std::string& key, bool acp) {
    if (!fields.get(key)) return;
    if (acp != out_.acp) out_.linger_ms = acp ? kAcpLingerMs : CliAgent().linger_ms;
    out_.acp = acp;
    const std::string example = key + (acp ? ": [gemini, --acp]" : ": [claude, -p, \"{prompt}\"]");
    std::vector<std::string> words;
    for (const NodeId node : fields.read_list(key, kMaxCliWords, example)) {
      const auto word = text_of(node, "a word of the command");
      if (!word) continue;
      if (acp && (*word == "{resume}" || word->find("{prompt}") != std::string::npos))
        decoder_.error(node, "an ACP agent gets its prompt and its session through the protocol",
                       "Remove this word.");
      if (*word != "{resume}") check_placeholders(node, *word, true);
      words.push_back(*word);
    }
    if (words.empty() || words[0].empty() || words[0][0] == '-' || words[0][0] == '{') {
      if (!decoder_.has_errors())
        decoder_.error(*fields.get(key), "`" + key + "` does not begin with a program",
                       "Write `" + example + "`.");
      return;
    }
    out_.command = std::move(words);
  }

  void read_mcp_form(const Fields& fields) {
    const auto node = fields.get("mcp");
    if (!node) return;
    const auto text = text_of(*node, "`mcp`");
    if (!text) return;
    each_placeholder(*text, [&](std::string_view name, std::size_t at) {
      if (std::find(kMcpPlaceholders.begin(), kMcpPlaceholders.end(), name) == kMcpPlaceholders.end())
        decoder_.error_in(*node, at, "only {name} and {url} can stand here, not {" + std::string(name) + "}");
    });
    if (text->find("{url}") == std::string::npos)
      decoder_.error(*node, "`mcp` does not say where the server is", "Name {url} in it.");
    out_.mcp = *text;
  }

  void read_names(const Fields& fields, std::string_view key, std::vector<std::string>& out,
                  std::string_view what, bool (*is_good)(std::string_view)) {
    if (!fields.get(key)) return;
    out.clear();
    for (const NodeId node : fields.read_list(key, kMaxHosts, std::string(key) + ": [TEXT]")) {
      const auto text = text_of(node, "an item of `" + std::string(key) + "`");
      if (text && !is_good(*text)) {
        decoder_.error(node, in_quotes(*text) + " is not " + std::string(what));
      } else if (text) {
        out.push_back(*text);
      }
    }
  }

  void read_leaves(const Fields& fields) {
    if (!fields.get("leaves")) return;
    out_.leaves.clear();
    for (const NodeId node : fields.read_list("leaves", kMaxLeaves, "leaves: [\".mine*\"]")) {
      const auto glob = text_of(node, "a pattern of names");
      if (!glob) continue;
      if (glob->size() < 2 || glob->front() != '.' || glob->find('/') != std::string::npos || *glob == ".*") {
        decoder_.error(node, in_quotes(*glob) + " is not a pattern of names that begin with a dot",
                       "Write what only this agent leaves, for example `.mine*`.");
      } else {
        out_.leaves.push_back(*glob);
      }
    }
  }

  void read_texts(const Fields& fields, std::string_view key, CliAgent::Texts& out, std::string_view what,
                  bool (*is_good)(std::string_view)) {
    const auto map = fields.get(key);
    if (!map) return;
    const SourceTree& tree = decoder_.tree;
    if (tree.kind(*map) != SourceTree::Kind::kMap) {
      decoder_.error(*map, "`" + std::string(key) + "` must be a map", "Write `NAME: TEXT` below it.");
      return;
    }
    for (std::size_t i = 0; i < tree.size(*map); i += 2) {
      const NodeId name = tree.child(*map, i);
      const NodeId node = tree.child(*map, i + 1);
      const std::string text_name(tree.text(name));
      const auto text = text_of(node, "the text of " + in_quotes(text_name));
      if (!is_good(text_name)) {
        decoder_.error(name, in_quotes(text_name) + " is not " + std::string(what));
      } else if (text) {
        check_placeholders(node, *text, false);
        const auto same =
            std::find_if(out.begin(), out.end(), [&](const auto& entry) { return entry.first == text_name; });
        if (same != out.end()) {
          same->second = *text;
        } else {
          out.emplace_back(text_name, *text);
        }
      }
    }
    if (out.size() > kMaxCliTexts)
      decoder_.error(*map, "there are more than " + std::to_string(kMaxCliTexts) + " of them");
  }

  std::optional<std::string> text_of(NodeId node, const std::string& what) {
    const std::string_view text = decoder_.tree.text(node);
    if (!decoder_.tree.is_scalar(node) || text.size() > kMaxCliTextBytes ||
        text.find('\0') != std::string_view::npos) {
      decoder_.error(node, what + " must be a text of at most 64 KiB");
      return std::nullopt;
    }
    return std::string(text);
  }

  void check_placeholders(NodeId node, std::string_view text, bool in_command) {
    each_placeholder(text, [&](std::string_view name, std::size_t at) {
      if (std::find(kPlaceholders.begin(), kPlaceholders.end(), name) == kPlaceholders.end()) {
        decoder_.error_in(
            node, at,
            "there is no placeholder {" + std::string(name) + "}" + did_you_mean(name, kPlaceholders));
      } else if (in_command && name == "key") {
        decoder_.error_in(node, at, "{key} cannot stand in the command, which other users can see",
                          "Give it as a variable (`env`) or in a file (`files`).");
      } else if (!in_command && name == "image") {
        decoder_.error_in(node, at, "{image} can stand in the command only");
      } else if (!in_command && name == "prompt") {
        decoder_.error_in(node, at, "{prompt} can stand in the command only", "Use {prompt_file}.");
      }
    });
  }

  Decoder& decoder_;
  CliAgent& out_;
};

}  // namespace

void read_cli_agent(Decoder& decoder, const Fields& type, bool says_acp, CliAgent& out) {
  CliReader(decoder, out).read(type, says_acp);
}

bool has_default_providers(const CliAgent& cli) {
  return cli.acp && cli.sign_in.empty() && !stands_in(cli, cli.env, "{gateway}");
}

CliAgent::Texts variables_of(const CliAgent& cli) {
  CliAgent::Texts all;
  if (cli.acp) all.insert(all.end(), std::begin(kUnattendedVariables), std::end(kUnattendedVariables));
  if (has_default_providers(cli))
    all.insert(all.end(), std::begin(kGatewayVariables), std::end(kGatewayVariables));
  if (cli.acp && !cli.hosts.empty()) all.emplace_back("HTTPS_PROXY", "{proxy}");
  all.insert(all.end(), cli.env.begin(), cli.env.end());
  return all;
}

std::string fill_placeholders(std::string_view text,
                              const std::function<std::string(std::string_view)>& value_of) {
  std::string out;
  std::size_t done = 0;
  each_placeholder(text, [&](std::string_view name, std::size_t at) {
    out += text.substr(done, at - done);
    out += value_of(name);
    done = at + name.size() + 2;
  });
  out += text.substr(done);
  return out;
}

bool mentions(const CliAgent& cli, std::string_view text) { return stands_in(cli, variables_of(cli), text); }

bool runs_apart(const AgentType& type) {
  constexpr std::pair<std::string_view, std::string_view> kPrograms[] = {
      {"/claude", ".claude/.credentials.json"},
      {"/codex", ".codex/auth.json"},
      {"/gemini", ".gemini/oauth_creds.json"}};
  const CliAgent& cli = type.cli;
  if (cli.acp || cli.command.empty() || config::uses_landlock()) return false;
  const auto is_file = [](const std::string& entry) { return entry[0] != '$'; };
  return std::ranges::count_if(cli.sign_in, is_file) == 1 &&
         std::ranges::any_of(kPrograms, [&](const auto& one) {
           return ("/" + cli.command[0]).ends_with(one.first) &&
                  std::ranges::contains(cli.sign_in, one.second);
         });
}

bool exposes_sign_in(const AgentType& type) { return !type.cli.sign_in.empty() && !runs_apart(type); }

}  // namespace ez::orchestration
