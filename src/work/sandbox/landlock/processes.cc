#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "sandbox/landlock/handlers.h"

namespace ez::agents::landlock {
namespace {

constexpr std::size_t kMaxSegments = 64;
constexpr int kIoPriorityOfProcess = 1;

// As kill(2) reads it. The command has a session of its own, so none of its groups has a member outside.
Answer check_target(const Tracer& tracer, long target) {
  const auto is_member = [target](pid_t process) { return ::getpgid(process) == -target; };
  const bool is_own = target == 0 || (target > 0 ? tracer.owns(static_cast<pid_t>(target))
                                                 : tracer.owns(static_cast<pid_t>(-target)) ||
                                                       std::ranges::any_of(tracer.processes(), is_member));
  return is_own ? kProceed : Answer(-ESRCH);
}

struct Segments {
  std::set<int> ids;
  ~Segments() {
    for (const int id : ids) ::shmctl(id, IPC_RMID, nullptr);
  }
};

// PostgreSQL needs one segment. Keys are ignored, because all processes of the machine share them.
void handle_segments(Tracer& tracer) {
  const auto own = std::make_shared<Segments>();  // of these handlers
  tracer.handle("shmget", [own](Call& call) -> Answer {
    if (call.integer(0) != IPC_PRIVATE && (call.integer(2) & IPC_CREAT) == 0) return -ENOENT;
    std::erase_if(own->ids, [](int id) {
      shmid_ds info{};
      return ::shmctl(id, IPC_STAT, &info) != 0;
    });
    if (own->ids.size() >= kMaxSegments) return -ENOSPC;
    const int id = ::shmget(IPC_PRIVATE, call.arguments[1], 0600);
    if (id < 0) return -errno;
    own->ids.insert(id);
    return id;
  });
  tracer.handle("shmctl", [own](Call& call) {
    return own->ids.contains(call.integer(0)) ? kProceed : Answer(-EINVAL);
  });
  tracer.handle("shmat", [own](Call& call) {
    const bool may_cover_pinned = (call.integer(2) & SHM_REMAP) != 0;
    return own->ids.contains(call.integer(0)) && !may_cover_pinned ? kProceed : Answer(-EINVAL);
  });
}

}  // namespace

void handle_processes(World& world) {
  Tracer& tracer = world.tracer;
  const auto target_in = [&tracer](std::size_t index) {
    return [&tracer, index](Call& call) { return check_target(tracer, call.integer(index)); };
  };
  for (const char* name :
       {"tkill", "tgkill", "rt_sigqueueinfo", "rt_tgsigqueueinfo", "pidfd_open", "prlimit64",
        "sched_setaffinity", "sched_setparam", "sched_setscheduler", "sched_setattr"})
    tracer.handle(name, target_in(0), {argument_is_set(0)});
  tracer.handle("kill", [&tracer](Call& call) -> Answer {
    if (call.integer(0) != -1) return check_target(tracer, call.integer(0));
    for (const pid_t process : tracer.processes()) {
      if (process != call.process) ::kill(process, call.integer(1));
    }
    return 0;
  });
  const auto priority = [&tracer](int of_process) {
    return [&tracer, of_process](Call& call) {
      return call.integer(0) == of_process ? check_target(tracer, call.integer(1)) : Answer(-EPERM);
    };
  };
  tracer.handle("setpriority", priority(PRIO_PROCESS));
  tracer.handle("ioprio_set", priority(kIoPriorityOfProcess));
  // The owner of a descriptor gets signals.
  tracer.handle("fcntl", target_in(2), {argument_is(1, F_SETOWN)});
  tracer.refuse("fcntl", EINVAL, {argument_is(1, F_SETOWN_EX)});
  tracer.refuse("ioctl", ENOTTY, {argument_is(1, FIOSETOWN), argument_is(1, SIOCSPGRP)});
  for (const char* name : {"pidfd_send_signal", "semget", "semop", "semtimedop", "semctl", "msgget", "msgsnd",
                           "msgrcv", "msgctl", "mq_open", "mq_unlink"})
    tracer.refuse(name, ENOSYS);
  handle_segments(tracer);
}

}  // namespace ez::agents::landlock
