// Whether the tests that a change adds have run. Pure.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "checks/compare/check_run.h"

namespace ez::agents::checks {

// False: the test with that title ("path::name") is in another file than the one that the runner names.
[[nodiscard]] bool may_share_file(std::string_view title, const TestResult& test);

// The titles among `added` for which `tip` has no result that `base` lacks; all, if only skipped tests are
// new. Runners compute some names, so a new result without a title may stand for a test of its file.
[[nodiscard]] std::vector<std::string> tests_without_result(std::vector<std::string> added,
                                                            const CheckRun& base, const TestList& tip);

using FilesByName = std::map<std::string, std::set<std::string>, std::less<>>;
// The files of the base that have these words.
using SearchBase = std::function<Result<FilesByName>(const std::set<std::string>& names)>;
// Whether each title has a result in `tip` that cannot be that of an earlier test. Otherwise only a run of
// the base can tell.
[[nodiscard]] bool all_have_own_results(const std::vector<std::string>& added, const TestList& tip,
                                        const SearchBase& search);

}  // namespace ez::agents::checks
