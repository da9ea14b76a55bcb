#include <filesystem>

#include "cli/first_description.h"
#include "cli/text.h"
#include "project/commit_tree.h"
#include "project/runnable.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

// A file with only the usual test command would just keep ez from learning more later.
bool is_worth_writing(const orchestration::Environment& learned, const std::string& usual) {
  const std::string tests = project::test_script(learned);
  if (tests.empty() || !learned.parts) return false;
  return tests != usual || learned.parts->size() > 1 || learned.parts->front().steps.size() > 1 ||
         !learned.services.empty() || !learned.env.empty() || !learned.files.empty();
}

// False: nothing was learned, or the file is there.
Result<bool> write_learned(const std::string& top, const std::string& file) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(top));
  EZ_ASSIGN(const project::FileTree tree, project::working_tree(git));
  EZ_ASSIGN(orchestration::Environment learned, project::describe_here(tree));
  const std::filesystem::path path = top + "/" + file;
  if (std::error_code failed; std::filesystem::exists(path, failed)) return false;
  // What is left out goes on following the repository: its lock files, and the tests that it gets.
  learned.setup.clear();
  learned.network.clear();
  if (!is_worth_writing(learned, project::look_at_project(tree).check())) return false;
  if (agents::passes_link(top, file)) return Error(Code::IoFailed, "a link leads to it");
  const std::string text =
      "# How ez sets this project up and checks it. What is left out is learned; `ez env show` prints "
      "all.\n" +
      orchestration::environment_text(learned);
  EZ_TRY(orchestration::parse_environment_file(text));
  EZ_TRY(agents::make_folders(path.parent_path()));
  EZ_TRY(agents::write_file(path, text));
  return true;
}

Result<project::Project> working_project(const std::string& top) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(top));
  EZ_ASSIGN(const project::FileTree tree, project::working_tree(git));
  return project::described_project(tree);
}

}  // namespace

project::Project project_to_init(const std::string& top) {
  auto described = working_project(top);
  return described.ok() ? std::move(*described) : project::look_at_project(top);
}

std::string write_first_description(const std::string& top) {
  const std::string file(orchestration::kEnvironmentFile);
  const auto written = write_learned(top, file);
  if (!written.ok())
    return "Its checks were not written down: " + printable(written.error().message()) + ".\n";
  return *written ? "Wrote its checks into " + file + "; correct them there, and commit it.\n" : "";
}

}  // namespace ez::cli
