// What a reviewer with probes is told. Its instructions come first and are always the same, so that providers
// cache them.
#pragma once

#include "checks/probes/probe_trials.h"
#include "checks/probes/review_parts.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

struct SearchBrief {
  const ReviewParts& all;
  const ReviewPart& part;
  const std::vector<std::string>& focus;
  std::chrono::milliseconds probe_limit;
  bool is_sample = false;
  bool is_news = false;  // the parts are what has changed since the last review
  std::string known{};   // claims that need not be made again, a line each
};

[[nodiscard]] std::string search_prompt(const Workplace& place, const SearchBrief& brief);
[[nodiscard]] std::string request_section(const Workplace& place);
// What /ez/probe prints.
[[nodiscard]] std::string probe_report(const ProbeTrial& trial);
[[nodiscard]] std::string examples_report(const std::vector<ProbeTrial>& examples,
                                          const std::vector<ProbeTrial>& all_tried);

}  // namespace ez::agents::checks
