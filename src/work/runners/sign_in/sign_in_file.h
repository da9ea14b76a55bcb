// The file in which an agent's program keeps a person's sign-in, and what ez knows of each vendor's.
// ez only reads it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "personal/setup.h"

namespace ez::agents {

inline constexpr std::size_t kMaxSignInFile = 1024 * 1024;

struct SignInState {
  std::string for_tasks;  // the file as a task gets it
  std::string access_token;
  std::int64_t expires_ms = 0;  // 0: not known
};

struct SignInVendor {
  std::string_view entry;  // in `cli.sign_in`
  personal::Program program;
  std::string_view login;             // the command that signs in
  std::string_view token_variable{};  // which the program prefers to the file
  std::string_view new_token{};       // the command that makes its value
  std::string_view member;            // holds the sign-in; empty: the whole file does
  SignInState (*read)(const Value& sign_in);
  // Arguments for one short model call without tools, hooks or a saved session, for which the program renews
  // its sign-in. Empty: its refresh token can be used again, so each task renews its own copy.
  std::vector<std::string> renewal;
  std::vector<std::pair<std::string, std::string>> task_variables;
  std::vector<std::string_view> refusals;  // in the program's error when its token was refused
  std::string_view idle_option;            // has no effect, whatever digits follow
};

// nullptr: the format of that file is not known.
[[nodiscard]] const SignInVendor* sign_in_vendor(std::string_view entry);

// The secret values in a file's text. `vendor` may be null.
[[nodiscard]] std::vector<std::string> sign_in_tokens(const SignInVendor* vendor, std::string_view text);

struct SignInFile {
  std::string entry;  // below a task's home
  std::string path;   // on this machine
  const SignInVendor* vendor = nullptr;

  // Where the program would look, with the variables of this process.
  [[nodiscard]] static SignInFile at(const std::string& entry, const std::string& home);
  [[nodiscard]] std::string folder() const { return path.substr(0, path.rfind('/')); }
  // SIGN_IN_MISSING: it is absent, damaged or holds no sign-in.
  [[nodiscard]] Result<SignInState> read() const;
  // SIGN_IN_MISSING with the command that fixes it. Only with a vendor.
  [[nodiscard]] Error unusable(const std::string& why) const;
};

}  // namespace ez::agents
