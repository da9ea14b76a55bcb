// `services` of an environment, as they are written (docs/agents/environments.md). Pure.
#pragma once

#include "orchestration/file/environment.h"

namespace ez::orchestration {

inline constexpr std::size_t kMaxServiceNames = 16;       // of its databases, and of its hosts
inline constexpr std::uint16_t kFirstServicePort = 1024;  // a sandbox cannot listen below it

// A server that ez starts without a `run`.
struct ServiceKind {
  std::string_view name;
  std::uint16_t port;
  std::string_view administrator;  // the user that always exists; empty: it has no users or databases
  std::string_view variables;  // a pattern of the names of variables that configure its clients; for grep too
};

// Null: there is no such kind, or the service has a `run` of its own.
[[nodiscard]] const ServiceKind* service_kind(std::string_view name);
[[nodiscard]] const ServiceKind* kind_of_service(const Service& service);
// 0: it has a `run` of its own.
[[nodiscard]] std::uint16_t port_of_service(const Service& service);
// Whether a user, a database or a host can have this name.
[[nodiscard]] bool is_service_word(std::string_view name);

// Of the map `services`. REQUEST_INVALID, naming the member.
[[nodiscard]] Result<std::vector<Service>> parse_services(const Value& map);
// The reverse, without defaults.
[[nodiscard]] Value services_value(const std::vector<Service>& services);

}  // namespace ez::orchestration
