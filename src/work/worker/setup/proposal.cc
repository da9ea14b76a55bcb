#include "worker/setup/proposal.h"

#include <algorithm>

#include "base/ascii.h"
#include "config/network_list.h"

namespace ez::agents {
namespace {

bool folders_overlap(const std::string& one, const std::string& other) {
  return one.empty() || other.empty() || (one + "/").starts_with(other + "/") || other.starts_with(one + "/");
}

template <typename Test>
bool has_step_near(const orchestration::Environment& description, const std::string& folder,
                   const Test& test) {
  return std::ranges::any_of(described_parts(description), [&](const orchestration::ProjectPart& part) {
    return folders_overlap(part.folder, folder) && std::ranges::any_of(part.steps, test);
  });
}

bool accounts_for(const orchestration::Environment& description, const std::string& folder,
                  const std::string& command) {
  const auto is_same = [&](const auto& step) { return strip(step.command) == strip(command); };
  return has_step_near(description, folder, is_same) || std::ranges::any_of(description.not_run, is_same);
}

// The only new command near `folder` that passes `test`; empty: there is none, or several.
template <typename Test>
std::string only_new_command(const orchestration::Environment& before,
                             const orchestration::Environment& proposed, const std::string& folder,
                             const Test& test) {
  std::vector<std::string> found;
  for (const orchestration::ProjectPart& part : described_parts(proposed)) {
    for (const orchestration::PartStep& step : part.steps) {
      if (folders_overlap(part.folder, folder) && test(step) &&
          !accounts_for(before, part.folder, step.command))
        found.push_back(step.command);
    }
  }
  return found.size() == 1 ? found.front() : "";
}

}  // namespace

const std::vector<orchestration::ProjectPart>& described_parts(
    const orchestration::Environment& description) {
  static const std::vector<orchestration::ProjectPart> kNoParts;
  return description.parts ? *description.parts : kNoParts;
}

std::string gain_of_proposal(const orchestration::Environment& before,
                             const orchestration::Environment& proposed,
                             const std::vector<std::string>& hosts) {
  for (const std::string& entry : proposed.network) {
    if (std::ranges::count(config::ecosystems(), std::string_view(entry), &config::Ecosystem::name) == 0 &&
        std::ranges::count(before.network, entry) == 0 && std::ranges::count(hosts, entry) == 0)
      return "network: only the person can allow " + entry + ", with `ez env setup --network`";
  }
  if (!proposed.image.empty() && proposed.image != before.image) return "image: only the person can name one";
  if (!proposed.devcontainer.empty() &&
      (proposed.devcontainer != before.devcontainer || proposed.image != before.image))
    return "devcontainer: only the person can name one";
  return proposed.setup_as_root && !before.setup_as_root ? "setup_as: only the person can allow root" : "";
}

DroppedChecks dropped_checks(const orchestration::Environment& before,
                             const orchestration::Environment& proposed) {
  DroppedChecks dropped;
  for (const orchestration::ProjectPart& part : described_parts(before)) {
    for (const orchestration::PartStep& step : part.steps) {
      if (accounts_for(proposed, part.folder, step.command)) continue;
      const auto is_of_kind = [&](const orchestration::PartStep& other) { return other.kind == step.kind; };
      if (std::string next = only_new_command(before, proposed, part.folder, is_of_kind); !next.empty()) {
        dropped.replaced.emplace_back(step.command, std::move(next));
        continue;
      }
      (has_step_near(proposed, part.folder, is_of_kind) ? dropped.unmatched : dropped.lost)
          .push_back(step.command);
    }
  }
  for (const orchestration::SkippedStep& step : before.not_run) {
    if (!accounts_for(proposed, "", step.command)) dropped.unmatched.push_back(step.command);
  }
  return dropped;
}

}  // namespace ez::agents
