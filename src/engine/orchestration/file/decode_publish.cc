// `publish`: its keys as one flat map, and the tasks that it adds.
#include "config/text.h"
#include "orchestration/file/decoder.h"
#include "orchestration/file/schema.h"
#include "orchestration/publishing.h"

namespace ez::orchestration {
namespace {

class PublishReader {
 public:
  explicit PublishReader(Decoder& decoder) : decoder_(decoder) {}

  void read(NodeId node, Workflow& workflow) {
    const auto publish = map_at(node, "publish");
    if (!publish) return;
    if (!publish->key("pull_request"))
      decoder_.error(node, "`publish` needs `pull_request`", "Write `publish: {pull_request: {}}`.");
    if (const auto request = map_at(publish->get("pull_request"), "publish.pull_request"))
      read_request(*request);
    if (const auto follow_up = map_at(publish->get("follow_up"), "publish.follow_up"))
      read_follow_up(*follow_up);
    read_texts(*publish, "co_authors", "co_authors: [Ada <ada@example.org>]");
    for (const Task& task : workflow.tasks) {
      if (task.id.starts_with(kPublishingPrefix))
        decoder_.error(node, "`publish` adds tasks whose ids begin with `pr-`",
                       "Rename " + in_quotes(task.id) + ".");
    }
    if (decoder_.has_errors()) return;
    rules_.set("for_ms", for_ms_);
    workflow.publish = rules_;
    add_publishing_tasks(workflow, follow_up_);
    if (workflow.tasks.size() > kMaxTasks)
      decoder_.error(node, "with those of `publish` there are too many tasks", "", Code::WorkflowTooLarge);
    if (publish->get("follow_up") && follow_up_.tries > 0 && !workflow.find_task(review_task(1))) {
      decoder_.error(*publish->key("follow_up"), "no agent that writes could follow up",
                     "Write `follow_up: {agent: {type: claude}}`.");
    }
  }

 private:
  std::optional<Fields> map_at(std::optional<NodeId> node, const std::string& place) {
    if (!node) return std::nullopt;
    if (decoder_.tree.kind(*node) == SourceTree::Kind::kMap)
      return Fields(decoder_, *node, in_quotes(place), schema_keys("workflow." + place));
    decoder_.error(*node, in_quotes(place) + " must be a map",
                   "Write `publish: {pull_request: {draft: true}, follow_up: {tries: 0}}`.");
    return std::nullopt;
  }

  void read_texts(const Fields& fields, std::string_view key, const std::string& example) {
    Value texts;
    for (const NodeId node : fields.read_list(key, key == "allow" ? 200 : 20, example)) {
      const std::string_view text = decoder_.tree.text(node);
      if (!decoder_.tree.is_scalar(node) || text.empty() || text.size() > 200 ||
          (key == "co_authors" && !config::is_git_person(text)))
        decoder_.error(node, in_quotes(key) + " cannot hold " + in_quotes(text), "Write `" + example + "`.");
      texts.push(text);
    }
    if (!texts.is_null()) rules_.set(key, texts);
  }

  void read_request(const Fields& fields) {
    for (const std::string_view key : {"title", "body"}) {
      std::optional<Template> text;
      fields.read_template(key, text, Scope{Scope::kNoTask, false, "`pull_request`"});
      if (text) rules_.set(key, text->source());
    }
    for (const std::string_view key : {"base", "remote"}) {
      std::string name;
      fields.read_text(key, name, 200);
      if (name.find("${{") != name.npos)
        decoder_.error(*fields.get(key), in_quotes(key) + " takes no expression",
                       "The workflow's own `base` does.");
      if (!name.empty()) rules_.set(key, name);
    }
    for (const std::string_view key : {"draft", "stacked"}) {
      bool on = false;
      fields.read_bool(key, on);
      if (on) rules_.set(key, true);
    }
    for (const std::string_view key : {"screenshots", "upstream"}) {
      bool on = true;
      fields.read_bool(key, on);
      if (!on) rules_.set(key, false);
    }
    read_texts(fields, "labels", "labels: [bug]");
    read_texts(fields, "reviewers", "reviewers: [ada]");
  }

  void read_follow_up(const Fields& fields) {
    fields.read_uint("tries", follow_up_.tries, 0, kMaxFollowUps);
    fields.read_duration("for", for_ms_, 1'000, false);
    fields.read_script("verify", follow_up_.verify, Scope{Scope::kNoTask, false, "`follow_up.verify`"});
    read_texts(fields, "allow", "allow: [ada]");
    read_texts(fields, "bots", "bots: ['review-tool[bot]']");
    read_texts(fields, "ignore_checks", "ignore_checks: [coverage/*]");
    if (!fields.get("agent")) return;
    read_agent(decoder_, fields, follow_up_.agent.emplace());
    if (follow_up_.agent->type == "exec" || follow_up_.agent->type == kAutoType)
      decoder_.error(*fields.get("agent"), "`follow_up` needs one agent type that takes prompts",
                     "Write `agent: {type: claude}`.");
  }

  Decoder& decoder_;
  Value rules_;
  FollowUp follow_up_;
  std::int64_t for_ms_ = kUsualFollowingMs;
};

}  // namespace

void read_publish(Decoder& decoder, const Fields& fields, Workflow& workflow) {
  const auto node = fields.get("publish");
  if (!node) return;
  if (!workflow.repository)
    decoder.error(*fields.key("publish"), "`publish` has no meaning without `repository`",
                  "Set `repository`.");
  PublishReader(decoder).read(*node, workflow);
}

}  // namespace ez::orchestration
