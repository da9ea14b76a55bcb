// The runs that a person has discarded, as their clone remembers them (docs/formats/results.md). A run
// without a branch has nothing else to show that by.
//
// Threads: any.
#pragma once

#include <set>

#include "git/workspace/git.h"

namespace ez::jobs {

// Data directories number their runs alike, so the time is a part of it.
[[nodiscard]] std::string discard_mark(const std::string& run, std::int64_t created_ms);

// What cannot be read counts as absent.
[[nodiscard]] std::set<std::string> read_discards(const agents::Git& git);
// IO_FAILED, DISK_FULL.
[[nodiscard]] Status set_discarded(const agents::Git& git, const std::string& mark, bool is_discarded);

}  // namespace ez::jobs
