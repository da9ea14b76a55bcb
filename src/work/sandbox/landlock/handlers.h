// What the tracer does in place of each namespace. Each function adds its handlers, which refer to `world`.
#pragma once

#include <netinet/in.h>

#include "sandbox/landlock/file_view.h"
#include "sandbox/landlock/tracer.h"

namespace ez::agents::landlock {

// Root appears as this user, because PostgreSQL, Claude Code and others refuse to run as root.
inline constexpr uid_t kUserForRoot = 1000;

struct World {
  FileView view;
  Tracer tracer{};
  in_addr_t loopback = 0;  // environments/loopback.h
  bool has_network = false;
  bool hides_root = false;

  // A path as that call means it, relative to the descriptor `folder`.
  [[nodiscard]] FileView::Found find(const Call& call, int folder, const std::string& path,
                                     bool follow) const;
};

// Paths lead where the view says.
void handle_paths(World& world);
// So do the interpreters of scripts.
void handle_programs(World& world);
// Landlock does not guard modes, owners, times and attributes. They change only in writable mounts.
void handle_metadata(World& world);
// No Unix socket of the machine is reached, and without a network only the sandbox's own loopback address.
void handle_sockets(World& world);
// Signals, limits, priorities and System V memory reach only the sandbox's own processes.
void handle_processes(World& world);
// After handle_paths().
void hide_root(World& world);

}  // namespace ez::agents::landlock
