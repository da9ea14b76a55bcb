// Starts the product when `ez-accept` asks for it, and stops it when that ends. So the other parts of a
// script, such as tests that use the product's port, do not meet it.
//
// `ez-accept` connects to a port of the workplace's loopback and reads one JSON line: {"url"}, {"error"}, or
// {} where there is no product. When it has closed its side, it reads RunningProduct::report() to the end.
//
// Threads: one of its own, which calls the owner while that waits for the command.
#pragma once

#include <functional>
#include <memory>
#include <thread>

#include "base/wake.h"
#include "workplace/product/running_product.h"

namespace ez::agents {

class ProductOnDemand {
 public:
  struct Owner {
    std::function<Result<RunningProduct*>()> start;  // null: there is none
    std::function<void()> stop;
  };

  // `spec`: of the command, in the workplace's network; it is told the port. SANDBOX_UNAVAILABLE.
  [[nodiscard]] static Result<std::unique_ptr<ProductOnDemand>> open(Owner owner, SandboxSpec& spec);
  ~ProductOnDemand();
  ProductOnDemand(const ProductOnDemand&) = delete;
  ProductOnDemand& operator=(const ProductOnDemand&) = delete;

 private:
  ProductOnDemand(Owner owner, UniqueFd listener)
      : owner_(std::move(owner)), listener_(std::move(listener)) {}

  // False: this is being destroyed.
  [[nodiscard]] bool wait_for(int socket) const;
  void serve(int socket);

  const Owner owner_;
  const UniqueFd listener_;
  Wake stop_;
  std::thread thread_;
};

}  // namespace ez::agents
