// Which product a tree has, and which commands want it: those whose text names `EZ_PRODUCT_URL` or
// `ez-accept` (docs/agents/product.md).
//
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "orchestration/file/environment.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

inline constexpr std::string_view kProductVariable = "EZ_PRODUCT_URL";

struct FoundProduct {
  orchestration::Product product;
  std::string by;  // what says so, for messages
};

// That of the item's environment, of the tree's own file, or of a usual project. Read from the working tree,
// so that an agent sees its own changes. Nullopt: there is none. PRODUCT_FAILED: the file is not valid.
[[nodiscard]] Result<std::optional<FoundProduct>> find_product(const protocol::WorkItem& item,
                                                               const std::string& tree);
// Whether the item's base commit is known to have none, which needs no workspace to tell.
[[nodiscard]] bool lacks_product(const protocol::WorkItem& item);
// It is started by `ez-join`, which lies beside `ez-accept`.
[[nodiscard]] bool is_joined(const orchestration::Product& product);
// PRODUCT_FAILED, for who needs one.
[[nodiscard]] Error no_product();

struct ProductUse {
  bool address = false;     // it reads the variable
  bool acceptance = false;  // it runs `ez-accept`
  bool live = false;        // it sets the variable
};
[[nodiscard]] ProductUse product_use_of(std::string_view command);
// The task gives the address of a product that runs elsewhere.
[[nodiscard]] bool names_live_product(const protocol::WorkItem& item);

// `ez-accept`, below a Workplace::ez_dir(). IO_FAILED, DISK_FULL.
[[nodiscard]] Status write_acceptance_tools(const std::string& ez_dir);
// For a command whose variables are complete.
void show_acceptance_tools(const std::string& ez_dir, SandboxSpec& spec);

}  // namespace ez::agents
