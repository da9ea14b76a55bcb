#include "cli/mcp_install/hook_setup.h"

#include "base/ascii.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/mcp_install/receipt.h"
#include "cli/mcp_install/settings_text.h"
#include "expression/expression.h"

namespace ez::cli::mcp_install {
namespace {

// It marks the entries of ez. Status 2, as of an ez that lacks the command, would block the agent.
constexpr std::string_view kHookEnding = " || true # ez hook";
// With their timeouts in seconds.
constexpr std::pair<const char*, int> kHookEvents[] = {{"UserPromptSubmit", 10},
                                                       {"Stop", kHookTimeoutSeconds}};

std::string hook_command_line(const Launch& launch) {
  std::string line;
  append_shell_word(line, launch.command);
  line += " hook run";
  for (const auto& [option, value] : launch.options) {
    line += " " + option + " ";
    append_shell_word(line, value);
  }
  return line + std::string(kHookEnding);
}

Result<Value::List> hook_groups(const SettingsText& settings, const KeyPath& event) {
  if (!settings.has(event)) return Value::List();
  const Value groups = parsed_or_null(settings.literal(event));
  if (groups.is_list()) return groups.as_list();
  return Error(Code::InvalidArgument, dotted(event) + " is not a plain JSON array",
               "Nothing was changed. Correct the file and try again.");
}

Status remove_own_hooks(SettingsText& settings, const KeyPath& event) {
  EZ_ASSIGN(const Value::List groups, hook_groups(settings, event));
  const auto is_own = [](const Value& hook) { return hook.string_or("command", "").ends_with(kHookEnding); };
  Value::List kept;
  for (Value group : groups) {
    Value::List hooks = list_at(group, "hooks");
    if (std::erase_if(hooks, is_own) > 0) {
      if (hooks.empty()) continue;
      group.set("hooks", std::move(hooks));
    }
    kept.push_back(std::move(group));
  }
  if (kept == groups) return {};
  EZ_TRY(kept.empty() ? settings.remove(event) : settings.set(event, to_json(kept)));
  return settings.literal({"hooks"}) == "{}" ? settings.remove({"hooks"}) : Status();
}

Status remove_hooks(FileChange& file, const Receipt& receipt) {
  if (!file.before) return {};
  EZ_ASSIGN(SettingsText settings, SettingsText::read(receipt.restored(*file.before).value_or(*file.before),
                                                      Syntax::kJson, "hooks"));
  for (const auto& event : kHookEvents) EZ_TRY(remove_own_hooks(settings, {"hooks", event.first}));
  file.after = settings.text();
  if (receipt.made_settings && (strip(*file.after).empty() || strip(*file.after) == "{}")) file.after.reset();
  if (file.changes()) file.details = {"- the hooks that call `ez hook run`"};
  return {};
}

Status add_hooks(FileChange& file, const std::string& command) {
  EZ_ASSIGN(SettingsText settings, SettingsText::read(file.after.value_or(""), Syntax::kJson, "hooks"));
  for (const auto& [name, seconds] : kHookEvents) {
    const KeyPath event{"hooks", name};
    EZ_ASSIGN(const Value::List others, hook_groups(settings, event));
    const Value hook = Value::Map{{"type", "command"}, {"command", command}, {"timeout", seconds}};
    EZ_TRY(settings.set(event, R"([{"hooks":[)" + to_json(hook) + "]}" +
                                   (others.empty() ? "]" : "," + settings.literal(event).substr(1))));
    file.details.push_back("+ " + dotted(event) + ": " + command);
  }
  file.after = settings.text();
  if (!file.changes()) file.details.clear();
  return {};
}

}  // namespace

Result<Host> find_hook_host(std::string_view name) {
  if (name != "claude" && name != "claude-code") {
    return Error(Code::InvalidArgument, "the stop hook is only for claude",
                 "`ez mcp install` gives other agents the tool `review`.");
  }
  EZ_ASSIGN(Host host, find_host(name));
  host.settings = host.folder + "/settings.json";
  return host;
}

Result<Setup> plan_hook_install(const Host& host, const Launch& launch) {
  EZ_ASSIGN(Setup setup, plan_hook_uninstall(host));
  const std::optional<std::string> original = setup.settings.after;
  if (const Status added = add_hooks(setup.settings, hook_command_line(launch)); !added.ok())
    return added.error().in(host.settings);
  Receipt receipt;
  receipt.made_settings = !original;
  receipt.remember(original.value_or(""), *setup.settings.after);
  setup.receipt.after = receipt.text();
  if (setup.receipt.changes()) setup.receipt.details = {"+ what is needed to undo this"};
  return setup;
}

Result<Setup> plan_hook_uninstall(const Host& host) {
  Setup setup;
  EZ_ASSIGN(setup.settings, FileChange::of(host.settings));
  EZ_ASSIGN(setup.receipt, FileChange::of(host.receipt()));
  const Status removed = remove_hooks(setup.settings, Receipt::read(setup.receipt.before.value_or("")));
  if (!removed.ok()) return removed.error().in(host.settings);
  setup.receipt.after.reset();
  return setup;
}

}  // namespace ez::cli::mcp_install
