#include "teamwork/notices/channel.h"

#include "base/json.h"
#include "http/markup.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

// What is empty leaves no gap.
Result<std::string> notice_text(const Template& form, const Value& facts) {
  const Variables variables = [&](std::string_view name) { return facts.find(name); };
  EZ_ASSIGN(std::string text, form.render(variables, Template::Quoting::kPlain));
  for (auto at = text.find("\n\n\n"); at != text.npos; at = text.find("\n\n\n", at)) text.erase(at, 1);
  return text;
}

class WebhookChannel final : public Channel {
 public:
  WebhookChannel(const Ports& ports, const ChannelSettings& settings)
      : ports_(ports),
        settings_(settings),
        guard_({.kind = "notices", .name = settings.name, .timeout = std::chrono::seconds(10)}) {}

  Status send(const core::Run&, const Notice& notice, const Template& form, Value facts) override {
    EZ_ASSIGN(const std::string text, notice_text(form, facts));
    facts.set("id", notice.key);
    facts.set("text", text);
    EZ_ASSIGN(CallGuard::Call call, guard_.begin());
    http::WebRequest request;
    request.url = settings_.url.value();
    request.body = settings_.type == "slack" ? http::slack_message(text) : to_json(facts);
    request.timeout = request.idle_timeout = call.timeout();
    request.max_answer_bytes = 64 * 1024;
    request.cancel = &ports_.stop;
    const auto answer = web_.send(request);
    const std::string problem = answer.ok() ? "it answers with status " + std::to_string(answer->status)
                                            : "no answer (" + std::string(answer.error().name()) + ")";
    if (!answer.ok() || answer->status == 429 || answer->status >= 500) {
      call.failed(problem);
      return Error(Code::ServerUnreachable, problem);
    }
    call.succeeded();
    return answer->status < 300 ? Status() : Error(Code::RequestInvalid, problem);
  }

 private:
  const Ports& ports_;
  const ChannelSettings& settings_;
  CallGuard guard_;
  http::Web web_{"ez", 1};
};

class MailChannel final : public Channel {
 public:
  MailChannel(const Ports& ports, const ChannelSettings& settings) : ports_(ports), settings_(settings) {}

  Status send(const core::Run&, const Notice&, const Template& form, Value facts) override {
    EZ_ASSIGN(const std::string text, notice_text(form, facts));
    const std::string subject = text.substr(0, text.find('\n'));
    http::MailRoute route = settings_.mail;
    route.url = settings_.url.value();
    route.password = settings_.password.value();
    return http::send_mail(route, http::mail_message(route, subject, text, system_clock().now_ms()),
                           ports_.stop);
  }

 private:
  const Ports& ports_;
  const ChannelSettings& settings_;
};

class IssueChannel final : public Channel {
 public:
  explicit IssueChannel(const Ports& ports) : ports_(ports) {}

  Status send(const core::Run& run, const Notice& notice, const Template& form, Value facts) override {
    const std::string& issue = *orchestration::find_label(run.get_labels(), orchestration::kIssueLabel);
    const auto [repository, number] = orchestration::issue_place(issue);
    EZ_ASSIGN(const auto project, ports_.forges.issues(run.workflow->namespace_name, repository));
    EZ_ASSIGN(const std::string account, project->connection().account());
    EZ_ASSIGN(const auto comments, project->issue_comments(number));
    if (has_mark(comments, account, notice.key)) return {};
    // Whoever wrote the issue reads this: work that nobody has approved stays behind the link.
    facts.set("diff", "");
    facts.set("changes", "\n\n" + code_block(text_at(facts, "changes")));
    if (notice.kind == "question") {
      facts.set("message", "\n\n" + inert_markdown(notice.message, SIZE_MAX));
    } else if (notice.kind != "stopped") {
      facts.set("message", "\n\n" + code_block(notice.message));
    }
    EZ_ASSIGN(std::string text, notice_text(form, facts));
    if (notice.kind == "question" &&
        orchestration::find_label(run.get_labels(), orchestration::kTriggerLabel) != nullptr)
      text += "\nYou can also answer with a comment here.";
    if (notice.kind == "stopped" && !text_at(facts, "requests").empty())
      text += "\nez no longer follows the pull request, and leaves it open.";
    return project->comment_on_issue(number, with_mark(text, notice.key));
  }

 private:
  const Ports& ports_;
};

}  // namespace

std::unique_ptr<Channel> make_channel(const Ports& ports, const ChannelSettings& settings) {
  if (settings.type == "issue") return std::make_unique<IssueChannel>(ports);
  if (settings.type == "email") return std::make_unique<MailChannel>(ports, settings);
  return std::make_unique<WebhookChannel>(ports, settings);
}

}  // namespace ez::teamwork
