// The addresses of --cluster and --blobs: scheme://[user[:password]@]host[,host…][/path][?name=value&…].
// Errors: INVALID_ARGUMENT, IO_FAILED; none repeats a password.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/credential.h"
#include "base/result.h"

namespace ez::cluster {

struct Address {
  std::string scheme, user;
  Credential password;             // also from the option password_file
  std::vector<std::string> hosts;  // with their ports
  std::string path;                // without slashes at its ends
  std::map<std::string, std::string> options;

  [[nodiscard]] static Result<Address> parse(std::string_view url);

  // Both remove the option.
  std::string take(const std::string& name, const std::string& fallback = "");
  [[nodiscard]] Result<std::int64_t> take_number(const std::string& name, std::int64_t fallback,
                                                 std::int64_t least, std::int64_t most);
  // Refuses an option that nobody took.
  [[nodiscard]] Status done() const;
  // Without user, password and options.
  [[nodiscard]] std::string shown() const;
};

// Not empty, at most 200 letters, digits and characters of `also`.
[[nodiscard]] bool is_plain_name(std::string_view text, std::string_view also);
// Without a byte order mark and blanks around it.
[[nodiscard]] Result<std::string> read_secret_file(const std::string& path);

}  // namespace ez::cluster
