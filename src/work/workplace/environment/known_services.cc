#include "workplace/environment/known_services.h"

#include <algorithm>

#include "base/shell_word.h"
#include "base/split.h"
#include "languages/text.h"
#include "orchestration/file/services.h"
#include "prompts/prompts.h"

namespace ez::workplace {
std::string_view known_services_script();
}

namespace ez::agents {
namespace {

std::string sql_literal(std::string_view text) {
  std::string out = "'";
  for (const char c : text) out.append(c == '\'' || c == '\\' ? 2 : 1, c);
  return out + "'";
}

std::string account_of(const orchestration::Service& service) {
  return service.user.empty() ? std::string(kind_of_service(service)->administrator) : service.user;
}

// As in the official image, the user is a superuser and has a database of its name.
std::string postgres_accounts(const orchestration::Service& service) {
  const std::string user = account_of(service);
  std::string sql = user == "postgres" ? "" : "CREATE ROLE \"" + user + "\" SUPERUSER CREATEDB LOGIN\n";
  std::vector<std::string> made = {"postgres", "template0", "template1"};
  std::vector<std::string> wanted = service.databases;
  wanted.push_back(user);
  for (const std::string& name : wanted) {
    if (std::ranges::count(made, name) == 0)
      sql += "CREATE DATABASE \"" + name + "\" OWNER \"" + user + "\"\n";
    made.push_back(name);
  }
  return sql;
}

// Runs at each start.
std::string mysql_accounts(const orchestration::Service& service) {
  std::string sql;
  for (const char* host : {"localhost", "127.0.0.1"}) {
    const std::string account = sql_literal(account_of(service)) + "@" + sql_literal(host);
    sql += "CREATE USER IF NOT EXISTS " + account + ";\nALTER USER " + account + " IDENTIFIED BY " +
           sql_literal(service.password) + ";\nGRANT ALL ON *.* TO " + account + " WITH GRANT OPTION;\n";
  }
  for (const std::string& name : service.databases) sql += "CREATE DATABASE IF NOT EXISTS `" + name + "`;\n";
  return sql;
}

std::string socket_of(const orchestration::Service& service) { return "/tmp/" + service.name + ".sock"; }

// At the front: what the project says itself holds, and so does the first service of a kind.
void add_client_variables(const orchestration::Service& service, SandboxSpec& spec) {
  const orchestration::ServiceKind* kind = kind_of_service(service);
  if (kind == nullptr) return;
  const std::string port = std::to_string(port_of_service(service));
  auto& all = spec.environment;
  if (kind->name == "postgres")
    all.insert(all.begin(), {{"PGHOST", "127.0.0.1"}, {"PGPORT", port}, {"PGUSER", account_of(service)}});
  if (kind->name == "mysql") {
    all.emplace(all.begin(), "MYSQL_UNIX_PORT", socket_of(service));
    all.emplace(all.begin(), "MYSQL_TCP_PORT", port);
  }
}

// Of the lines NAME=VALUE that lead to them. Empty: there are none.
std::string settings_pattern(const AbsentServices& absent) {
  std::vector<std::string> patterns;
  for (const AbsentService& one : absent) {
    const orchestration::ServiceKind* kind = kind_of_service(one.service);
    if (kind == nullptr) continue;
    patterns.push_back("^(export )?([A-Z0-9_]*_)?(" + std::string(kind->variables) + ")(_[A-Z0-9_]*)?=");
    patterns.push_back("^[^=]*=[\"']?(jdbc:)?" + std::string(kind->name) + "[a-z0-9+]*(://|[\"']?$)");
  }
  return join_texts(patterns, "|");
}

// Of those among such lines that name another store, and stay.
std::string other_stores_pattern(const AbsentServices& absent) {
  std::string stores = "sqlite|file:|:memory:|h2:|mongodb";
  for (const std::string name : {"postgres", "mysql", "redis"}) {
    const auto is_that = [&](const auto& one) {
      return kind_of_service(one.service) == orchestration::service_kind(name);
    };
    if (std::ranges::none_of(absent, is_that)) stores += "|" + name;
  }
  return "^[^=]*=[\"']?(jdbc:)?(" + stores + ")";
}

// Calls ACTION_KIND of known_services.sh.
std::string known_service_call(const orchestration::Service& service, const std::string& action) {
  const std::string name(kind_of_service(service)->name);
  const std::string sql = name == "postgres" ? postgres_accounts(service)
                          : name == "mysql"  ? mysql_accounts(service)
                                             : "";
  return "data=$HOME/" + service.name + " port=" + std::to_string(port_of_service(service)) +
         " socket=" + socket_of(service) + " password=" + pasteable_word(service.password) +
         " sql=" + pasteable_word(sql) + "\n" + std::string(workplace::known_services_script()) + action +
         "_" + name;
}

bool has_service_kind(const orchestration::Service& service, std::string_view name) {
  return kind_of_service(service) == orchestration::service_kind(name);
}

}  // namespace

orchestration::Service with_scripts(orchestration::Service service) {
  if (kind_of_service(service) == nullptr) return service;
  if (service.ready.empty()) service.ready = known_service_call(service, "ready") + " > /dev/null 2>&1";
  service.run = known_service_call(service, "run");
  return service;
}

std::string install_script_of(const orchestration::Service& service) {
  if (!has_service_kind(service, "stripe")) return "";
  return "(" + known_service_call(service, "install") + (service.is_optional ? ") || true" : ")");
}

std::string usage_of_services(const std::vector<orchestration::Service>& services) {
  std::vector<std::string> texts;
  for (const orchestration::Service& service : services) {
    const std::string port = std::to_string(port_of_service(service));
    if (has_service_kind(service, "mail")) texts.push_back(prompts::text("services/mail", {{"port", port}}));
    if (has_service_kind(service, "stripe"))
      texts.push_back(prompts::text("services/stripe", {{"port", port}}));
  }
  return join_texts(texts, "\n\n");
}

void show_services(const orchestration::Environment& wish, const AbsentServices& absent, SandboxSpec& spec) {
  if (const std::string pattern = settings_pattern(absent); !pattern.empty()) {
    for (const auto& variable : wish.env) {
      if (std::ranges::count(wish.kept_env, variable.first) > 0) continue;
      const std::string line = variable.first + "=" + variable.second;
      if (languages::has_match(line, pattern) && !languages::has_match(line, other_stores_pattern(absent)))
        std::erase(spec.environment, variable);
    }
  }
  if (!absent.empty()) spec.environment.emplace_back("EZ_SERVICES_FAILED", reasons_of(absent));
  std::vector<std::string> hosts;
  for (const orchestration::Service& service : wish.services) {
    hosts.insert(hosts.end(), service.hosts.begin(), service.hosts.end());
    if (std::ranges::none_of(absent, [&](const auto& one) { return one.service.name == service.name; }))
      add_client_variables(service, spec);
  }
  if (hosts.empty()) return;
  spec.files.emplace_back("/etc/hosts", "127.0.0.1 localhost " + join_texts(hosts, " ") + "\n");
  for (auto& [name, value] : spec.environment) {
    if (name == "NO_PROXY" || name == "no_proxy") value += "," + join_texts(hosts, ",");
  }
}

std::string settings_filter(const AbsentServices& absent) {
  const std::string pattern = settings_pattern(absent);
  if (pattern.empty()) return "";
  return " | sed -E " + pasteable_word("\\%" + other_stores_pattern(absent) + "%b\n\\%" + pattern + "%d");
}

std::string reasons_of(const AbsentServices& absent) {
  std::string text;
  for (const AbsentService& one : absent) text += (text.empty() ? "" : "\n") + one.reason;
  return text;
}

}  // namespace ez::agents
