#include "http/inner_call.h"

#include <utility>

#include "http/exchange.h"
#include "http/problem.h"
#include "http/shard.h"
#include "security/calling_agent.h"

namespace ez::http {

// Posted to the loop twice: to begin, and to end.
class InnerCall::State final : public LoopTask, public ExchangeOwner {
 public:
  State(Shard& shard, InnerRequest asked, Done given)
      : loop(shard.loop()), done(std::move(given)), shared_(shard.shared()), asked_(std::move(asked)) {}

  void run_on_loop() override {
    if (!std::exchange(begun_, true)) {
      if (const Status sent = dispatch(); !sent.ok()) done(sent.error());
    } else if (exchange_) {
      exchange_->gone();
    }
  }

  void exchange_ready() override {
    std::optional<Answer> answer = exchange_->take_answer();
    if (!answer) return;
    if (answer->stream || answer->source || answer->take)
      return done(Error(Code::Internal, asked_.target + " answers with a stream"));
    exchange_->finish();
    if (answer->render) answer->body = answer->render();
    if (answer->status >= 400)
      return done(error_of_answer(answer->status, answer->content_type, answer->body));
    done(std::move(answer->body));
  }

  const std::shared_ptr<EventLoop> loop;
  const Done done;

 private:
  Status make_request(Request& request) {
    EZ_ASSIGN(const Target target, split_target(asked_.target));
    EZ_ASSIGN(request.query, Query::parse(target.query));
    if (request.query.find("namespace") == nullptr) {
      EZ_ASSIGN(request.query, Query::parse(std::string(target.query) +
                                            "&namespace=" + percent_encode(asked_.outer.name_space)));
    }
    request.method = asked_.method;
    request.path = target.path;
    request.prefix = shared_.options.prefix;
    request.id = asked_.outer.request_id;
    request.peer_address = asked_.outer.address;
    request.headers.add("Content-Type", "application/json");
    request.body = std::move(asked_.body);
    const auto match = shared_.router.match(request.method, request.path, request.parameters);
    if (const auto* missing = std::get_if<Router::Missing>(&match)) return missing->error;
    request.route = std::get<Router::Found>(match).route;
    if (request.body.size() <= request.route->body_limit) return {};
    return Error(Code::PayloadTooLarge,
                 "the body has more than " + std::to_string(request.route->body_limit) + " bytes");
  }

  Status dispatch() {
    Request request;
    EZ_TRY(make_request(request));
    if (shared_.options.before_gate) EZ_TRY(shared_.options.before_gate(request));
    // A client without a name is still a client.
    if (asked_.client == "") asked_.client = security::client_label("");
    EZ_TRY(shared_.gate.admit_inner(request, asked_.outer, asked_.client.value_or(""),
                                    shared_.options.authority.get()));
    exchange_ = std::make_shared<Exchange>(loop, this, request.id);
    try {
      request.route->handler(request, Responder(exchange_));
    } catch (const std::exception&) {
      // Unwinding dropped the Responder, which answered 500 INTERNAL unless the handler had handed it on.
    }
    return {};
  }

  const ServerShared& shared_;  // valid while the loop runs
  InnerRequest asked_;
  std::shared_ptr<Exchange> exchange_;
  bool begun_ = false;
};

InnerCall::InnerCall(const Server& server, InnerRequest request, Done done)
    : state_(std::make_shared<State>(server.first_shard(), std::move(request), std::move(done))) {
  if (!state_->loop->post(state_)) state_->done(Error(Code::ShuttingDown, "the server is stopping"));
}

InnerCall::~InnerCall() { (void)state_->loop->post(state_); }

}  // namespace ez::http
