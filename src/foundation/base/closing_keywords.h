// Forges close the issue that follows a word such as "fixes" in a commit message or a pull request, GitLab
// even inside of code. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez {

// "Fixes #12" becomes "Fixes ref. #12", which closes nothing.
[[nodiscard]] std::string without_closing_keywords(std::string_view text);

}  // namespace ez
