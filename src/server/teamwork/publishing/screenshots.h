// The scenarios of a pull request with their screenshots, which are stored at the forge: its viewers may have
// no way to this server.
//
// The description is the only record of what was stored: each image there names its hash.
#pragma once

#include <map>

#include "core/acceptance_view.h"
#include "teamwork/publishing/description.h"

namespace ez::teamwork {

class Screenshots {
 public:
  // The ports and the run outlive it. `rules`: as Workflow::publish.
  Screenshots(const Ports& ports, const core::Run& run, const Value& rules, const Layer& layer);

  // Stores those that the request's description does not show yet. A refusal is named in section(); errors
  // are those that pass.
  [[nodiscard]] Status store(forge::Project& project, const forge::PullRequest& request);
  // Markdown; empty without scenarios. It shows the images once they are stored.
  [[nodiscard]] std::string section() const;

 private:
  [[nodiscard]] std::string scenario_text(const core::ScenarioResult& result) const;

  const Ports& ports_;
  const core::Run& run_;
  const bool wanted_;
  const std::vector<core::ScenarioResult> results_;
  std::map<std::string, std::string> addresses_;  // by SHA-256
  std::string refusal_;
};

}  // namespace ez::teamwork
