// The first thing that went wrong in a setup, and the one command that cures it.
//
// Threads: any.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "workplace/environment/environment_plan.h"

namespace ez::agents {

class SetupTrouble {
 public:
  // A line of environments::Egress::Report.
  void note_network(const std::string& line);
  void note_output(std::string_view bytes);

  // One line; empty: nothing went wrong. `failure`: of the setup; empty: it has ended well.
  [[nodiscard]] std::string text(const EnvironmentPlan& plan, const std::string& failure) const;

  // An error carries it as its last line, also to those who waited for the setup.
  [[nodiscard]] static Error added_to(const Error& error, const std::string& text);
  [[nodiscard]] static std::string of_error(const Error& error);
  // Its message for the agent of `ez env setup`, without a last line that recommends that command.
  [[nodiscard]] static std::string for_setup_agent(const Error& error);

 private:
  struct Host {
    std::string name, port, why;
    bool is_refused = false;
  };
  [[nodiscard]] std::string cause(const EnvironmentPlan& plan, const std::string& failure) const;

  mutable std::mutex mutex_;
  std::vector<Host> hosts_;
  std::string output_;  // its end
  std::string passed_over_;
};

}  // namespace ez::agents
