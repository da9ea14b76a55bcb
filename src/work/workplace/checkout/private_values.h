// Which values of a person's .env are private, and the forms in which a check could print them.
//
// Threads: any.
#pragma once

#include "git/workspace/git.h"
#include "project/needs/dotenv.h"

namespace ez::agents {

struct ClassifiedSetting {
  project::DotenvEntry entry;
  std::vector<std::string> masked;
  bool is_private = false;  // also where it is too short or too common to be masked
};

// Of a small text file in any format: private keys, logins in addresses, and values that are named like
// passwords. Of a NAME.env, all values.
[[nodiscard]] std::vector<project::DotenvEntry> possible_secrets_in(std::string_view path,
                                                                    std::string_view text);

// A value that `commit` contains is not masked.
[[nodiscard]] std::vector<ClassifiedSetting> classify_settings(
    const std::vector<project::DotenvEntry>& entries, const Git& git, const std::string& commit);

}  // namespace ez::agents
