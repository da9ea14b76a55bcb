// A run's review in the terminal: the findings first, each with its lines, then the files.
#pragma once

#include "cli/job_board.h"
#include "cli/review_content.h"

namespace ez::cli {

// On a terminal, a screen with keys, which carries out the person's decision. With --plain or without a
// terminal, bounded text. `arguments` name the server, which need not run. The exit status is that of the
// decision, and 0 without one, whatever the verdict is.
// `to_list`: the list of jobs, which carries out applies and undos itself, and wants a screen in any case.
[[nodiscard]] Result<int> show_review(Session& session, const Arguments& arguments, const std::string& run,
                                      const std::function<void(const JobWish&)>& to_list = {});

// `api` must outlive it.
[[nodiscard]] Result<ReviewContent> load_review(Api& api, const std::string& run);

}  // namespace ez::cli
