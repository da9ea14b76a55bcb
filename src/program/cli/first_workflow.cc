#include "cli/first_workflow.h"
#include "languages/ecosystem.h"

namespace ez::cli {
namespace {

constexpr std::string_view kHead = R"(# What `ez` does in this repository. Run it:
#
#   ez run FILE --follow
#
# Your branches and files stay as they are: tasks work on private copies of the last commit, and what they
# make is merged into a branch of the run, ez/r1 for the first one. `git diff HEAD...ez/r1` shows it, and
# `git merge ez/r1` takes it over.

name: first-steps                     # what `ez ps` calls it

inputs:
  repo: {type: git}                   # which repository: the one you stand in, or --input repo=PATH

repository: ${{ inputs.repo }}        # the one that its tasks work on

)";

constexpr std::string_view kGate =
    R"(# With a gate, work is merged only when all tests pass with it. Turn it on once they pass.
# gate: |
#   )";

constexpr std::string_view kGuide = R"(
  - id: guide                         # a task has a name of its own
    workspace: write                  # what it leaves in its copy is committed and merged
    run: |                            # a shell script, in a sandbox
      # GUIDE is for who works here, and what coding agents read first. Once it is there, it is yours.
      test ! -e GUIDE || exit 0
      {
        echo "# For who works on this repository"
        echo
TESTED        echo "| folder | files |"
        echo "| --- | --- |"
        git -c core.quotePath=false ls-files |
          awk -F/ '!/^"/ { n[NF > 1 ? $1 : "."]++ } END { for (i in n) print "| " i " | " n[i] " |" }' | sort
      } > GUIDE
    verify: test -s GUIDE         # `ez` checks it, here and once more when it is merged
)";

constexpr std::string_view kTest = R"(
  - id: test
    dependencies: [guide]             # begins when `guide` has succeeded
    workspace: read                   # it gets a copy of the repository; what it changes there is dropped
    on_failure: fail                  # tests that are red or cannot start fail the run; its branch stays
    retry: {max_attempts: 1}          # they are not run again
)";

constexpr std::string_view kNetwork =
    "    sandbox: {network: true}          # it installs packages; without this line a task has no network\n";

// Follows a command, and fails if its summary counts no test.
std::string fail_without_tests() {
  const std::string summaries = languages::pattern_of_all(&languages::Ecosystem::found_no_tests);
  return R"( 2>&1 | tee "$HOME/tests.log"
      # This command also passes when it finds no test.
      none=')" +
         summaries + R"('
      if grep -Eq "$none" < <(tail -n 10 "$HOME/tests.log"); then echo 'No test was found.'; exit 1; fi
)";
}

constexpr std::string_view kImprove = R"(
  # An agent does what you describe. It needs a key (ANTHROPIC_API_KEY and others) where `ez up` runs, or a
  # program such as claude or codex; `ez agent --list-types` shows all.
  #
  # - id: improve
  #   dependencies: [BEFORE]
  #   agent: {type: claude}
  #   workspace: write
  #   prompt: Find the function that lacks a test most, and write one.
)";

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

std::string test_task(const project::Project& project) {
  std::string out = std::string(kTest) + std::string(project.network ? kNetwork : "");
  out += "    run: |";
  for (const std::string& line : project.test) out += "\n      " + replaced(line, "\n", "\n      ");
  return out + (project.passes_empty ? fail_without_tests() : "\n");
}

// Its check has no network, so what the tests install is its environment.
std::string agent_task(const project::Project& project) {
  const bool tested = !project.test.empty();
  std::string out = replaced(std::string(kImprove), "BEFORE", tested ? "test" : "guide");
  if (!project.setup.empty()) {
    out += "  #   environment:\n  #     network: [" + project.registry + "]\n  #     setup: |\n";
    for (const std::string& line : project.setup) out += "  #       " + line + "\n";
  }
  if (project.verify.find_first_of("\n#") != std::string::npos ||
      project.verify.find(": ") != std::string::npos)
    return out + "  #   verify: |" + replaced("\n" + project.verify, "\n", "\n  #     ") + "\n";
  return out + "  #   verify: " + (tested ? project.verify : "make test") + "\n";
}

}  // namespace

std::string first_workflow_text(const FirstWorkflow& about) {
  const project::Project& project = about.project;
  const bool tested = !project.test.empty();
  const std::string guide =
      replaced(std::string(kGuide), "TESTED",
               tested ? "        echo 'The tests: `" + project.test_name + "`.'\n        echo\n" : "");
  return replaced(std::string(kHead), "FILE", about.file) +
         (tested ? std::string(kGate) + replaced(project.verify, "\n", "\n#   ") + "\n\n" : "") +
         "tasks:" + replaced(guide, "GUIDE", about.guide) + (tested ? test_task(project) : "") +
         agent_task(project);
}

}  // namespace ez::cli
