#include "orchestration/file/services.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/fields.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxServiceWordBytes = 63;
constexpr std::size_t kMaxServicePasswordBytes = 256;
constexpr ServiceKind kServiceKinds[] = {
    {"postgres", 5432, "postgres", "PG[A-Z]*|POSTGRES[A-Z]*|DB|DATABASES?|DATASOURCE|SQL"},
    {"mysql", 3306, "root", "MYSQL|MARIADB|DB|DATABASES?|DATASOURCE|SQL"},
    {"redis", 6379, "", "REDIS|VALKEY"},
    {"mail", 1025, "", "(SMTP|E?MAIL|MAILER)_(HOST|SERVER|URL|DSN)"},
    {"stripe", 8420, "", "STRIPE"}};

void check_service_fields(const Service& service, ez::Fields& fields) {
  constexpr std::string_view kWord = "can have only letters, digits, `_`, `-` and `.`";
  if (!service.user.empty() && !is_service_word(service.user)) fields.fail("user", kWord);
  if (!std::ranges::all_of(service.databases, is_service_word)) fields.fail("databases", kWord);
  if (!std::ranges::all_of(service.hosts, is_service_word)) fields.fail("hosts", kWord);
  if (!service.kind.empty() && service_kind(service.kind) == nullptr)
    fields.fail("kind", "must be postgres, mysql, redis, mail or stripe");
  const ServiceKind* kind = kind_of_service(service);
  if (kind != nullptr && kind->administrator.empty() && !service.databases.empty())
    fields.fail("databases", "is only for postgres and mysql");
  if (!service.run.empty() && (!service.kind.empty() || service.port != 0 || !service.user.empty() ||
                               !service.password.empty() || !service.databases.empty()))
    fields.fail("run", "cannot be used with `kind`, `port`, `user`, `password` or `databases`");
}

Result<Service> parse_one_service(const std::string& name, const Value& value) {
  if (name.empty() || !is_alphanumeric_or(name, "_-"))
    return Error(Code::RequestInvalid, "environment.services: " + name + " is no name");
  const std::string where = "environment.services." + name;
  if (!value.is_null() && !value.is_map()) return Error(Code::RequestInvalid, where + " has to be a map");
  const Value map = value.is_null() ? Value(Value::Map{}) : value;
  ez::Fields fields(map, where);
  Service out{name, fields.text("run", kMaxSetupBytes), fields.text("ready", kMaxSetupBytes),
              fields.text("setup", kMaxSetupBytes)};
  out.migrate = fields.text("migrate", kMaxSetupBytes);
  out.kind = fields.line("kind", kMaxServiceWordBytes);
  out.port = static_cast<std::uint16_t>(fields.number("port", 0, kFirstServicePort, 65'535));
  out.user = fields.line("user", kMaxServiceWordBytes);
  out.password = fields.line("password", kMaxServicePasswordBytes);
  out.databases = fields.lines("databases", kMaxServiceNames, kMaxServiceWordBytes);
  out.hosts = fields.lines("hosts", kMaxServiceNames, kMaxServiceWordBytes);
  out.is_optional = fields.flag("optional", false);
  check_service_fields(out, fields);
  EZ_TRY(fields.done());
  if (out.run.empty() && kind_of_service(out) == nullptr) {
    return Error(
        Code::RequestInvalid,
        where + " needs a `run` or a `kind`: only postgres, mysql, redis, mail and stripe are known by name",
        "Write `kind: postgres`, or `run: ./server --port 9200` and `ready: curl -f localhost:9200`.");
  }
  return out;
}

}  // namespace

const ServiceKind* service_kind(std::string_view name) {
  const auto* found =
      std::ranges::find(kServiceKinds, name == "mariadb" ? "mysql" : name, &ServiceKind::name);
  return found == std::end(kServiceKinds) ? nullptr : found;
}

const ServiceKind* kind_of_service(const Service& service) {
  return service.run.empty() ? service_kind(service.kind.empty() ? service.name : service.kind) : nullptr;
}

std::uint16_t port_of_service(const Service& service) {
  const ServiceKind* kind = kind_of_service(service);
  return service.port == 0 && kind != nullptr ? kind->port : service.port;
}

bool is_service_word(std::string_view name) {
  return !name.empty() && name.size() <= kMaxServiceWordBytes && is_alphanumeric_or(name, "_-.");
}

Result<std::vector<Service>> parse_services(const Value& map) {
  if (map.as_map().size() > kMaxServices)
    return Error(Code::RequestInvalid, "environment.services has more than " + std::to_string(kMaxServices));
  std::vector<Service> all;
  for (const auto& [name, given] : map.as_map()) {
    EZ_ASSIGN(Service service, parse_one_service(name, given));
    const std::uint16_t port = port_of_service(service);
    if (const auto other = std::ranges::find(all, port, port_of_service); port != 0 && other != all.end()) {
      return Error(Code::RequestInvalid, "environment.services." + name + " has the port of " + other->name,
                   "Give it another `port`, or list both under `hosts` and `databases` of one service.");
    }
    all.push_back(std::move(service));
  }
  return all;
}

Value services_value(const std::vector<Service>& services) {
  Value::Map all;
  for (const Service& service : services) {
    Value::Map one;
    const auto text = [&one](const char* key, const std::string& value) {
      if (!value.empty()) one.emplace_back(key, value);
    };
    const auto list = [&one](const char* key, const std::vector<std::string>& values) {
      if (!values.empty()) one.emplace_back(key, Value::List(values.begin(), values.end()));
    };
    text("kind", service.kind);
    text("run", service.run);
    text("ready", service.ready);
    list("hosts", service.hosts);
    if (service.port != 0) one.emplace_back("port", std::int64_t{service.port});
    text("user", service.user);
    text("password", service.password);
    list("databases", service.databases);
    text("setup", service.setup);
    text("migrate", service.migrate);
    if (service.is_optional) one.emplace_back("optional", true);
    all.emplace_back(service.name, std::move(one));
  }
  return all;
}

}  // namespace ez::orchestration
