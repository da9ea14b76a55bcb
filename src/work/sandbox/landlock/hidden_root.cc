#include <sys/stat.h>

#include <cerrno>
#include <cstddef>

#include "sandbox/landlock/handlers.h"

namespace ez::agents::landlock {

void hide_root(World& world) {
  Tracer& tracer = world.tracer;
  for (const char* name : {"getuid", "geteuid"}) tracer.handle(name, [](Call&) { return kUserForRoot; });
  tracer.handle("getresuid", [](Call& call) {
    for (std::size_t i = 0; i < 3; ++i) {
      if (!call.write(call.arguments[i], bytes_of(kUserForRoot))) return -EFAULT;
    }
    return 0;
  });
  for (const char* name : {"setuid", "setreuid", "setresuid"}) {
    tracer.handle(name, [](Call& call) {
      for (std::uint64_t& user : call.arguments) user = static_cast<uid_t>(user) == kUserForRoot ? 0 : user;
      return kProceed;
    });
  }
  const auto owner_in = [](std::size_t index, std::size_t offset) {
    return [index, offset](Call& call) {
      call.on_success = [&call, at = call.arguments[index] + offset](long result) {
        if (uid_t owner = 0; call.read(at, &owner, sizeof owner) && owner == 0)
          call.write(at, bytes_of(kUserForRoot));
        return result;
      };
      return kProceed;
    };
  };
  for (const char* name : {"stat", "lstat", "fstat"})
    tracer.handle(name, owner_in(1, offsetof(struct stat, st_uid)));
  tracer.handle("newfstatat", owner_in(2, offsetof(struct stat, st_uid)));
  tracer.handle("statx", owner_in(4, offsetof(struct statx, stx_uid)));
}

}  // namespace ez::agents::landlock
