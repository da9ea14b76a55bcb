// A place: where all commands of one attempt meet. It shows prepared folders as the attempt's own, and has a
// loopback of its own.
//
// A place is a mount and a network namespace, for an ordinary user in a user namespace, held by descriptors:
// no process lives in it. Commands enter it one by one; when the last descriptor closes, also because this
// process was killed, the kernel takes all of it away. In a mount of it, what lies in `below` is read and
// never written: changes go to the attempt's own folder (overlayfs).
//
// Inside, users and groups have their own numbers, so that git finds the files that it left. Renaming a
// folder of `below` gives EXDEV, as between two disks: mv, npm and pip copy instead.
//
// Threads: a Place is immutable after make(), which any thread may call.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/place_door.h"
#include "base/result.h"
#include "base/unique_fd.h"
#include "environments/cloning.h"

namespace ez::environments {

class FuseOverlay;

struct PlaceMount {
  std::string below;       // never written; nobody changes it while the place is there
  std::string changes;     // holds what differs; of this mount alone, and not on an overlay itself
  std::string work;        // an empty folder on the file system of `changes`, for the kernel
  std::string at;          // a folder; inside of the place it shows the two as one
  std::string above = "";  // one more layer that is never written, over `below`; empty: none
};

// The calling process, which has one thread and shares its working directory with nobody, enters; that
// directory is / afterwards. 0, or the number of the error. Async-signal-safe.
[[nodiscard]] int enter_place(const PlaceDoor& door);

// TCP sockets of these address families (AF_INET, AF_INET6) in the network behind that door, which needs no
// mounts. Whoever binds or connects them does so in there. SANDBOX_UNAVAILABLE.
inline constexpr std::size_t kMaxSockets = 250;  // the kernel hands over 253 descriptors at once
[[nodiscard]] Result<std::vector<UniqueFd>> sockets_in(const PlaceDoor& door,
                                                       const std::vector<int>& families);

// Empties the `work` folder of a mount that has ended. The kernel leaves folders in it that nobody may look
// into, and refuses to use it a second time.
void clear_work(const std::string& folder);

// A socket that listens at that port of IPv4 behind a door. SANDBOX_UNAVAILABLE, for example because the port
// is taken.
[[nodiscard]] Result<UniqueFd> listen_in(const PlaceDoor& door, std::uint16_t port);

class Place {
 public:
  // SANDBOX_UNAVAILABLE: this machine does not allow it, with the step that failed. IO_FAILED.
  [[nodiscard]] static Result<Place> make(const std::vector<PlaceMount>& mounts,
                                          Cloning by = Cloning::kOverlay);

  // Whether places work with `changes` below that folder, by making one and using it. SANDBOX_UNAVAILABLE.
  [[nodiscard]] static Status probe(const std::string& folder, Cloning by = Cloning::kOverlay);

  [[nodiscard]] PlaceDoor door() const { return {user_.get(), mounts_.get(), network_.get()}; }

  // A mount as this process can reach it from outside: "/proc/self/fd/N/.". Good for the file calls of this
  // process; a path for others, or one that is resolved, leads to the empty folder `at`.
  [[nodiscard]] std::string seen(std::size_t mount) const;

 private:
  std::vector<std::shared_ptr<FuseOverlay>> servers_;  // end after the mounts
  UniqueFd user_;
  UniqueFd mounts_;
  UniqueFd network_;
  std::vector<UniqueFd> folders_;
};

}  // namespace ez::environments
