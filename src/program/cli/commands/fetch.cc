// fetch: brings the branch of a run from the server into the clone here.
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "base/file_io.h"
#include "base/ids.h"
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/mirror_folder.h"
#include "cli/text.h"
#include "config/repository_source.h"
#include "git/workspace/git.h"

namespace ez::cli {
namespace {

// A file in the clone for as long as this lives. One that a kill leaves has a name that `git gc` removes.
class BundleFile {
 public:
  explicit BundleFile(const agents::Git& git)
      : path_(git.common_dir() + "/objects/tmp_bundle_XXXXXX"), file_(::mkostemp(path_.data(), O_CLOEXEC)) {}
  BundleFile(const BundleFile&) = delete;
  BundleFile& operator=(const BundleFile&) = delete;
  ~BundleFile() {
    if (made()) ::unlink(path_.c_str());
  }

  [[nodiscard]] bool made() const { return file_.valid(); }
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] Status append(std::string_view bytes) const { return write_all(file_.get(), bytes, path_); }

 private:
  std::string path_;
  const UniqueFd file_;
};

// Git moves the branch only forward, and not while it is checked out.
Status fetch_from_bundle(const agents::Git& git, const std::string& bundle, const std::string& branch,
                         const std::string& into) {
  EZ_TRY(git.check_branch_name(branch));
  EZ_TRY(git.check_branch_name(into));
  agents::GitCall call;
  call.environment = {"GIT_ALLOW_PROTOCOL=file"};
  call.arguments = {"fetch",     "--no-prune",
                    "--no-tags", "--no-recurse-submodules",
                    bundle,      "refs/heads/" + branch + ":refs/heads/" + into};
  EZ_ASSIGN(const agents::ProcessOutcome outcome, git.run(call));
  if (outcome.exit_code == 0) return {};
  if (outcome.err.find("prerequisite") != std::string::npos) {
    return Error(Code::RepositoryInvalid, "this clone does not have the commit with which the run began",
                 "Run `git fetch` first, in a clone of the run's repository.");
  }
  return Error(Code::GitFailed,
               "the branch " + into + " stays as it is: " + printable(outcome.err.substr(0, 600)),
               "Give the work another name here: --into NAME.");
}

Result<int> fetch_run(Session& session, const Arguments& arguments) {
  const std::string run = arguments.text("RUN"), name = arguments.text("NAME");
  if (!parse_run_id(run))
    return Error(Code::InvalidArgument, "'" + run + "' is no run", "A run is named like r12.");
  if (!name.empty() && !config::is_repository_name(name))
    return Error(Code::InvalidArgument, "'" + name + "' is no name of a repository");
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get(run_target(run, "?tasks=false")));
  if (arguments.has("where")) {
    EZ_ASSIGN(const std::string folder, mirror_folder(session, arguments, view));
    session.out << (arguments.has("json") ? to_json(Value::Map{{"folder", folder}}) : printable(folder))
                << "\n";
    return kExitOk;
  }
  std::error_code failed;
  EZ_ASSIGN(const agents::Git git, agents::Git::open(std::filesystem::current_path(failed)));
  const BundleFile bundle(git);
  if (!bundle.made()) return system_error(Code::IoFailed, Code::DiskFull, "create " + bundle.path(), errno);
  Status written;
  const auto keep = [&](std::string_view piece) {
    written = bundle.append(piece);
    return written.ok();
  };
  EZ_TRY(api->download(run_target(run, name.empty() ? "/bundle" : "/bundle?repository=" + name), keep));
  EZ_TRY(written);
  const std::string branch(view.string_or("branch", "")), into = arguments.text("into", branch);
  EZ_TRY(fetch_from_bundle(git, bundle.path(), branch, into));
  EZ_ASSIGN(const std::string head, git.commit_of("refs/heads/" + into));
  if (arguments.has("json"))
    return session.print_json(Value::Map{{"run", run}, {"branch", into}, {"head", head}});
  session.out << "branch " << printable(into) << " at " << head.substr(0, 12) << "\n";
  return kExitOk;
}

}  // namespace

Command fetch_command() {
  return {"fetch",
          "Bring the branch of a run from the server into the clone here",
          "  ez fetch r12 && git merge ez/r12\n"
          "  ez fetch r12 api --into new-endpoint\n",
          {{"--into", "BRANCH", "its name here (the run's)"},
           {"--where", "", "only print the folder with the run's branches, on the server's machine"},
           {"--json", "", "as JSON"}},
          {{"RUN", "for example r12", true},
           {"NAME", "which of the run's repositories, when it has several", false}},
          true,
          fetch_run,
          WhenIdle::kStart};
}

}  // namespace ez::cli
