// The state of a mirror apart from its git objects, as named texts (docs/formats/cluster.md).
//
// Threads: plain functions. Errors: those of bare.h.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "git/workspace/git.h"

namespace ez::agents {

// In a set of changes, an empty text removes the entry.
using MirrorEntries = std::map<std::string, std::string>;

inline constexpr std::string_view kRefEntries = "refs/";
inline constexpr std::string_view kLargeEntries = "large/";  // + SHA-256
inline constexpr std::string_view kPinEntries = "pins/";     // + commit; they exist only in the store
inline constexpr char kPinOfAll[] = "pins/all";

enum class MirrorScope : std::uint8_t {
  kRefs,  // and the few files that say how to read commits
  kAll,   // also notes and large files, of which there may be many
};

[[nodiscard]] std::string encode_entries(const MirrorEntries& entries);
[[nodiscard]] std::optional<MirrorEntries> decode_entries(std::string_view bytes);
void apply_entries(MirrorEntries& entries, const MirrorEntries& changes);
// The objects that refs and pins name.
[[nodiscard]] std::set<std::string> tips_of_entries(const MirrorEntries& entries);

// What differs in the repository. A large file that is new has its path as the text.
[[nodiscard]] Result<MirrorEntries> changed_entries(const Git& git, const MirrorEntries& stored,
                                                    MirrorScope scope);
// Writes changes of refs and small files. The repository has the objects.
[[nodiscard]] Status write_entries(const Git& git, const MirrorEntries& changes);

}  // namespace ez::agents
