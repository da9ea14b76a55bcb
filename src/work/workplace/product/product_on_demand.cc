#include "workplace/product/product_on_demand.h"

#include <netinet/in.h>
#include <poll.h>

#include "base/json.h"
#include "environments/place.h"

namespace ez::agents {

Result<std::unique_ptr<ProductOnDemand>> ProductOnDemand::open(Owner owner, SandboxSpec& spec) {
  EZ_ASSIGN(UniqueFd listener, environments::listen_in(spec.place, 0));
  sockaddr_in address{};
  socklen_t size = sizeof address;
  ::getsockname(listener.get(), reinterpret_cast<sockaddr*>(&address), &size);
  spec.environment.emplace_back("EZ_PRODUCT_STARTER", std::to_string(ntohs(address.sin_port)));
  std::unique_ptr<ProductOnDemand> self(new ProductOnDemand(std::move(owner), std::move(listener)));
  if (!self->stop_.valid()) return system_error(Code::IoFailed, Code::DiskFull, "eventfd", errno);
  self->thread_ = std::thread([raw = self.get()] {
    while (raw->wait_for(raw->listener_.get())) {
      const UniqueFd socket(::accept4(raw->listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
      if (socket.valid()) raw->serve(socket.get());
    }
  });
  return self;
}

ProductOnDemand::~ProductOnDemand() {
  if (!thread_.joinable()) return;
  stop_.notify();
  thread_.join();
}

bool ProductOnDemand::wait_for(int socket) const {
  pollfd watched[] = {{socket, POLLIN, 0}, {stop_.descriptor(), POLLIN, 0}};
  while (::poll(watched, 2, -1) < 0) {
    if (errno != EINTR) return false;
  }
  return watched[1].revents == 0;
}

void ProductOnDemand::serve(int socket) {
  // Both texts are shorter than the socket's buffer.
  const auto say = [socket](const std::string& text) {
    ::send(socket, text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  };
  const Result<RunningProduct*> product = owner_.start();
  Value answer(Value::Map{});
  if (!product.ok()) answer.set("error", product.error().message());
  if (product.ok() && *product != nullptr) answer.set("url", (*product)->url());
  say(to_json(answer) + "\n");
  if (!product.ok() || *product == nullptr) return;
  if (wait_for(socket)) say((*product)->report());
  owner_.stop();
}

}  // namespace ez::agents
