// What `repository` of a run names: a path, an address with what is taken from it, or several of these.
//
//   /srv/app    https://host/org/app#v2:services/api    git@host:org/app.git    app=/srv/app, api=https://…
//
// Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::config {

inline constexpr std::size_t kMaxRepositories = 16;  // of one run
inline constexpr std::string_view kRepositorySeparator = ", ";

struct RepositorySource {
  std::string name;      // among several; otherwise empty
  std::string location;  // what git is given: the path, or the address without "#…"
  std::string scheme;    // https, http, ssh or file; empty: a path
  std::string host;      // in small letters, without brackets
  std::uint16_t port = 0;
  std::string path;    // at a host "org/app", without ".git"; otherwise absolute
  std::string ref;     // a branch, tag or commit; empty: the default branch
  std::string folder;  // empty: all of it

  [[nodiscard]] bool is_address() const { return !scheme.empty(); }
  // "https://host:443", and with the path behind it: the same for all spellings.
  [[nodiscard]] std::string origin() const;
  [[nodiscard]] std::string identity() const;
  // Whether it is `other`, or lies below it.
  [[nodiscard]] bool is_within(const RepositorySource& other) const;
};

// Whether a text is meant as an address; it may still be a wrong one.
[[nodiscard]] bool is_repository_address(std::string_view text);
[[nodiscard]] bool is_repository_name(std::string_view text);
// Whether the work of a run on it lies in a repository of the server's own: all but a single path.
[[nodiscard]] bool is_mirrored(std::string_view repository);

// One path or address. REPOSITORY_INVALID, whose message never repeats a password.
[[nodiscard]] Result<RepositorySource> parse_repository_source(std::string_view text);
// One or several.
[[nodiscard]] Result<std::vector<RepositorySource>> parse_repository_sources(std::string_view text);

// Whether tasks work on a tree that is put together: of several repositories, or a folder of one.
[[nodiscard]] bool is_joint(const std::vector<RepositorySource>& sources);
// The repository in which the branches of runs on these sources lie. `data`: the server's directory.
[[nodiscard]] std::string repository_folder(const std::string& data, std::string_view name_space,
                                            const std::vector<RepositorySource>& sources);
[[nodiscard]] Result<std::string> repository_folder(const std::string& data, std::string_view name_space,
                                                    std::string_view repository);

}  // namespace ez::config
