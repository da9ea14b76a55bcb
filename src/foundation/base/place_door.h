// The way into a place (environments/place.h): its namespaces, by descriptors that whoever made it holds.
// Plain numbers, because a process uses them between vfork and exec.
#pragma once

namespace ez {

struct PlaceDoor {
  int user = -1;  // -1: the place has the user namespace of this process
  int mounts = -1;
  int network = -1;
  [[nodiscard]] bool open() const { return mounts >= 0; }
};

}  // namespace ez
