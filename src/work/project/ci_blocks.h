// One `run:` block of a CI: what it does, and which of its commands are left out. Runs nothing.
#pragma once

#include "project/ci/jobs.h"
#include "project/ci/trace.h"

namespace ez::project {

struct CiBlock {
  enum class Use {
    kNothing,   // it only installs, publishes or prints
    kPrepares,  // it writes files or variables, or starts a server
    kBuilds,
    kUnknown,
    kInspects,  // a formatter, a linter or a type check
    kTests,
  };
  struct Omission {
    std::string command;
    std::string reason;
    bool tests = false;
    bool decides = true;
  };

  const CiCommand* source;
  std::string folder;  // empty, or with a slash at its end
  std::string text{};  // as written, without what is left out
  Use use = Use::kNothing;
  TracedCalls calls{};                // of `text`
  TracedCalls guesses{};              // the checks inside commands that cannot run as they are
  std::vector<Omission> omissions{};  // without what installs, publishes or reports
  std::string tox_environments{};     // for a tox that names none
  bool publishes = false;
  bool serves = false;       // it leaves a process in the background
  bool passes_on = false;    // it writes variables for later blocks
  bool only_writes = false;  // it needs nothing but the shell's usual programs
};

// `job` outlives the result.
[[nodiscard]] std::vector<CiBlock> blocks_of(const languages::FileTree& tree, CommandTracer& tracer,
                                             const CiJob& job);

}  // namespace ez::project
