// How a joint repository names the mirrors whose objects it borrows: by a path relative to its own objects,
// so that the folder of mirrors works wherever it is mounted or copied.
//
// Threads: plain functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents {

// Whether the server would call a mirror or a joint repository so.
[[nodiscard]] bool is_mirror_name(std::string_view name);

// The line of objects/info/alternates for the objects at `store`. An absolute path to a mirror, wherever that
// lay, stands for the mirror of that name beside the joint repository.
[[nodiscard]] std::string borrowing_line(const std::string& store);
// The lines of the repository at `folder`, as they should be.
[[nodiscard]] std::vector<std::string> borrowing_lines(const std::string& folder);
// Where a line leads.
[[nodiscard]] std::string borrowed_store(const std::string& folder, const std::string& line);

// Replaces absolute paths to mirrors, as far as it can: in one repository, and in all below `root`.
void repair_borrowing(const std::string& folder);
void repair_all_borrowing(const std::string& root);

}  // namespace ez::agents
