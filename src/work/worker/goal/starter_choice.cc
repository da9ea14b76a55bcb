#include "worker/goal/starter_choice.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/utf8.h"
#include "base/value_members.h"
#include "checks/plan/colleagues.h"
#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/waves.h"
#include "project/commit_tree.h"
#include "project/runnable.h"
#include "prompts/prompts.h"
#include "runners/conversation/project_context.h"
#include "sandbox/files.h"
#include "worker/goal/roles.h"
#include "worker/goal/test_trials.h"
#include "workplace/visit.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::chrono::minutes kGenerateTime{5};
constexpr std::size_t kMaxStarterOutput = 8 * 1024;
constexpr std::size_t kMaxStarterGuide = 48 * 1024;
constexpr std::size_t kMaxStarterPlanBytes = protocol::kMaxOutputBytes - 16 * 1024;

std::string text_of_file(const project::StarterFiles& files, const std::string& path) {
  const auto file = files.find(path);
  return file == files.end() ? "" : file->second.text;
}

std::string guide_to(const project::StarterFiles& files) {
  const std::string design = text_of_file(files, std::string(goals::kDesignPath));
  std::string out = design;
  for (const std::string& path : goals::paths_to_read_first(design)) {
    if (files.contains(path)) out.append("\n==> ").append(path).append(" <==\n") += files.at(path).text;
  }
  out += "\nAll files:";
  for (const auto& file : files) out += " " + file.first;
  return shortened(out, kMaxStarterGuide);
}

// Every agent gets the planner's files with the design.
std::string with_files_to_read(std::string design, const project::StarterFiles& own) {
  std::string line;
  for (const auto& file : own) line += (line.empty() ? "`" : ", `") + file.first + "`";
  if (line.empty()) return design;
  constexpr std::string_view kHeading = "## Read first\n";
  std::erase(design, '\r');
  if (design.find(kHeading) == std::string::npos) design.append("\n").append(kHeading);
  return design.insert(design.find(kHeading) + kHeading.size(), "\nOf this product: " + line + ".\n");
}

// The migrations, and all steps but the tests.
Status add_quick_checks(const Git& git, const std::string& commit, std::vector<std::string>& commands) {
  EZ_ASSIGN(const project::FileTree tree, project::commit_tree(git, commit));
  EZ_ASSIGN(const orchestration::Environment described, project::describe_here(tree));
  for (const orchestration::Service& service : described.services) {
    if (!service.migrate.empty()) commands.push_back(service.migrate);
  }
  for (const orchestration::ProjectPart& part :
       described.parts.value_or(std::vector<orchestration::ProjectPart>())) {
    for (const orchestration::PartStep& step : part.steps) {
      if (step.kind != orchestration::StepKind::kTest) commands.push_back(project::step_script(part, step));
    }
  }
  return {};
}

bool is_kind(const Value& edit, std::string_view kind) { return edit.string_or("edit", "") == kind; }

}  // namespace

Status StarterChoice::look(Workplace& place, bool knows_jobs) {
  knows_jobs_ = knows_jobs;
  place_ = &place;
  const Workspace& workspace = place.workspace();
  if (workspace.git() == nullptr) return {};
  EZ_ASSIGN(const project::FileTree tree, project::commit_tree(*workspace.git(), workspace.start()));
  if (!project::text_in_commit(*workspace.git(), workspace.start(), std::string(project::kStarterFile))
           .empty())
    return read_repository();
  if (!std::ranges::all_of(tree.files(), is_no_code)) return {};
  EZ_ASSIGN(starters_, project::read_starters(worker::starter_files()));
  EZ_TRY(make_folders(place.ez_dir() + "/starters"));
  for (const project::Starter& starter : starters_) {
    EZ_ASSIGN(const project::StarterFiles whole, starter.without({}));
    EZ_TRY(show_file(place, "starters/" + starter.name + ".md", guide_to(whole)));
  }
  return {};
}

// It reads only the files that it may have to change or show.
Status StarterChoice::read_repository() {
  const Git& git = *place_->workspace().git();
  const std::string start = place_->workspace().start(), design(goals::kDesignPath);
  EZ_ASSIGN(const std::string listed, git.text({"ls-tree", "-r", "-z", start}));
  project::StarterFiles files;
  for (const std::string& entry : split_zero(listed))
    files[entry.substr(entry.find('\t') + 1)].mode = entry.substr(0, entry.find(' '));
  GitCall grep;
  grep.arguments = {"grep", "-zlIF", std::string(project::kStarterMark), start};
  EZ_ASSIGN(const ProcessOutcome marked, git.run(grep));
  std::vector<std::string> wanted = goals::paths_to_read_first(project::text_in_commit(git, start, design));
  wanted.insert(wanted.end(), {design, std::string(project::kStarterFile)});
  for (const std::string& hit : split_zero(marked.out)) wanted.push_back(hit.substr(hit.find(':') + 1));
  for (const std::string& path : wanted) {
    if (files.contains(path)) files[path].text = project::text_in_commit(git, start, path);
  }
  is_repository_ = true;
  EZ_ASSIGN(starters_.emplace_back(),
            project::read_starter(std::string(goals::kOwnStarter), std::move(files)));
  return {};
}

// A recording on a person's starter may be of an earlier release, and matches by prompts and tools.
bool StarterChoice::has_jobs() const {
  return knows_jobs_ && has_any() &&
         starters_[0].test_file.find(goals::kFileInTestCommand) != std::string::npos &&
         !(is_repository_ && place_->item().conversation.bool_or("recorded", false));
}

std::string StarterChoice::briefing() const {
  std::string list;
  for (const project::Starter& starter : starters_) {
    list += "\n- " + starter.name + (is_repository_ ? " (the person's own, which you have to use)" : "") +
            ": " + starter.stack;
    for (const project::Starter::Part& part : starter.optional)
      list += "\n  - optional, " + part.name + ": " + part.about;
  }
  if (has_jobs()) return prompts::text("goal/starters-jobs", {{"starters", list}});
  return list.empty() ? "" : prompts::text("goal/starters", {{"starters", list}});
}

Status StarterChoice::complete(std::string_view kind, Value& edit) {
  if (kind == goals::kAddFileEdit) {
    const std::string path(edit.string_or("path", ""));
    if (!files_.contains(path)) return {};
    const std::string text = is_repository_ ? project::text_in_commit(*place_->workspace().git(),
                                                                      place_->workspace().start(), path)
                                            : files_.at(path).text;
    const checks::FileRole role = checks::ProtectedPaths({}, "", "").role_of(path);
    const bool is_fixture = role == checks::FileRole::kTest && !declares_tests(path, text);
    if (path != goals::kDesignPath && (role == checks::FileRole::kSource || is_fixture)) return {};
    return Error(Code::PlanInvalid, "the starter's tests, settings, packages and design stay, so " + path +
                                        " cannot be replaced");
  }
  if (kind != goals::kUseStarterEdit) return {};
  const auto starter = std::ranges::find(starters_, edit.string_or("name", ""), &project::Starter::name);
  if (starter == starters_.end())
    return Error(Code::PlanInvalid, "there is no such starter for this repository");
  EZ_ASSIGN(files_, starter->without(texts_at(edit, "leave_out")));
  chosen_ = &*starter;
  edit.set("stack", starter->stack);
  edit.set("format", starter->format);
  edit.set("test_file", starter->test_file);
  edit.set("access_test", starter->access_test);
  edit.set("files", Value::List());
  return {};
}

std::string StarterChoice::begin_with_choice() {
  const Result<std::string> commit = commit_with(files_);
  const Workspace& workspace = place_->workspace();
  if (commit.ok() && has_jobs() &&
      !workspace.git()->text(workspace.git_call({"read-tree", "--reset", "-u", *commit})).ok())
    place_->log().note("the starter's files could not be put into the workspace");
  if (commit.ok() && !installer_.joinable()) {
    installer_ =
        std::jthread([this, item = checks::side_item(place_->item()), job = place_->job(), at = *commit] {
          WorkspaceRequest tree = view_of(item, at);
          EnvironmentResponse unused;
          std::ignore =
              provide_environment(job.of(item, over_), {tree}, unused);  // the trial tells of a failure
        });
  }
  return guide_to(files_);
}

// What a person has in the folder stays. The starter's text follows theirs where both can be in one file.
Result<std::string> StarterChoice::commit_with(const project::StarterFiles& files) const {
  const Git& git = *place_->workspace().git();
  const std::string start = place_->workspace().start();
  EZ_ASSIGN(const std::string listed, git.text({"ls-tree", "-r", "-z", "--name-only", start}));
  const std::vector<std::string> present = split_zero(listed);
  std::string entries;
  for (const std::string& path : present) {
    if (is_repository_ && !files.contains(path)) entries += checks::index_entry(start, "", "", path);
  }
  for (const auto& [path, file] : files) {
    std::string text = file.text;
    if (is_repository_ && chosen_->files.contains(path) && chosen_->files.at(path) == file) continue;
    if (!is_repository_ && std::ranges::count(present, path) != 0) {
      if (!path.ends_with(".md") && !path.ends_with("ignore")) continue;
      text = goals::extended_design_file(project::text_in_commit(git, start, path), text);
    }
    EZ_ASSIGN(const std::string blob, checks::stored_blob(git, std::move(text)));
    entries += checks::index_entry(start, file.mode, blob, path);
  }
  return checks::edited_commit(git, start, start, std::move(entries));
}

Result<std::string> StarterChoice::generated(const std::string& commit, bool lints) const {
  if (chosen_->generate.empty()) return commit;
  std::vector<std::string> commands{chosen_->generate};
  if (lints) EZ_TRY(add_quick_checks(*place_->workspace().git(), commit, commands));
  const protocol::WorkItem item = checks::side_item(place_->item());
  place_->log().note("the starter generates what the plan's files need: " + chosen_->generate);
  std::string made;
  const auto generate = [&](Workplace& place) -> Status {
    EZ_TRY(place.workspace().git()->text(place.workspace().git_call({"read-tree", "--reset", "-u", commit})));
    std::string printed;
    const auto keep = [&](std::string_view bytes) {
      printed = shortened(printed.append(bytes), kMaxStarterOutput);
    };
    for (const std::string& command : commands) {
      printed.clear();
      EZ_ASSIGN(const SandboxOutcome ran, place.run_shell(command, kGenerateTime, keep));
      if (!ran.process.succeeded())
        return Error(Code::PlanInvalid, "`" + checks::check_name(command) + "` fails:\n" + printed);
    }
    EZ_ASSIGN(const Commit snapshot, place.job().host.workspaces.snapshot(place.workspace()));
    made = snapshot.id.empty() ? commit : snapshot.id;
    return {};
  };
  // The starter's own tree has the services: migrations may not even load with the new files.
  EZ_ASSIGN(const std::string plain, commit_with(files_));
  VisitRequest visit{view_of(item, plain)};
  visit.quiet = true;
  EZ_TRY(visit_tree(place_->job().of(item), std::move(visit), generate).status);
  return made;
}

// A person's own starter need not meet the rules for skeletons.
Status StarterChoice::check(const std::string& commit) const {
  if (is_repository_) return {};
  place_->log().note("checking the starter with the plan's files");
  EZ_ASSIGN(const checks::CheckRun ran,
            run_on_commit(place_->job(), commit, std::string(goals::kSkeletonCheck), kRequirementCheckTime));
  return ran.passed()
             ? Status()
             : Error(Code::PlanInvalid, "with your files, " + shortened(ran.text, kMaxStarterOutput));
}

Status StarterChoice::try_plan(Value::List& edits, bool for_jobs) {
  const auto is_choice = [](const Value& edit) { return is_kind(edit, goals::kUseStarterEdit); };
  if (std::ranges::none_of(edits, is_choice)) return {};
  project::StarterFiles own;
  for (const Value& edit : edits) {
    const std::string path(edit.string_or("path", "")), text(edit.string_or("text", ""));
    if (is_kind(edit, goals::kAddFileEdit)) own[path] = {std::string(kRegularMode), text};
  }
  std::erase_if(own, [](const auto& file) { return file.second.text.empty(); });
  std::erase_if(edits, [](const Value& edit) { return is_kind(edit, goals::kAddFileEdit); });
  project::StarterFiles files = own;
  files.insert(files_.begin(), files_.end());
  project::StarterFile& design = files[std::string(goals::kDesignPath)];
  design = {std::string(kRegularMode), with_files_to_read(design.text, own)};
  EZ_ASSIGN(const std::string written, commit_with(files));
  EZ_ASSIGN(const std::string commit, generated(written, for_jobs && !is_repository_));
  if (!for_jobs) EZ_TRY(check(commit));
  const Git& git = *place_->workspace().git();
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, place_->workspace().start(), commit));
  Value::List all;
  for (const Change& change : changes) {
    EZ_ASSIGN(std::string text, checks::blob_text(git, change.new_mode, change.new_blob));
    if (!change.new_mode.empty() && (!is_file_mode(change.new_mode) || !is_utf8(text)))
      return Error(Code::InvalidArgument,
                   "the starter makes " + change.path + ", which is no UTF-8 text file");
    all.push_back(Value::Map{{"path", change.path}, {"text", std::move(text)}, {"mode", change.new_mode}});
  }
  std::find_if(edits.rbegin(), edits.rend(), is_choice)->set("files", std::move(all));
  if (to_json(Value(edits)).size() <= kMaxStarterPlanBytes) return {};
  return Error(Code::PlanInvalid, "the plan and the files of its first commit have more than 1 MiB");
}

}  // namespace ez::agents
