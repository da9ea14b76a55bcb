// Where a Neo4j is, and who ez is there.
#pragma once

#include <memory>
#include <string>

#include "base/credential.h"
#include "http/url.h"

namespace ez::http {
class TlsContext;
}

namespace ez::knowledge::bolt {

struct Options {
  http::ServerAddress address;
  bool routes = false;  // the address is asked for the servers that read and write
  std::string database = "neo4j";
  std::string user = "neo4j";
  Credential password;  // empty: the server asks for none
  std::shared_ptr<const http::TlsContext> tls;
};

}  // namespace ez::knowledge::bolt
