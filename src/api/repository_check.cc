#include "api/repository_check.h"

#include <algorithm>

#include "agents/workspace/git_changes.h"
#include "agents/workspace/git_start.h"
#include "core/variables.h"
#include "orchestration/file/parse.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

Status check_path(const std::string& path, const std::vector<std::string>& roots) {
  if (path.find('\0') != std::string::npos) return Error(Code::RepositoryInvalid, "the path contains U+0000");
  if (path.starts_with('/')) return security::confine_repository(path, roots);
  return Error(Code::RepositoryInvalid, "'" + path.substr(0, 512) + "' is not an absolute path",
               "Give the full path of the repository on the server's machine.");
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
    if (usable.ok() && value->as_string() != repository) {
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
  auto start = agents::check_start_point(question);
  if (!start.ok()) return start.error().in("repository");
  point.commit = std::move(*start);
  if (!with_changes) return point;
  EZ_ASSIGN(std::string changed, agents::commit_changes(repository, point.commit, question.branch));
  point.with_changes = changed != point.commit;
  point.commit = std::move(changed);
  return point;
}

}  // namespace ez::api
