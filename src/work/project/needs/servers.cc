#include "project/needs/servers.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/read_integer.h"
#include "base/shell_word.h"
#include "base/split.h"
#include "languages/commands.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "orchestration/file/services.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxLearnedPasswordBytes = 128;

// Of the first variable whose whole name matches.
std::string setting_like(const Value& variables, const std::string& pattern) {
  const RE2 wanted("(?i)" + pattern);
  for (const auto& [name, value] : variables.as_map()) {
    std::string text = languages::scalar_text(value);
    if (RE2::FullMatch(name, wanted) && !text.empty() && text != "null") return text;
  }
  return "";
}

bool is_loopback_name(std::string_view host) {
  return host.empty() || languages::is_listed("localhost 127.0.0.1 0.0.0.0 [::1] ::1", host);
}

void add_service_word(std::vector<std::string>& words, const std::string& word) {
  if (orchestration::is_service_word(word) && words.size() < orchestration::kMaxServiceNames &&
      std::ranges::count(words, word) == 0)
    words.push_back(word);
}

void set_account(orchestration::Service& service, const std::string& user, const std::string& password) {
  if (orchestration::is_service_word(user)) service.user = user;
  const bool is_plain = password.size() <= kMaxLearnedPasswordBytes &&
                        !languages::contains(password, "$EZ_") &&
                        std::ranges::all_of(password, [](char c) { return c >= ' ' && c <= '~'; });
  if (is_plain && (!password.empty() || service.kind == "mysql")) service.password = password;
}

std::string without_percent_escapes(std::string text) {
  for (std::size_t at = text.find('%'); at != text.npos && at + 2 < text.size();
       at = text.find('%', at + 1)) {
    unsigned char byte = 0;
    const char* digits = text.data() + at + 1;
    if (std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2)
      text.replace(at, 3, 1, static_cast<char>(byte));
  }
  return text;
}

std::uint16_t port_or_usual(const std::string& kind, std::string_view text) {
  const auto port = leading_integer<std::uint16_t>(text);
  return port < orchestration::kFirstServicePort ? orchestration::service_kind(kind)->port : port;
}

// The side of "127.0.0.1:5433:5432" that clients use.
std::string published_port(const std::string& kind, const std::vector<std::string>& ports) {
  for (const std::string& entry : ports) {
    const std::vector<std::string> sides = split_between(entry, ':');
    const bool is_wanted = kind != "mail" || languages::is_listed("25 1025", sides.back());
    if (is_wanted) return sides[sides.size() < 2 ? 0 : sides.size() - 2];
  }
  return "";
}

// Alpine's C library sorts by bytes in every locale.
std::string locale_options_of(const ServerContainer& container) {
  const std::string options = setting_like(container.env, "POSTGRES_INITDB_ARGS");
  if (languages::contains(container.image, "alpine") && !languages::contains(options, "--icu-locale"))
    return "--locale=C.UTF-8";
  return languages::has_match(options, "locale|--lc-collate") ? options : "";
}

}  // namespace

std::string server_kind_named(std::string_view name) {
  static const RE2 kServers(
      "(?:.*[-_.])?(?:(postgres|postgresql|postgis|pgvector|pgvecto-rs|timescaledb|pgautoupgrade|pgsql|psql|"
      "pg)|"
      "(mysql|mariadb|percona|trilogy)|(redis|valkey|keydb|dragonfly)|"
      "(mailpit|mailhog|maildev|mailcatcher|mailcrab|smtp4dev|smtp))"
      R"(\d*(?:[-_](?:server|stack|alpine|ha|github|action|psycopg2|v?\d+))*)");
  const std::string_view last = languages::file_name(name.substr(0, name.find('@')));
  std::string postgres, mysql, redis;
  if (!RE2::FullMatch(lower(last.substr(0, last.find(':'))), kServers, &postgres, &mysql, &redis)) return "";
  return !postgres.empty() ? "postgres" : !mysql.empty() ? "mysql" : !redis.empty() ? "redis" : "mail";
}

std::string load_sql_command(const orchestration::Service& service, const std::string& files) {
  const std::string database = service.databases.empty() ? "" : " " + service.databases.front();
  const std::string client = service.kind == "postgres"
                                 ? "psql -q -v ON_ERROR_STOP=1"
                                 : "mysql -u " + (service.user.empty() ? "root" : service.user) +
                                       " --password=" + pasteable_word(service.password);
  return "for file in " + files + "; do " + client + database + " < \"$file\"; done";
}

LearnedServers::Known* LearnedServers::find(const std::string& kind) {
  const auto found = std::ranges::find_if(all_, [&](const Known& one) { return one.service.kind == kind; });
  return found == all_.end() ? nullptr : &*found;
}

// Null: there is no room for it.
LearnedServers::Known* LearnedServers::at_port(const std::string& kind, std::string_view port) {
  const std::uint16_t number = port_or_usual(kind, port);
  const auto found = std::ranges::find_if(all_, [&](const Known& one) { return one.service.port == number; });
  if (found != all_.end()) return found->service.kind == kind ? &*found : nullptr;
  if (all_.size() == orchestration::kMaxServices) return nullptr;
  const std::string name = find(kind) == nullptr ? kind : kind + "_" + std::to_string(all_.size() + 1);
  all_.push_back({{name, "", "", "", kind, number}});
  return &all_.back();
}

void LearnedServers::add_kind(const std::string& kind) {
  if (!kind.empty() && find(kind) == nullptr) at_port(kind, "");
}

void LearnedServers::add_container(const ServerContainer& container) {
  std::string kind = server_kind_named(container.image);
  if (kind.empty() && languages::contains(container.image, "$") && !container.names.empty())
    kind = server_kind_named(container.names.front());
  if (kind.empty()) {
    const std::string_view last = languages::file_name(container.image);
    add_service_word(unavailable_, std::string(last.substr(0, last.find_first_of(":@"))));
    return;
  }
  const auto setting = [&](const std::string& names) {
    return setting_like(container.env, (kind == "postgres" ? "(POSTGRES_|POSTGRESQL_|PG)?("
                                        : kind == "mysql"  ? "(MYSQL_|MARIADB_)?("
                                                           : "(REDIS_|VALKEY_)?(") +
                                           names + ")");
  };
  Known* known = at_port(
      kind, container.ports.empty() ? setting("(HOST_)?PORT") : published_port(kind, container.ports));
  if (known == nullptr) return;
  orchestration::Service& service = known->service;
  if (kind == "postgres" && !locale_options_) locale_options_ = locale_options_of(container);
  for (const std::string& name : container.names) add_service_word(service.hosts, name);
  add_service_word(service.databases, setting("DB|DATABASE"));
  if (!service.user.empty() || !service.password.empty()) return;
  known->root_password = setting("ROOT_PASSWORD");
  const std::string user = setting("USER|USERNAME");
  std::string password = setting("PASSWORD");
  if (kind == "mysql" && (user.empty() || user == "root")) password = known->root_password;
  if (kind == "redis" &&
      !languages::has_match(container.image, "bitnami|action"))  // others ignore the variable
    password = languages::captured(container.command, R"(--requirepass\s+['"]?([^\s'"]+))");
  set_account(service, user, password);
  if (!container.first_sql.empty())
    service.setup = load_sql_command(service, join_texts(container.first_sql, " "));
}

void LearnedServers::read_administration(const std::string& command) {
  static const RE2 kClient(R"(\b(psql|createdb|createuser|mysql|mariadb)\s(.*))");
  static const RE2 kDatabase(R"((?i)create\s+database\s+(?:if not exists\s+)?[\\`'"]*([\w-]+))");
  std::string program, rest;
  if (!RE2::PartialMatch(command, kClient, &program, &rest)) return;
  Known* known = find(program.starts_with('m') ? "mysql" : "postgres");
  if (known == nullptr) return;
  std::vector<std::string> databases;
  re2::StringPiece text(command);
  for (std::string name; RE2::FindAndConsume(&text, kDatabase, &name);) databases.push_back(name);
  std::string user =
      languages::captured(command, R"((?i)create\s+(?:user|role)\s+(?:if not exists\s+)?[\\`'"]*([\w-]+))");
  std::string password = languages::captured(command, R"((?i)\b(?:password|by)\s+\\?'([^'\\]*))");
  if (program.starts_with("create")) {
    RE2::GlobalReplace(&rest, R"((^|\s)(-[hpUOET]\s+|--(host|port|username|owner)\s+|-)\S+)", "");
    (program == "createdb" ? databases.emplace_back() : user) = languages::captured(rest, R"(([\w-]+))");
  }
  for (const std::string& name : databases) add_service_word(known->service.databases, name);
  if (!user.empty()) {
    set_account(known->service, user, password);
  } else if (program.starts_with('m') && known->service.user.empty() && known->service.password.empty()) {
    password = languages::captured(command, R"(\s(?:-p|--password=)(\S+))");
    set_account(known->service, "", languages::without_quotes(password));
  }
}

void LearnedServers::add_client(const Client& client, Trust trust) {
  const bool is_named = !is_loopback_name(client.host);
  if (client.kind.empty() || (is_named && !is_alphanumeric_or(client.host, "_-"))) return;
  const std::uint16_t port = port_or_usual(client.kind, client.port);
  const auto same = std::ranges::find_if(all_, [&](const Known& one) { return one.service.port == port; });
  const bool is_free = same == all_.end();
  Known* known = !is_free && same->service.kind == client.kind ? &*same : find(client.kind);
  if (known == nullptr && trust == Trust::kSource) known = at_port(client.kind, client.port);
  if (known == nullptr) return;
  orchestration::Service& service = known->service;
  if (is_named) add_service_word(service.hosts, client.host);
  add_service_word(service.databases, client.database);
  if (known->has_client) return;
  const bool is_exact = trust != Trust::kHint;
  if (is_exact && is_free && (is_named || !client.port.empty())) service.port = port;
  if (client.user.empty() && client.password.empty()) return;
  const bool is_open = service.user.empty() && service.password.empty() && client.kind != "redis";
  const bool is_root = client.kind == "mysql" && client.user == "root";
  if (!is_exact && !is_open && !(is_root && client.password == known->root_password)) return;
  const std::string usual = is_root                       ? known->root_password
                            : client.user == service.user ? service.password
                                                          : "";
  if (client.user != "postgres" || service.user.empty())  // that one exists anyway
    set_account(service, client.user, client.password.empty() ? usual : client.password);
  known->has_client = true;
}

void LearnedServers::read_clients(const Value& variables, Trust trust) {
  static const RE2 kUrl(R"(^(?:jdbc:|r2dbc:)?([a-z0-9]+)(?:\+\w+)?://(?:([^:@/]*)(?::([^/]*))?@)?(\[::1\])"
                        R"(|[^:/?]*)(?::(\d+))?(?:/([\w.-]*))?)");
  for (const bool of_tests : {true, false}) {
    for (const auto& [name, value] : variables.as_map()) {
      Client url;
      if (languages::contains(name, "TEST") != of_tests ||
          !RE2::PartialMatch(languages::scalar_text(value), kUrl, &url.kind, &url.user, &url.password,
                             &url.host, &url.port, &url.database))
        continue;
      url.kind = url.kind == "ecto" ? "postgres" : server_kind_named(url.kind);
      url.password = without_percent_escapes(url.password);
      add_client(url, trust);
    }
  }
  const std::string driver = setting_like(
      variables, R"((\w+_)?(DB|DATABASE)(_(CONNECTION|ENGINE|TYPE|DRIVER|ADAPTER|CLIENT|DIALECT))?)");
  const bool names_driver = !server_kind_named(driver).empty() || languages::contains(driver, "sqlite");
  const std::string main =
      names_driver || database() == nullptr ? server_kind_named(driver) : database()->kind;
  const std::pair<std::string, std::string> groups[] = {{main, "DB_?|DATABASE_|DATASOURCE_"},
                                                        {"postgres", "PG_?|POSTGRES_|POSTGRESQL_"},
                                                        {"mysql", "MYSQL_|MARIADB_"},
                                                        {"redis", "REDIS_"},
                                                        {"mail", "SMTP_|E?MAIL_"}};
  for (const auto& group : groups) {
    const auto setting = [&](const std::string& names) {
      return setting_like(variables, R"((\w+_)?()" + group.second + ")(" + names + ")");
    };
    const Client client{group.first,
                        setting("USER|USERNAME"),
                        setting("PASSWORD|PASS|PWD"),
                        setting("HOST|HOSTNAME|SERVER"),
                        setting("PORT"),
                        setting("NAME|DB|DATABASE")};
    // Examples list a cache and a mail server whether or not they are used.
    const bool is_needed = !client.host.empty() && client.kind != "mail" && client.kind != "redis";
    add_client(client, trust == Trust::kSource && !is_needed ? Trust::kExact : trust);
  }
}

orchestration::Service* LearnedServers::database() {
  Known* known = find("postgres") != nullptr ? find("postgres") : find("mysql");
  return known == nullptr ? nullptr : &known->service;
}

std::vector<orchestration::Service> LearnedServers::services() const {
  std::vector<orchestration::Service> out;
  for (const Known& known : all_) {
    orchestration::Service& service = out.emplace_back(known.service);
    const orchestration::ServiceKind& kind = *orchestration::service_kind(service.kind);
    if (kind.administrator.empty()) service.databases.clear();
    if (kind.administrator.empty() || service.user == kind.administrator) service.user.clear();
    if (kind.name == "mail") service.password.clear();
    if (service.port == kind.port) service.port = 0;
    if (service.name == service.kind) service.kind.clear();
    service.is_optional = true;
  }
  return out;
}

}  // namespace ez::project
