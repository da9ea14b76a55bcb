// ez init: a first workflow for the repository here.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "cli/commands/commands.h"
#include "cli/first_description.h"
#include "cli/first_product.h"
#include "cli/first_workflow.h"
#include "cli/project_tools.h"
#include "cli/repository.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;

Status write_new(const std::string& path, const std::string& text) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
  if (fd < 0 && errno == EEXIST) {
    return Error(Code::InvalidArgument, path + " is there already; it was not touched",
                 "`ez run " + path + " --follow` runs it; --output FILE writes another one.");
  }
  if (fd < 0) return system_error(Code::IoFailed, Code::DiskFull, "create " + path, errno);
  const ssize_t written = ::write(fd, text.data(), text.size());
  const int why = errno;
  ::close(fd);
  if (written == static_cast<ssize_t>(text.size())) return {};
  ::unlink(path.c_str());
  return system_error(Code::IoFailed, Code::DiskFull, "write " + path, written < 0 ? why : ENOSPC);
}

Result<int> run_init(Session& session, const Arguments& arguments) {
  const std::string top = repository_of(".");
  if (top.empty()) {
    return Error(Code::RepositoryInvalid, "this folder is in no git repository",
                 "`git init && git add -A && git commit -m 'First commit'` makes one; ez works on commits.");
  }
  FirstWorkflow about;
  about.file = arguments.text("output", "ez.yaml");
  about.project = project_to_init(top);
  std::error_code failed;
  if (fs::exists(top + "/" + about.guide, failed)) about.guide = "MAP.md";
  EZ_TRY(write_new(about.file, first_workflow_text(about)));
  const project::Project& project = about.project;
  if (!project.language.empty())
    session.out << "A " << project.language << " project (" << project.known_by << ")"
                << (project.manager.empty() || std::ranges::count(project.programs, project.manager) > 0
                        ? ""
                        : " with " + project.manager);
  if (project.language.empty()) session.out << "A repository";
  session.out << (project.test.empty() ? ", without tests that I can find.\n"
                                       : ", tested by `" + project.test_name + "`.\n");
  session.out << "Wrote " << printable(about.file) << ": it writes " << about.guide
              << " on a branch of its own" << (project.test.empty() ? "" : ", and runs the tests")
              << ". Each line says what it is for.\n";
  if (project.only_builds) session.out << "It has no test files yet, so that command only builds it.\n";
  if (!project.test.empty() && !project.programs.empty())
    session.out << "Tools: " << printable(tools_text(project, top)) << ".\n";
  session.out << write_first_description(top);
  session.out << declare_product(top);
  if (!has_commit(top))
    session.out << "First make a commit, because runs work on commits: git add -A && git commit\n";
  session.out << "\n  ez run " << printable(about.file) << " --follow\n";
  return kExitOk;
}

}  // namespace

Command init_command() {
  return {"init",
          "Write a first workflow for the repository here, its checks, and how its product starts",
          "  ez init\n  ez init --output ci.yaml\n",
          {{"-o,--output", "FILE", "the file to write (ez.yaml); never over one that is there"}},
          {},
          false,
          run_init};
}

}  // namespace ez::cli
