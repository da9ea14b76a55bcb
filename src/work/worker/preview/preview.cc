#include "worker/preview/preview.h"

#include "worker/preview/tunnels.h"
#include "workplace/product/running_product.h"
#include "workplace/visit.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kProductLook{100};

Status serve_product(Workplace& place, http::Client& server, const std::string& host) {
  const Job& job = place.job();
  EZ_ASSIGN(RunningProduct* const product, place.start_product());
  if (product == nullptr) return no_product();
  const bool is_renamed = !host.empty() && product->refuses_host(host);
  if (is_renamed) job.log.note("the product refuses the host " + host + ", so it gets " + product->host());
  const PreviewTunnels tunnels(server, job.item.workspace.key, is_renamed ? product->host() : "",
                               [product] { return product->connect(); });
  while (!job.cancel.wait_for(kProductLook)) {
    if (product->ended()) return Error(Code::ProductFailed, product->report());
    if (const auto left = job.time_left(); left && left->count() <= 0) return job.timed_out();
    if (const std::optional<Error> why = tunnels.given_up()) return why->in("a tunnel to the server");
  }
  return Error(Code::TaskCancelled, "the preview was stopped");
}

Status show_preview(const Job& job, http::Client& server) {
  // It fails for a run whose preview the server no longer knows.
  http::ClientRequest claim =
      preview_request(http::Method::kPost, "/v1/work/preview", job.item.workspace.key);
  claim.cancellation = &job.cancel;
  EZ_ASSIGN(const http::ClientAnswer claimed, server.send(claim));
  const std::string host(claimed.headers.find(http::kPreviewHostHeader).value_or(""));
  if (lacks_product(job.item)) return no_product();
  return visit_tree(job, {view_of(job.item, job.item.workspace.base), /*certain=*/true},
                    [&](Workplace& place) { return serve_product(place, server, host); })
      .status;
}

}  // namespace

protocol::TaskResult run_preview(const Job& job, http::ClientOptions server) {
  protocol::TaskResult result = unfinished_result(job);
  server.max_connections = kMaxPreviewTunnels;
  const auto client = http::Client::create(std::move(server));
  conclude(job, client.ok() ? show_preview(job, **client) : client.error(), result);
  return result;
}

}  // namespace ez::agents
