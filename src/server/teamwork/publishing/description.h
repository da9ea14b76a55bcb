// What a pull request says of its run: the tasks, and where each check last ran.
#pragma once

#include "teamwork/ports.h"
#include "teamwork/verdict_text.h"

namespace ez::teamwork {

// The work that one request proposes: all of the run's, or that of one task in a stack.
struct Layer {
  std::string name;    // of that task; empty: all
  std::string commit;  // of the run's branch
  std::vector<std::uint32_t> tasks;
};
// Lowest first; none when the run has merged nothing.
[[nodiscard]] std::vector<Layer> layers_of(const core::Run& run, bool stacked);
// The tasks that moved the run's branch, in that order.
[[nodiscard]] std::vector<std::uint32_t> merges_of(const core::Run& run);

// The layer has the final tree of a goal. It shows the goal's requirements, and no checks of tasks.
[[nodiscard]] bool shows_requirements(const core::Run& run, const Layer& layer);

// Its `verify` cannot fail and there is no gate, so it gets no commit status.
[[nodiscard]] bool checks_nothing(const core::Run& run, const core::Task& task);

struct CheckResult {
  std::uint32_t task = 0;    // whose `verify` it is
  std::uint32_t ran_in = 0;  // the task that ran it last
  std::string commit;        // on which
  bool passed = false;
  bool is_later = false;  // that commit is above the layer: the last of a batch
};
[[nodiscard]] std::vector<CheckResult> check_results(const core::Run& run, const Layer& layer);
[[nodiscard]] std::string check_output(const Ports& ports, const core::Run& run, const CheckResult& check);
[[nodiscard]] std::string status_name(const core::Run& run, const CheckResult& check);

// `rules`: Workflow::publish. `is_public`: anybody can read it, so it shows no prompt and no ticket's title.
// Errors: those of expressions.
[[nodiscard]] Result<std::string> request_title(const core::Run& run, const Value& rules, const Layer& layer,
                                                bool is_public);
// Within what all forges take.
[[nodiscard]] Result<std::string> request_text(const Ports& ports, const core::Run& run, const Value& rules,
                                               const Layer& layer, const LineLinks& links, bool is_public);

// ez's part of a description stands between two marks; what people write around it stays.
[[nodiscard]] std::string framed_text(const std::string& text, const std::string& run_mark);
[[nodiscard]] bool has_frame(const std::string& body, const std::string& run_mark = "");
[[nodiscard]] std::string replace_frame(std::string body, const std::string& framed);

}  // namespace ez::teamwork
