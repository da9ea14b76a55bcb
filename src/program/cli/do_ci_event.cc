#include "cli/do_ci_event.h"

#include "base/ascii.h"
#include "base/environment_text.h"
#include "base/json.h"
#include "base/value_members.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxCiEventBytes = 32 << 20;

std::string title_and_text(std::string_view title, std::string_view text) {
  return std::string(strip(std::string(title) + "\n\n" + std::string(text)));
}

Result<std::optional<CiEvent>> github_event() {
  const Result<std::string> text = agents::read_file(environment_text("GITHUB_EVENT_PATH"), kMaxCiEventBytes);
  const Value event = parsed_or_null(text.ok() ? *text : "");
  if (!event.is_map())
    return Error(Code::InvalidArgument, "GITHUB_EVENT_PATH names no file with the event of this job");
  const Value& pull = member_at(event, "pull_request");
  if (!pull.is_map()) return std::optional<CiEvent>();
  const Value &head = member_at(pull, "head"), &base = member_at(pull, "base");
  // A deleted fork has no repository.
  const std::int64_t own = member_at(base, "repo").int_or("id", 0),
                     its = member_at(head, "repo").int_or("id", -1);
  return std::optional(
      CiEvent{pull.int_or("number", 0),
              std::string(base.string_or("sha", "origin/" + std::string(base.string_or("ref", "")))),
              std::string(head.string_or("sha", "")),
              title_and_text(pull.string_or("title", ""), pull.string_or("body", "")), own != its});
}

CiEvent gitlab_event() {
  // In a merged results pipeline, CI_COMMIT_SHA is the merge.
  const std::string source = environment_text("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA");
  const std::string project = environment_text("CI_MERGE_REQUEST_PROJECT_ID");
  return {std::strtoll(environment_text("CI_MERGE_REQUEST_IID").c_str(), nullptr, 10),
          environment_text("CI_MERGE_REQUEST_DIFF_BASE_SHA"),
          source.empty() ? environment_text("CI_COMMIT_SHA") : source,
          title_and_text(environment_text("CI_MERGE_REQUEST_TITLE"),
                         environment_text("CI_MERGE_REQUEST_DESCRIPTION")),
          project.empty() || project != environment_text("CI_MERGE_REQUEST_SOURCE_PROJECT_ID")};
}

}  // namespace

Result<std::optional<CiEvent>> read_ci_event() {
  if (environment_text("GITHUB_ACTIONS") == "true" &&
      environment_text("GITHUB_EVENT_NAME").starts_with("pull_request"))
    return github_event();
  if (environment_text("CI_MERGE_REQUEST_IID").empty()) return std::optional<CiEvent>();
  return std::optional(gitlab_event());
}

}  // namespace ez::cli
