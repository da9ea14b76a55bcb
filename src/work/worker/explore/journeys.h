// An explorer's scripts, run without a model on a fresh product at the goal's commit. They share its network,
// and see none of its files. Threads: any.
#pragma once

#include "workplace/job/job.h"

namespace ez::agents {

struct Journey {
  std::string name;
  std::string helpers;  // code that comes before the script
  std::string script;
  std::string result = "";  // "holds", "looked", "fails" or "broken"; empty: it has not run
  std::string why = "";
  std::string place = "";  // equal for two failures of the same assertion
  std::string shown = "";
  std::size_t pictures = 0;  // how many it took
};

struct JourneyRun {
  bool has_product = false;
  std::vector<Journey> journeys;  // all that were asked for
  std::vector<std::string> pictures;
  std::string services;    // how to use the mail catcher and the payment fake
  std::string no_browser;  // why there is none
};

// A failure counts only after the full wait for a page.
enum class Patience { kTrial, kVerdict };

// Errors: PRODUCT_FAILED, those of the place, the attempt's time and its cancellation.
[[nodiscard]] Result<JourneyRun> run_journeys(const Job& job, std::vector<Journey> journeys,
                                              Patience patience);
// With a product of its own.
[[nodiscard]] Result<Journey> replay_journey(const Job& job, const Journey& journey);
// Stores them as the artifacts that a goal's ending shows, with the journeys that took them.
void store_page_pictures(const Job& job, const std::vector<std::string>& pictures,
                         const std::vector<Journey>& journeys, std::vector<protocol::ArtifactRef>& artifacts);
// Runs the journeys that were stored under this hash, and stores their new pictures.
[[nodiscard]] Status retake_page_pictures(const Job& job, const std::string& sha256,
                                          std::vector<protocol::ArtifactRef>& artifacts);

}  // namespace ez::agents
