#include "cli/run_repository.h"

#include <filesystem>

#include "base/name_list.h"
#include "cli/repository.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;
constexpr std::size_t kNamed = 5;

}  // namespace

void choose_repositories(const orchestration::Workflow& workflow, Value& inputs, std::ostream& say) {
  for (const orchestration::Input& input : workflow.inputs) {
    const bool wanted = input.type == orchestration::InputType::kGit && !input.fallback;
    if (!wanted || inputs.find(input.name) != nullptr) continue;
    const std::string here = repository_of(".");
    if (here.empty()) return;  // the missing input is named by whoever binds them
    inputs.set(input.name, Value(here));
    say << "Works on the repository here, " << printable(here) << " (--input " << input.name
        << "=PATH names another).\n";
  }
}

void say_what_is_uncommitted(const orchestration::Workflow& workflow, const Value& inputs,
                             const std::string& file, bool is_taken, std::ostream& say) {
  // Of a workflow that is started by name, only the inputs are known.
  if (!workflow.repository && !file.empty()) return;
  for (const orchestration::Input& input : workflow.inputs) {
    const std::string path(inputs.string_or(input.name, ""));
    if (input.type != orchestration::InputType::kGit || !path.starts_with('/')) continue;
    if (const std::string top = repository_of(path); !top.empty())
      say_uncommitted_in(top, file, is_taken, say);
  }
}

void say_uncommitted_in(const std::string& top, const std::string& file, bool is_taken, std::ostream& say) {
  std::error_code failed;
  const auto changes = changes_in(top, fs::weakly_canonical(fs::absolute(file, failed), failed).string());
  if (!changes || changes->empty()) return;
  if (is_taken) {
    say << "Uncommitted files that are part of this run, and of its branch: "
        << printable(name_list(*changes)) << "\n";
    return;
  }
  const bool one = changes->size() == 1;
  say << changes->size() << (changes->size() == kMaxChanges ? " or more" : "")
      << (one ? " changed file is" : " changed files are")
      << " not part of this run, which works on the last commit: ";
  for (std::size_t i = 0; i < changes->size() && i < kNamed; ++i)
    say << (i == 0 ? "" : ", ") << printable((*changes)[i]);
  say << (changes->size() > kNamed ? ", …" : "") << " (--with-changes takes " << (one ? "it" : "them")
      << " along)\n";
}

}  // namespace ez::cli
