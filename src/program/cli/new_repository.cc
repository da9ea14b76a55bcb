#include "cli/new_repository.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>

#include "base/ascii.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "config/repository_source.h"
#include "git/workspace/git_start.h"
#include "orchestration/file/environment.h"
#include "orchestration/goal/goal.h"
#include "project/project.h"
#include "runners/llm/file_tools.h"
#include "sandbox/system_program.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxOverviewPart = 8 * 1024;  // the outline, and each quoted file
constexpr std::size_t kMaxOutlinedFolders = 60;

Result<agents::Git> init_planning_git(const std::string& folder) {
  EZ_TRY(agents::make_folders(folder));
  EZ_ASSIGN(const std::string git, agents::usable_git());
  agents::ProcessSpec spec;
  spec.argv = {git, "init", "--quiet", "--template=", folder};
  EZ_ASSIGN(const agents::ProcessOutcome ended, agents::run_process(spec));
  if (!ended.succeeded()) return Error(Code::GitFailed, "git init: " + ended.err);
  return agents::Git::open(folder);
}

// With an index of its own, so the repository is only read.
Status copy_planning_tree(const agents::Git& git, const std::string& tree, const PlanningFolder& folder) {
  agents::GitCall call;
  call.arguments = {"read-tree", "--reset", "-u", "--no-recurse-submodules", tree};
  call.work_tree = folder.tree();
  call.index_file = folder.path() + "/index";
  EZ_TRY(git.text(call));
  return {};
}

// With the person's own settings and credentials.
Status fetch_planning_tree(const std::string& address, const PlanningFolder& folder) {
  EZ_ASSIGN(const config::RepositorySource source, config::parse_repository_source(address));
  EZ_ASSIGN(const agents::Git git, init_planning_git(folder.path() + "/fetched"));
  agents::GitCall call;
  call.arguments = {"fetch",
                    "--quiet",
                    "--depth=1",
                    "--no-tags",
                    "--",
                    source.location,
                    source.ref.empty() ? "HEAD" : source.ref};
  call.as_owner = true;
  call.environment = {"GIT_ALLOW_PROTOCOL=file:http:https:ssh"};
  for (const char* name : {"SSH_AUTH_SOCK", "GIT_SSH_COMMAND", "GIT_SSL_CAINFO", "https_proxy", "HTTPS_PROXY",
                           "http_proxy", "no_proxy", "NO_PROXY"}) {
    if (const char* value = std::getenv(name)) call.environment.push_back(std::string(name) + "=" + value);
  }
  const Result<std::string> fetched = git.text(call);
  const Status copied =
      fetched.ok() ? copy_planning_tree(git, "FETCH_HEAD:" + source.folder, folder) : Status(fetched.error());
  if (copied.ok()) return {};
  return Error(Code::RepositoryInvalid, address + " cannot be read: " + copied.error().message(),
               "Check the address, or clone it and give the path: --input repo=PATH.");
}

Status fill_planning_tree(const std::string& place, bool writes, const PlanningFolder& folder) {
  if (place.empty()) return no_commit_here(place);
  if (config::is_repository_address(place)) return fetch_planning_tree(place, folder);
  EZ_ASSIGN(const std::string commit, agents::check_start_point({place, "", "", writes}));
  EZ_ASSIGN(const agents::Git git, agents::Git::open(place));
  return copy_planning_tree(git, commit, folder);
}

// A server on another machine has its own folders, and one with forges has its own credentials.
bool server_may_reach(const Arguments& arguments, const std::string& place) {
  const auto endpoint = Session::endpoint(arguments);
  const auto is_at = [&](std::string_view host) { return endpoint->url.find(host) != std::string::npos; };
  if (endpoint.ok() && !is_at("//127.") && !is_at("//localhost") && !is_at("//[::1]") && !is_at("//0.0.0.0"))
    return true;
  const auto data = Session::data_dir(arguments);
  std::error_code failed;
  return config::is_repository_address(place) && data.ok() && fs::exists(*data + "/forges.yaml", failed);
}

// Empty: none is named.
Result<std::string> named_repository(const Arguments& arguments, std::ostream& warnings) {
  orchestration::Workflow declaring;
  declaring.inputs.push_back({"repo", orchestration::InputType::kGit, "", std::nullopt});
  std::vector<std::string> given = arguments.all("input");
  std::erase_if(given, [](const std::string& pair) {
    return !pair.starts_with("repo=") && !pair.starts_with('=') && pair.find('=') != pair.npos;
  });
  EZ_ASSIGN(const Value inputs, read_inputs(declaring, given, warnings));
  return std::string(inputs.string_or("repo", ""));
}

// Also where `git init` is all that has happened.
bool is_unused_folder(const std::string& folder) {
  std::error_code failed;
  for (const auto& entry : fs::directory_iterator(folder, failed)) {
    if (entry.path().filename() != ".git") return false;
  }
  return !failed && !has_commit(folder);
}

// The shallow files first; where not all fit, the sizes of the top folders too.
std::string outline_of_files(std::vector<std::string> paths) {
  std::ranges::stable_sort(paths, {}, [](const std::string& path) { return std::ranges::count(path, '/'); });
  std::string out;
  std::map<std::string, std::size_t> left_out;
  for (const std::string& path : paths) {
    if (out.size() < kMaxOverviewPart) {
      out += printable(path) + "\n";
    } else if (const std::string top = path.substr(0, path.find('/') + 1);
               left_out.size() < kMaxOutlinedFolders || left_out.contains(top)) {
      ++left_out[top];
    }
  }
  for (const auto& [top, count] : left_out)
    out += "(" + std::to_string(count) + " more files in ./" + printable(top) + ")\n";
  return out;
}

std::string overview_of_tree(const std::string& tree, const std::vector<std::string>& paths) {
  std::string out = outline_of_files(paths);
  std::vector<std::string> quoted{"AGENTS.md", "CLAUDE.md"};
  const auto readme = std::ranges::find_if(paths, [](const std::string& path) {
    return lower(path.substr(0, path.find('.'))) == "readme" && path.find('/') == path.npos;
  });
  if (std::ranges::count(paths, "README.md") > 0) {
    quoted.insert(quoted.begin(), "README.md");
  } else if (readme != paths.end()) {
    quoted.insert(quoted.begin(), *readme);
  }
  const agents::TreeFiles files(tree);
  for (const std::string& name : quoted) {
    if (const auto text = files.read(name); text.ok())
      out += "\n## " + printable(name) + "\n\n" + shortened(*text, kMaxOverviewPart) + "\n";
  }
  return out;
}

// The built-in agent's tools, without those that write.
Result<planning::PlanRepository> view_of_tree(const std::string& tree) {
  planning::PlanRepository view;
  EZ_ASSIGN(const agents::TreeListing list, agents::TreeFiles(tree).list("", ""));
  view.overview = list.files.empty() ? "It has no files yet.\n" : overview_of_tree(tree, list.files);
  if (list.files.empty()) return view;
  agents::ToolBox all;
  EZ_TRY(agents::add_file_tools(all, agents::TreeFiles(tree), {}, [] { return false; }));
  agents::ToolBox reading;
  const Value definitions = all.definitions();
  for (const Value& tool : definitions.as_list()) {
    const std::string name(tool.string_or("name", ""));
    if (name != "read_file" && name != "list_files" && name != "search") continue;
    EZ_TRY(reading.add_unchecked(name, std::string(tool.string_or("description", "")),
                                 *tool.find("input_schema"), [all, name](const Value& input) {
                                   return all.run({"", name, input, ""});
                                 }));
  }
  view.tools = reading.definitions().as_list();
  view.read = [reading](const std::string& name, const Value& input) -> Result<std::string> {
    agents::ToolAnswer answer = reading.run({"", name, input, ""});
    if (answer.is_error) return Error(Code::InvalidArgument, answer.text);
    return std::move(answer.text);
  };
  return view;
}

}  // namespace

Result<PlannedRepository> open_planned_repository(Session& session, const Arguments& arguments,
                                                  const PlanningFolder& folder) {
  if (folder.path().empty())
    return Error(Code::IoFailed, "no temporary folder can be made",
                 "Set TMPDIR to a folder that can be written.");
  EZ_TRY(agents::make_folders(folder.tree()));
  EZ_ASSIGN(const std::string named, named_repository(arguments, session.err));
  PlannedRepository repository;
  repository.place = named.empty() ? repository_of(".") : named;
  std::error_code failed;
  const std::string candidate =
      repository.place.empty() ? fs::current_path(failed).string() : repository.place;
  repository.is_empty_folder = is_unused_folder(candidate);
  const bool runs = arguments.has("run");
  if (repository.is_empty_folder) {
    repository.place = candidate;
  } else if (const Status filled = fill_planning_tree(repository.place, runs, folder); !filled.ok()) {
    const bool elsewhere = !named.empty() && server_may_reach(arguments, named);
    if (!elsewhere && (runs || !named.empty())) return filled.error();
    if (!repository.place.empty())
      session.err << "ez new: planning without the repository: " << printable(filled.error().message())
                  << "\n";
    if (!elsewhere) repository.place.clear();
    return repository;
  }
  const project::FileTree tree = project::folder_tree(folder.tree());
  repository.facts = jobs::look_at_tree(tree);
  if (const std::string note =
          jobs::unused_description(repository.place, tree.text(orchestration::kEnvironmentFile));
      !note.empty())
    session.err << "note: " << note << "\n";
  const auto recorded =
      agents::TreeFiles(folder.tree()).read(std::string(orchestration::goals::kRequirementsPath));
  if (recorded.ok()) repository.facts.requirements = *recorded;
  EZ_ASSIGN(repository.view, view_of_tree(folder.tree()));
  return repository;
}

Status commit_planning_tree(const PlanningFolder& folder) {
  EZ_ASSIGN(const agents::Git git, init_planning_git(folder.tree()));
  agents::GitCall call;
  call.work_tree = folder.tree();
  call.arguments = {"add", "--all", "--force"};
  EZ_TRY(git.text(call));
  call.arguments = {"commit", "--quiet", "--allow-empty", "--message=The files to plan for"};
  EZ_TRY(git.text(call));
  return {};
}

}  // namespace ez::cli
