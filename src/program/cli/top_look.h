// `ez top`: one look at the server.
#pragma once

#include <string>

#include "cli/api_port.h"
#include "cli/top_view.h"

namespace ez::cli {

// What a look at the server wants to see.
struct TopLook {
  bool finished = false;
  std::string open_run;
  bool operator==(const TopLook&) const = default;
};

// What the server refuses is empty; the first reason is in `failure`. Fails if the server goes away at any
// request.
[[nodiscard]] Result<TopData> look_at(Api& api, const std::string& server, const TopLook& look,
                                      const TopData& before);
// For a screen: where look_at fails, the result is `before`, with its time and that reason.
[[nodiscard]] TopData look_again(Api& api, const std::string& server, const TopLook& look,
                                 const TopData& before);

}  // namespace ez::cli
