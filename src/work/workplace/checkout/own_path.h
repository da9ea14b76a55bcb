// Runs a command with the tree at the path of the person's checkout, which compilers' outputs name (ADR 314).
#pragma once

#include "git/workspace/workspace.h"

namespace ez::agents {

// Whether a mount at that path of the sandbox would follow a link that a command or the tree has made.
[[nodiscard]] bool is_behind_link(const Workspace& workspace, const std::string& target);

// False: the sandbox needs the path `top` for something else.
[[nodiscard]] bool is_own_path_free(const Workspace& workspace, const std::string& top,
                                    const std::vector<std::string>& shown, const SandboxSpec& spec);
// /workspace becomes a link to `top`. False: that path is not free, and `spec` is unchanged.
bool move_to_own_path(const Workspace& workspace, const std::string& top,
                      const std::vector<std::string>& shown, SandboxSpec& spec);

// Replaces `top` by /workspace in a stream of output, so that its readers know one path.
class OwnPathFilter {
 public:
  explicit OwnPathFilter(const std::string& top) : prefix_(top + "/") {}

  // Holds back an end that may be the start of the path.
  [[nodiscard]] std::string feed(std::string_view bytes);
  [[nodiscard]] std::string flush() { return std::exchange(held_, ""); }

 private:
  std::string prefix_, held_;
  bool is_in_path_ = false;  // the current word has a slash before a name
  char last_ = ' ';
};

}  // namespace ez::agents
