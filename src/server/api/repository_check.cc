#include "api/repository_check.h"

#include <algorithm>

#include "core/variables.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/git_start.h"
#include "orchestration/file/parse.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

Status check_path(const std::string& path, const std::vector<std::string>& roots) {
  EZ_TRY(config::parse_repository_sources(path));
  return security::confine_repository(path, roots);
}

Result<std::string> rendered(const core::Run& draft, const std::optional<Template>& text) {
  if (!text) return std::string();
  return core::render(draft, nullptr, *text, Template::Quoting::kPlain);
}

bool writes(const orchestration::Workflow& definition) {
  return std::any_of(definition.tasks.begin(), definition.tasks.end(), [](const orchestration::Task& task) {
    return task.workspace == orchestration::WorkspaceMode::kWrite;
  });
}

Status check_mirrored(const orchestration::Workflow& definition, const std::string& repository,
                      bool with_changes) {
  if (with_changes) {
    return Error(Code::InvalidArgument, "with_changes needs one repository, named by its path",
                 "Commit the changes, and push them where the run names an address.");
  }
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(repository));
  const std::size_t named = sources.front().name.empty() ? 0 : sources.size();
  if (named == definition.repositories.size()) return {};
  return Error(Code::RepositoryInvalid, "an input lists several repositories",
               "Give one path or address; a workflow names several under `repositories`.");
}

}  // namespace

bool names_repositories(const core::WorkflowVersion& workflow) {
  const orchestration::Workflow& definition = *workflow.definition;
  return definition.repository || std::any_of(definition.inputs.begin(), definition.inputs.end(),
                                              [](const orchestration::Input& input) {
                                                return input.type == orchestration::InputType::kGit;
                                              });
}

Result<StartPoint> check_start(const std::shared_ptr<const core::WorkflowVersion>& workflow,
                               const Value& given, bool with_changes, const std::vector<std::string>& roots) {
  core::Run draft;
  draft.workflow = workflow;
  EZ_ASSIGN(draft.inputs, orchestration::bind_inputs(draft.definition(), given));
  EZ_ASSIGN(const std::string repository, rendered(draft, draft.definition().repository));
  for (const orchestration::Input& input : draft.definition().inputs) {
    const Value* value = draft.inputs.find(input.name);
    if (input.type != orchestration::InputType::kGit || value == nullptr || !value->is_string()) continue;
    Status usable = check_path(value->as_string(), roots);
    if (usable.ok() && value->as_string() != repository &&
        !config::is_repository_address(value->as_string())) {
      const auto opened = agents::Git::open(value->as_string());
      if (!opened.ok()) usable = opened.error();
    }
    if (!usable.ok()) return usable.error().in("inputs." + input.name);
  }
  StartPoint point;
  if (!draft.definition().repository) return point;
  if (const Status usable = check_path(repository, roots); !usable.ok())
    return usable.error().in("repository");
  agents::StartQuestion question{repository, "", "", writes(draft.definition())};
  EZ_ASSIGN(question.base, rendered(draft, draft.definition().base));
  EZ_ASSIGN(question.branch, rendered(draft, draft.definition().branch));
  if (config::is_mirrored(repository)) {
    EZ_TRY(check_mirrored(draft.definition(), repository, with_changes));
    point.to_fetch = {workflow->namespace_name, repository, {"", question.branch, "", question.base, 0}};
    return point;
  }
  auto start = agents::check_start_point(question);
  if (!start.ok()) return start.error().in("repository");
  point.commit = std::move(*start);
  if (!draft.definition().goal.is_null() || draft.definition().job.is_change()) {
    EZ_ASSIGN(const agents::Git git, agents::Git::open(repository));
    EZ_ASSIGN(point.base, agents::base_name(git, question.base));
  }
  if (!with_changes) return point;
  EZ_ASSIGN(std::string changed, agents::commit_changes(repository, point.commit, question.branch));
  point.with_changes = changed != point.commit;
  point.commit = std::move(changed);
  return point;
}

}  // namespace ez::api
