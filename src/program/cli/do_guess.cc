#include "cli/do_guess.h"

#include "base/ascii.h"
#include "cli/prompt.h"
#include "cli/text.h"
#include "languages/text.h"
#include "project/ci/jobs.h"
#include "project/own_description.h"
#include "project/runnable.h"

namespace ez::cli {

Result<bool> settle_guess(std::ostream& out, const std::string& top, const std::string& commit, bool may_ask,
                          bool only_with_ci) {
  const Result<agents::Git> opened = agents::Git::open(top);
  if (!opened.ok()) return false;  // the start of the run tells what is wrong with it
  const agents::Git& git = *opened;
  EZ_ASSIGN(const project::FileTree tree, project::described_tree(git, commit));
  if (only_with_ci && project::read_ci(tree).empty()) return false;
  EZ_ASSIGN(const std::string guess, project::guessed_tests(tree));
  project::OwnDescription own = project::OwnDescription::of(git);
  if (guess.empty() || guess == own.confirmed_guess) return false;
  out << padded("", 9) << "a guess: ez found no tests in CI that can run here" << std::endl;
  if (!may_ask) return false;
  Result<std::string> answer = prompt_line(out, "Press Enter to use it, or type your test command");
  if (!answer.ok() && answer.error().code() == Code::InvalidArgument) answer = std::string();  // Enter
  if (answer.ok() && languages::is_listed("n no", lower(*answer)))
    answer = prompt_line(out, "Your test command");
  if (!answer.ok()) return answer.error();
  const std::string command(strip(*answer));
  const bool is_other = !command.empty() && !languages::is_listed("y yes", lower(command));
  if (is_other) {
    EZ_ASSIGN(std::string file, project::description_with_tests(tree, command));
    own.accept(git, std::move(file));
  } else {
    own.confirmed_guess = guess;
  }
  EZ_TRY(own.save(git));
  if (is_other) out << "Saved for this clone; `ez env deny .ez/environment.yaml` takes it back.\n";
  return is_other;
}

}  // namespace ez::cli
