#include "cli/commands/identity.h"

#include "base/split.h"
#include "base/value_members.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

std::string ended_item_text(const Value& item) {
  if (item.is_string()) return item.as_string();
  std::string text(item.string_or("id", item.string_or("name", "")));
  if (const std::string_view account = item.string_or("account", ""); !account.empty())
    text.append(" of ").append(account);
  if (const std::string_view name_space = item.string_or("namespace", "default"); name_space != "default")
    text.append(" in ").append(name_space);
  return text;
}

}  // namespace

std::string shown_member(const Value& view, std::string_view key) {
  return printable(view.string_or(key, ""));
}

std::string shown_members(const Value& view, std::string_view key, std::string_view if_empty) {
  const std::string text = join_texts(texts_at(view, key), ",");
  return printable(text.empty() ? if_empty : text);
}

std::string ended_text(const Value& answer, bool for_good) {
  const Value* ended = answer.find("ended");
  if (ended == nullptr) return "";
  std::string text;
  const auto add = [&](std::string_view key, const std::string& what, const std::string& way_on) {
    const Value::List& items = list_at(*ended, key);
    if (items.empty()) return;
    std::string names;
    for (const Value& item : items) names += (names.empty() ? "" : ", ") + ended_item_text(item);
    text += "  " + what + ": " + printable(names) + "\n    " + way_on + "\n";
  };
  add("api_keys", for_good ? "API keys revoked" : "API keys refused until it is enabled",
      "`ez key create ACCOUNT` makes a new one for a program that needs it.");
  add("gateway_keys", "gateway keys revoked", "`ez secrets generate` makes a new one.");
  add("invitations", "invitations revoked", "`ez account reset NAME` invites the person again.");
  add("join_tokens", "join tokens revoked", "`ez tls invite NAME` makes a new one.");
  add("schedules", "schedules paused", "`ez schedule resume NAME` takes one over.");
  add("triggers", "triggers paused", "`ez trigger resume NAME` takes one over.");
  add("kept_accounts", "accounts that it invited, which stay", "`ez account remove NAME` removes one.");
  add("kept_workers", "workers that it invited, which stay", "`ez tls revoke NAME` removes one.");
  if (ended->find("problem") != nullptr)
    text +=
        "  Not all of it has ended yet; the server keeps trying: " + shown_member(*ended, "problem") + "\n";
  return text;
}

Value option_list(const Arguments& arguments, std::string_view name) {
  const std::vector<std::string> texts = arguments.list(name);
  return Value::List(texts.begin(), texts.end());
}

}  // namespace ez::cli
