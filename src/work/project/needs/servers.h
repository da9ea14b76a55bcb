// Collects what a repository says about its servers, from containers and from the settings of clients. Pure.
#pragma once

#include "orchestration/file/environment.h"

namespace ez::project {

struct ServerContainer {
  std::vector<std::string> names;  // under which others reach it
  std::string image;
  Value env = Value::Map();
  std::vector<std::string> ports = {};
  std::string command = "";
  std::vector<std::string> first_sql = {};  // files of the repository that fill a new database
};

// The kind of service that an image, a program or a driver of this name stands for; empty: none.
[[nodiscard]] std::string server_kind_named(std::string_view name);

class LearnedServers {
 public:
  void add_container(const ServerContainer& container);
  // A server of the machine, unless there is one of that kind.
  void add_kind(const std::string& kind);
  // Accounts and databases that a shell command creates.
  void read_administration(const std::string& command);

  enum class Trust {
    kHint,    // fills in what is not known yet
    kExact,   // the tests connect with these
    kSource,  // likewise, and a server that they name is added
  };
  // URLs, and groups such as DB_HOST and DB_USER. Addresses of other machines are passed over.
  void read_clients(const Value& variables, Trust trust);

  // The one that migrations belong to; null: there is none.
  [[nodiscard]] orchestration::Service* database();
  [[nodiscard]] std::vector<orchestration::Service> services() const;
  // Images that ez has no server for.
  [[nodiscard]] const std::vector<std::string>& unavailable() const { return unavailable_; }
  // The options of initdb that decide how PostgreSQL sorts; empty: as in the official image.
  [[nodiscard]] std::string locale_options() const { return locale_options_.value_or(""); }

 private:
  struct Known {
    orchestration::Service service;
    std::string root_password = "";
    bool has_client = false;  // the first one decides the account and the port
  };
  struct Client {
    std::string kind, user, password, host, port, database;
  };
  Known* find(const std::string& kind);
  Known* at_port(const std::string& kind, std::string_view port);
  void add_client(const Client& client, Trust trust);

  std::vector<Known> all_;
  std::vector<std::string> unavailable_;
  std::optional<std::string> locale_options_;  // of the first container
};

// A command that runs these files, which are shell words, in the service's first database.
[[nodiscard]] std::string load_sql_command(const orchestration::Service& service, const std::string& files);

}  // namespace ez::project
