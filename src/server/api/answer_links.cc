// The page behind the link of a notice. Opening it decides nothing, since chats and mail filters open links.
#include "api/context.h"
#include "http/markup.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

void send_answer_page(Deferred& answer, const Result<std::string>& content) {
  answer.responder()
      .header("Referrer-Policy", "no-referrer")
      .header("Content-Security-Policy",
              "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
      .bytes(content.ok() ? 200 : info(content.error().code()).http_status, "text/html; charset=utf-8",
             "<!doctype html><html lang=en><meta name=viewport content='width=device-width'>"
             "<meta name=color-scheme content='light dark'><title>Ez Aigent</title>"
             "<style>body{font:1rem system-ui;max-width:48rem;margin:2rem auto;padding:0 1rem}"
             "pre{white-space:pre-wrap}input,button{font:inherit;padding:.5rem;margin:.25rem}</style>" +
                 (content.ok() ? *content : "<p>" + http::escape_markup(content.error().message())));
}

Result<std::string> answer_form(const teamwork::AnswerLinks& links, const teamwork::AnswerLink& link) {
  EZ_ASSIGN(const Value facts, links.facts(link));
  const auto fact = [&](std::string_view key) { return http::escape_markup(facts.string_or(key, "")); };
  // Enter presses the first button, and must not approve.
  std::string page = "<h1>" + fact("run") + " of " + fact("workflow") + ": " + fact("task") + "</h1><pre>" +
                     fact("message") + "</pre><pre>" + fact("changes") + "</pre><pre>" + fact("diff") +
                     "</pre><p>Cost so far: " + fact("cost") +
                     "<form method=post><button disabled hidden></button>" +
                     "<label>Your words <input name=text maxlength=1000></label>";
  for (const std::string& action : teamwork::answers_to(fact("kind")))
    page += "<button name=action value=" + action + ">" + action + "</button>";
  return page + "</form>";
}

Result<std::string> take_answer_form(teamwork::AnswerLinks& links, const teamwork::AnswerLink& link,
                                     const std::string& body) {
  EZ_ASSIGN(const http::Query form, http::Query::parse(body));
  const auto field = [&](std::string_view name) {
    return form.find(name) == nullptr ? "" : *form.find(name);
  };
  EZ_TRY(links.answer(link, field("action"), field("text")));
  return "<p>" + to_text(link.run) + " has your answer.";
}

Status follow_answer_link(Context& context, Request& request, const DeferredPtr& answer) {
  const std::string* token = request.query.find("token");
  if (context.services.teamwork == nullptr || token == nullptr)
    return Error(Code::Unauthenticated, "this is not the link of a notice");
  teamwork::AnswerLinks* links = &context.services.teamwork->links();
  const auto link = links->read(*token, request.peer_address);
  if (!link.ok()) {
    send_answer_page(*answer, link.error());
    return {};
  }
  transfer(
      context, answer, [answer, links, link, posts = request.method == Method::kPost, body = request.body] {
        send_answer_page(*answer, posts ? take_answer_form(*links, *link, body) : answer_form(*links, *link));
      });
  return {};
}

}  // namespace

void add_answer_link_routes(Router& router, Context& context) {
  for (const Method method : {Method::kGet, Method::kPost}) {
    Route route;
    route.method = method;
    route.pattern = "/v1/answer";
    route.summary =
        method == Method::kGet ? "The page behind the link of a notice" : "Answer by the link of a notice";
    route.body_limit = kSmallBody;
    route.handler = handler(context, std::bind_front(follow_answer_link, std::ref(context)));
    router.add(std::move(route));
  }
}

}  // namespace ez::api
