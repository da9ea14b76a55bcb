// What the text of a requirement's check tells about it. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents {

// Without a byte order mark, the CR of line ends, and a Markdown fence around the whole.
[[nodiscard]] std::string plain_script(std::string script);
// The first line, if it names another interpreter than a shell; otherwise empty.
[[nodiscard]] std::string foreign_interpreter(const std::string& script);
// It only prints and exits, so no work can change its result.
[[nodiscard]] bool looks_at_nothing(const std::string& script);

// `files`: the paths of the commit on which the check has failed.
// The tests that it runs and that neither the commit nor the script has, in words; empty: none.
[[nodiscard]] std::string missing_tests(const std::string& script, const std::string& printed,
                                        const std::vector<std::string>& files);
// The programs that it names by a relative path and that the commit lacks.
[[nodiscard]] std::vector<std::string> missing_programs(const std::string& script,
                                                        const std::vector<std::string>& files);

}  // namespace ez::agents
