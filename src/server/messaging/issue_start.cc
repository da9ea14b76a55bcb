#include "messaging/issue_start.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/future.h"
#include "base/untrusted.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"

namespace ez::messaging {
namespace {

bool inserts_input(const std::optional<Template>& text, const std::string& name) {
  return text && std::ranges::any_of(text->expressions(), [&](const Expression& expression) {
           return std::ranges::any_of(expression.paths(), [&](const std::vector<std::string>& path) {
             return !path.empty() && path[0] == "inputs" && (path.size() == 1 || path[1] == name);
           });
         });
}

// A script refuses untrusted text, so anybody's comment could fail a run that inserts the input into one.
bool is_for_agents(const orchestration::Workflow& workflow, const std::string& input) {
  bool has_agents = !workflow.goal.is_null();
  for (const orchestration::Task& task : workflow.tasks) {
    const auto in_variable = [&](const auto& variable) { return inserts_input(variable.second, input); };
    if (inserts_input(task.run, input) || inserts_input(task.verify, input) ||
        std::ranges::any_of(task.env, in_variable))
      return false;
    has_agents = has_agents || task.prompt;
  }
  return has_agents;
}

bool inserts_issue_body(const std::string& source) {
  const auto text = Template::parse(source);
  return text.ok() && std::ranges::any_of(text->expressions(), [](const Expression& expression) {
           return strip(expression.source()) == "event.issue.body";
         });
}

std::string comments_text(const Value& issue) {
  const Value* comments = issue.find("comments");
  if (comments == nullptr || !comments->is_list() || comments->as_list().empty()) return "";
  std::string out = "\n\nComments on the issue, oldest first:";
  for (const Value& comment : comments->as_list()) {
    out.append("\n\n").append(comment.string_or("author", "")).append(" wrote:\n");
    out.append(comment.string_or("text", ""));
  }
  return out;
}

std::string title_label(const Value& issue) {
  constexpr std::string_view kMore = "…";
  std::string title = unmark_untrusted(std::string(issue.string_or("title", "")));
  std::ranges::replace(title, '\t', ' ');
  if (title.size() <= orchestration::kMaxLabelValueBytes) return title;
  return std::string(utf8_prefix(title, orchestration::kMaxLabelValueBytes - kMore.size())).append(kMore);
}

void add_start_label(core::pb::StartRun& start, std::string_view name, std::string_view value) {
  if (!orchestration::is_label_value(value)) return;
  core::pb::Label* added = start.add_labels();
  added->set_name(std::string(name));
  added->set_value(std::string(value));
}

}  // namespace

void add_pull_request(const TriggerSpec& spec, const Value& event, core::pb::StartRun& start) {
  const Value* request = event.find("pull_request");
  if (request == nullptr || spec.forge.is_null()) return;
  add_start_label(start, orchestration::kIssueTitleLabel, title_label(*request));
  add_start_label(start, orchestration::kTriggerLabel, spec.name);
  add_start_label(start, orchestration::kReviewLabel, event.string_or("review", ""));
}

Status add_issue(engine::Engine& engine, const TriggerSpec& spec, const Value& issue, Value& inputs,
                 core::pb::StartRun& start) {
  const auto label = std::bind_front(add_start_label, std::ref(start));
  label(orchestration::kIssueLabel,
        std::string(spec.forge.string_or("tracker", spec.forge.string_or("repository", ""))) + "#" +
            std::to_string(issue.int_or("number", 0)));
  label(orchestration::kIssueTitleLabel, title_label(issue));
  label(orchestration::kIssueAddressLabel, issue.string_or("url", ""));
  label(orchestration::kTriggerLabel, spec.name);

  const std::string comments = comments_text(issue);
  if (comments.empty()) return {};
  const auto find = [&](auto found) {
    engine.read([&spec, found](const core::State& state) {
      found(state.find_workflow(spec.name_space, spec.workflow, spec.version));
    });
  };
  const auto workflow = future_of<std::shared_ptr<const core::WorkflowVersion>>(find).get();
  EZ_TRY(workflow);
  bool appended = false;
  for (const auto& [name, source] : spec.inputs) {
    if (*workflow == nullptr || !inserts_issue_body(source) || !is_for_agents(*(*workflow)->definition, name))
      continue;
    inputs.set(name, std::string(inputs.string_or(name, "")) + comments);
    appended = true;
  }
  if (appended) label(orchestration::kLastCommentLabel, issue.string_or("last_comment", ""));
  return {};
}

}  // namespace ez::messaging
