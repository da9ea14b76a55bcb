#include "teamwork/notices/answer_links.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/json.h"
#include "core/command.pb.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"
#include "security/token_file.h"

namespace ez::teamwork {
namespace {

using security::Permission;

constexpr std::int64_t kLinkLifeMs = 7LL * 24 * 3'600'000;
constexpr std::size_t kLinkKeyBytes = 32;

Result<Notice> notice_of_link(const core::Run& run, const AnswerLink& link) {
  for (const Notice& notice : notices_of(run)) {
    if (notice.key == link.notice) return notice;
  }
  return Error(Code::WrongState, "this has been decided already");
}

core::pb::Command command_of_answer(const core::Run& run, const Notice& notice, const std::string& action,
                                    const std::string& text, const std::string& principal) {
  using core::pb::ControlTask;
  core::pb::Command command;
  const auto fill = [&](auto* body) {
    body->set_run(run.id.value);
    body->set_task(notice.task);
    body->set_principal(principal);
    return body;
  };
  if (action == "answer") {
    core::pb::TellTask* tell = fill(command.mutable_tell_task());
    tell->set_kind(core::pb::Said::ANSWER);
    tell->set_text(text);
    tell->set_question(run.tasks[run.find(notice.task)].get().conversation->question().number());
  } else {
    ControlTask* control = fill(command.mutable_control_task());
    control->set_action(action == "approve"  ? ControlTask::APPROVE
                        : action == "reject" ? ControlTask::REJECT
                                             : ControlTask::RETRY);
    control->set_comment(text);
  }
  return command;
}

}  // namespace

std::vector<std::string> answers_to(std::string_view kind) {
  if (kind == "approval") return {"approve", "reject"};
  if (kind == "conflict") return {"approve", "retry", "reject"};
  if (kind == "failure") return {"retry", "reject"};
  if (kind == "question") return {"answer"};
  return {};
}

Status AnswerLinks::open() {
  bool wanted = false;
  for (const ChannelSettings& channel : settings_.channels) {
    for (const std::string& role : channel.answer_as) {
      wanted = true;
      if (!ports_.authorizer.knows_role(role))
        return Error(Code::InvalidArgument,
                     "answer_as of the channel " + channel.name + ": there is no role " + role);
    }
  }
  if (!wanted) return {};
  const std::string path = ports_.data + "/notices.key";
  if (security::is_absent(path))
    EZ_TRY(security::replace_private_file(path, security::random_bytes(kLinkKeyBytes)));
  EZ_ASSIGN(key_, security::read_private_file(path));
  return key_.size() == kLinkKeyBytes ? Status() : Error(Code::KeyInvalid, path + " is damaged; remove it");
}

std::string AnswerLinks::signature(std::string_view claims) const {
  return to_base64url(security::hmac_sha256(key_, claims));
}

std::string AnswerLinks::make(const ChannelSettings& channel, RunId run, const Notice& notice) const {
  const std::string claims =
      to_base64url(to_json(Value(Value::Map{{"channel", channel.name},
                                            {"run", to_text(run)},
                                            {"notice", notice.key},
                                            {"until", system_clock().now_ms() + kLinkLifeMs}})));
  return ports_.url + "/v1/answer?token=" + claims + "." + signature(claims);
}

Result<AnswerLink> AnswerLinks::read(std::string_view token, const std::string& address) const {
  const Error refused(Code::Unauthenticated, "this link is not valid, or not any more");
  const auto dot = token.find('.');
  if (key_.empty() || dot == token.npos ||
      !security::same_secret(token.substr(dot + 1), signature(token.substr(0, dot))))
    return refused;
  EZ_ASSIGN(const Value claims, parse_json(from_base64url(token.substr(0, dot)).value_or("")));
  const auto channel =
      std::ranges::find(settings_.channels, text_at(claims, "channel"), &ChannelSettings::name);
  if (channel == settings_.channels.end() || claims.int_or("until", 0) < system_clock().now_ms())
    return refused;
  return AnswerLink{&*channel, parse_run_id(text_at(claims, "run")).value_or(RunId()),
                    text_at(claims, "notice"), address};
}

Status AnswerLinks::permit(const AnswerLink& link, const core::Run& run, Permission permission,
                           std::string_view role) const {
  const std::string& name_space = run.workflow->namespace_name;
  security::Principal principal;
  principal.id = "link:" + link.channel->name;
  for (const std::string& given : link.channel->answer_as) principal.roles.push_back({given, name_space});
  return ports_.authorizer.authorize({.principal = principal,
                                      .permission = permission,
                                      .name_space = name_space,
                                      .method = permission == Permission::kRunRead ? "GET" : "POST",
                                      .path = "/v1/answer",
                                      .address = link.address,
                                      .object = security::Object{run.definition().name, run.principal},
                                      .role = role});
}

Result<Value> AnswerLinks::facts(const AnswerLink& link) const {
  EZ_ASSIGN(const Cow<core::Run> run, ports_.find_run(link.run));
  EZ_TRY(permit(link, *run, Permission::kRunRead, ""));
  EZ_ASSIGN(const Notice notice, notice_of_link(*run, link));
  return notice_facts(ports_, *run, notice);
}

Status AnswerLinks::answer(const AnswerLink& link, const std::string& action, const std::string& text) {
  const std::lock_guard lock(answering_);
  EZ_ASSIGN(const Cow<core::Run> run, ports_.find_run(link.run));
  EZ_ASSIGN(const Notice notice, notice_of_link(*run, link));
  if (std::ranges::count(answers_to(notice.kind), action) == 0)
    return Error(Code::RequestInvalid, "action: is no answer to this " + notice.kind);
  if (text.size() > 4'096 || (action == "answer" && strip(text).empty()))
    return Error(Code::RequestInvalid, "text: must have 1 to 4096 bytes");
  const auto& approval = run->definition_of(run->tasks[run->find(notice.task)]).approval;
  const bool decides = action == "approve" || action == "reject";
  EZ_TRY(permit(link, *run, action == "retry" ? Permission::kRunControl : Permission::kApprovalDecide,
                decides && approval ? approval->role : ""));
  const std::string principal = "link:" + link.channel->name;
  const Value details(Value::Map{{"workflow", run->definition().name}, {"started_by", run->principal}});
  EZ_TRY(ports_.authorizer.audit().record({.principal = principal,
                                           .action = "task." + action,
                                           .resource = "task/" + to_text(run->id) + "/" + notice.task,
                                           .name_space = run->workflow->namespace_name,
                                           .address = link.address,
                                           .details = details}));
  return ports_.propose(command_of_answer(*run, notice, action, text, principal));
}

}  // namespace ez::teamwork
