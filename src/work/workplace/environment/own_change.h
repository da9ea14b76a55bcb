// What only the checks of a person's own change get: all programs on PATH, and with consent the ignored files
// and variables that failing tests may lack (ADR 315).
//
// Threads: any.
#pragma once

#include "sandbox/tool_chains.h"
#include "workplace/checkout/own_checkout.h"
#include "workplace/job/job.h"

namespace ez::agents {

inline constexpr std::string_view kOtherPrograms = "/ez/programs";  // in a sandbox

// A review of commits that come neither from a fork's pull request nor from an agent of ez.
[[nodiscard]] bool reviews_human_work(const protocol::WorkItem& item, const Git& git, const std::string& base,
                                      const std::string& commit);
// Such a review of the working tree or of commits of HEAD.
[[nodiscard]] bool is_written_by_person(const protocol::WorkItem& item, const Git& git,
                                        const std::string& base);

// `view`, with links in kOtherPrograms to the programs of PATH that it lacks. Null: there are none.
[[nodiscard]] std::shared_ptr<const ToolView> with_other_programs(const ToolChains& tools,
                                                                  const ToolView& view,
                                                                  const std::string& top);

struct LentExtras {
  struct File {
    std::string path, bytes;
    bool is_program = false;
  };
  std::vector<File> files;
  languages::NamedTexts variables;
  std::vector<std::string> secrets;  // to be masked
  std::vector<std::string> names;    // for people
  std::string stamp;

  // Replaces no file. IO_FAILED, DISK_FULL.
  [[nodiscard]] Status write_into(const std::string& tree) const;
};

// For a job whose tests fail on both trees with that output. Null: there is nothing to lend, or no consent,
// or the change has another author. If the person has not been asked, the job's report offers it.
[[nodiscard]] std::shared_ptr<const LentExtras> find_extras(const Job& job, const Git& git,
                                                            const std::string& base, std::string_view output);

}  // namespace ez::agents
