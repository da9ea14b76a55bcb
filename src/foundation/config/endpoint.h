// A server as its clients name it.
#pragma once

#include <string>

namespace ez::config {

// Where a server is and what it takes to be let in. One of token and token_file is set, or none.
struct Endpoint {
  std::string url;
  std::string token;
  std::string token_file;
  std::string name_space;  // of the requests; empty: default
  std::string ca_file{};  // the only authorities that https:// trusts; empty: the system's and that of `data`
  std::string data{};     // the data directory of the call
};

}  // namespace ez::config
