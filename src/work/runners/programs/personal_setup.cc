#include "runners/programs/personal_setup.h"

#include <algorithm>

#include "base/authorities.h"
#include "base/environment_text.h"
#include "base/json.h"
#include "config/agent_name.h"
#include "environments/intercepted_client.h"
#include "http/proxy.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "runners/programs/personal_account.h"
#include "runners/programs/personal_files.h"
#include "runners/programs/usage_check.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

using personal::Program;

// Added as `otherwise` when it is absent.
std::string& text_named(personal::Texts& texts, const std::string& name, const std::string& otherwise) {
  const auto found = std::ranges::find(texts, name, &personal::Texts::value_type::first);
  return found != texts.end() ? found->second : texts.emplace_back(name, otherwise).second;
}

// As JSON and TOML write it, and with nothing that would be filled in as a placeholder.
std::string setting_literal(const Value& value) {
  return orchestration::fill_placeholders(
      to_json(value), [](std::string_view name) { return "\\u007b" + std::string(name) + "}"; });
}

// What the vendor does for an agent is beyond the sandbox. The built-in types turn it off.
void allow_outside_tools(Program program, const protocol::SandboxLimits& sandbox,
                         orchestration::CliAgent& cli) {
  const auto allows = [&](const char* name) { return std::ranges::count(cli.allow, name) > 0; };
  const auto edit_files = [&](std::string_view from, std::string_view to) {
    for (auto& [path, text] : cli.files) {
      if (const std::size_t at = text.find(from); at != std::string::npos) text.replace(at, from.size(), to);
    }
  };
  if (allows("triggers")) std::erase(cli.command, "--disallowedTools=RemoteTrigger");
  if (allows("web") || sandbox.network) std::erase(cli.command, "--disallowedTools=WebSearch");
  if (sandbox.network || !sandbox.hosts.empty()) std::erase(cli.command, "--disallowedTools=WebFetch");
  if (allows("web")) {
    edit_files("web_search = \"disabled\"", "");
    edit_files("\"google_web_search\", ", "");
  }
  if (!allows("apps") || cli.sign_in.empty()) return;
  edit_files("features.apps = false", "features.apps = true");
  edit_files("features.plugins = false", "");
  std::erase(cli.command, "--strict-mcp-config");
  if (program == Program::kClaude) cli.hosts.emplace_back("mcp-proxy.anthropic.com");
}

// Recordings were made with the tools that the built-in types of Claude Code leave out.
void allow_session_tools(const protocol::WorkItem& item, orchestration::CliAgent& cli) {
  if (std::ranges::count(cli.allow, "session-tools") > 0 || item.conversation.bool_or("recorded", false))
    std::erase_if(cli.command,
                  [](const std::string& word) { return word.starts_with("--disallowedTools=CronCreate,"); });
}

class SetupBringer {
 public:
  SetupBringer(Workplace& place, personal::Setup setup, orchestration::AgentType& type)
      : place_(place), setup_(std::move(setup)), type_(type), cli_(type.cli) {}

  Status bring(http::Web& web) {
    const bool on_subscription = !cli_.sign_in.empty();
    if (on_subscription) EZ_TRY(bring_route());
    if (setup_.is_off) return {};
    const bool has_model = takes_model(type_, setup_) && bring_model(web);
    for (const auto& [name, value] : setup_.variables) {
      const bool names_model = name.ends_with("_MODEL");
      if (names_model && !has_model) continue;
      set_variable(name, value);
      if (names_model && is_plain(value)) text_named(cli_.env, name, "") = value;  // over "{model}"
    }
    for (const auto& [name, value] : setup_.settings.is_map() ? setup_.settings.as_map() : Value::Map())
      add_setting(name, value);
    if (!place_.item().instructions.bool_or("none", false)) {
      for (std::string& path : copy_personal_files(setup_, place_.workspace().home()))
        setup_.left_out.push_back(std::move(path));
    }
    if (on_subscription && setup_.program != Program::kGemini && std::ranges::count(cli_.allow, "apps") == 0)
      setup_.left_out.emplace_back("any connected apps (`cli.allow` in agents.yaml)");
    std::string names;
    for (const std::string& name : setup_.left_out) names += (names.empty() ? "" : ", ") + name;
    if (!names.empty())
      place_.note_not_given("from your setup in " + personal::shown_path(setup_, setup_.folder) + ": " +
                            names);
    return {};
  }

 private:
  static bool is_plain(const std::string& text) { return text.find('{') == std::string::npos; }

  void set_variable(const std::string& name, const std::string& value) {
    if (is_plain(value)) text_named(cli_.env, name, value);
  }

  void add_setting(const std::string& name, const Value& value) {
    if (setup_.program == Program::kCodex) {
      std::string& toml = text_named(cli_.files, ".codex/config.toml", "");
      if (toml.find(name) == std::string::npos) toml.insert(0, name + " = " + setting_literal(value) + "\n");
      return;
    }
    std::string& json =
        text_named(cli_.files, "." + personal::name_of(setup_.program) + "/settings.json", "{}");
    const char* comma = json.find('"') == std::string::npos ? "" : ",";
    if (json.find(to_json(name)) == std::string::npos)
      json.insert(json.find('{') + 1, to_json(name) + ": " + setting_literal(value) + comma);
  }

  // False: the person's models are not to be had.
  bool bring_model(http::Web& web) {
    const protocol::WorkItem& item = place_.item();
    const std::string model = personal_model(type_, setup_, place_.job().host.sandbox);
    if (model.empty()) return true;
    if (cli_.sign_in.empty() && !ask_for_model(web, item, model, "", place_.cancel()).ok()) {
      setup_.left_out.push_back("the model " + model + " (no provider serves it)");
      return false;
    }
    type_.models = {model};
    const auto word = std::ranges::find(cli_.command, "{model}");
    if (word == cli_.command.end() || *(word - 1) != "--model") return true;
    const std::string named = config::agent_name(item.agent_type, item.agent_model).model;
    if (setup_.model.empty()) {
      if (named.empty()) cli_.command.erase(word - 1, word + 1);  // the plan decides
    } else if ((named.empty() || named == model) && is_plain(setup_.model)) {
      *word = setup_.model;  // an alias may mean more than its model: "opusplan", "sonnet[1m]"
    }
    return true;
  }

  Status bring_route() {
    for (const auto& [name, value] : setup_.sign_in.variables) set_variable(name, value);
    if (const std::string& url = setup_.sign_in.base_url; !url.empty()) {
      EZ_ASSIGN(const http::CalledHost host, http::called_host(url));
      cli_.hosts.insert(cli_.hosts.begin(), host.name + ":" + host.port);
      if (setup_.program == Program::kClaude) set_variable("ANTHROPIC_BASE_URL", url);
      if (setup_.program == Program::kCodex) add_setting("openai_base_url", url);
    }
    if (!setup_.key.headers.empty()) setup_.left_out.emplace_back("custom headers (they may hold a key)");
    if (!setup_.authorities.empty()) {
      text_named(cli_.files, ".authorities.pem",
                 authorities_with(setup_.authorities) + "\n" + environments::intercepting_authority());
      for (const char* name : {"NODE_EXTRA_CA_CERTS", "SSL_CERT_FILE"})
        set_variable(name, "/home/ez/.authorities.pem");
    }
    if (place_.item().sandbox.network && !cli_.hosts.empty() && !orchestration::runs_apart(type_))
      bring_proxy();
    return {};
  }

  // With the machine's network, no proxy of ez stands between the agent and the company's.
  void bring_proxy() {
    const http::Proxy proxy = http::proxy_for(
        "https://" + cli_.hosts[0], setup_.proxy.empty() ? std::nullopt : std::optional(setup_.proxy));
    if (!proxy.login.empty()) setup_.left_out.emplace_back("the proxy (the task would see its password)");
    std::string& variable = text_named(cli_.env, "HTTPS_PROXY", "{proxy}");
    if (proxy.url.empty() || !proxy.login.empty() || variable != "{proxy}") return;
    variable = proxy.url;
    set_variable("NO_PROXY", "localhost,127.0.0.1,::1," + environment_text("NO_PROXY"));
  }

  Workplace& place_;
  personal::Setup setup_;
  orchestration::AgentType& type_;
  orchestration::CliAgent& cli_;
};

}  // namespace

Status bring_personal_setup(Workplace& place, http::Web& web, orchestration::AgentType& type) {
  const bool of_stranger = is_of_stranger(place.item());
  if (of_stranger && !type.cli.sign_in.empty())
    return Error(Code::PermissionDenied, "a fork's code could read the sign-in of " + type.name);
  std::optional<personal::Setup> setup = personal_setup_of(type);
  if (!setup) return {};
  if (!type.cli.sign_in.empty()) {
    EZ_TRY(check_subscription(*setup));
    // For keys the gateway does this.
    EZ_TRY(personal::check_repository(*setup, place.item().workspace.repository));
  }
  allow_outside_tools(setup->program, place.item().sandbox, type.cli);
  allow_session_tools(place.item(), type.cli);
  // On a key the worker is the server's, whose account is not that of whoever asks.
  if (type.cli.sign_in.empty() && place.item().conversation.bool_or("of_account", false)) return {};
  if (of_stranger || !takes_setup(type, *setup, place.item().model_gateway.url)) return {};
  return SetupBringer(place, std::move(*setup), type).bring(web);
}

}  // namespace ez::agents
