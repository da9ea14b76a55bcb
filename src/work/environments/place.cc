#include "environments/place.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "config/sandbox_choice.h"
#include "environments/added_mount.h"
#include "environments/fuse_overlay.h"
#include "environments/lent_namespaces.h"
#include "environments/loopback.h"

namespace ez::environments {
namespace {

constexpr std::size_t kMaxMounts = 100;
constexpr std::size_t kMaxDescriptors = kMaxSockets;

struct MountTexts {
  std::string at;
  std::string options;
};

// All that the child needs, prepared before vfork: until it ends, the child shares our memory and may neither
// allocate nor take a lock.
struct Plan {
  bool own_user = false;
  std::string users;
  std::string groups;
  std::vector<MountTexts> mounts;
  bool by_fuse = false;
  PlaceDoor door;  // of namespaces that are there already
  std::vector<int> families;
  int answer = -1;  // the socket that takes the descriptors
  bool refused_namespaces = false;
  const char* failed = nullptr;
  int error = 0;
};

[[noreturn]] void give_up(Plan& plan, const char* step) {
  plan.failed = step;
  plan.error = errno;
  ::_exit(1);
}

void write_text(Plan& plan, const char* path, const char* text, std::size_t size) {
  const int file = ::open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0 || ::write(file, text, size) != static_cast<ssize_t>(size)) give_up(plan, path);
  ::close(file);
}

void hand_over(Plan& plan, const int* descriptors, std::size_t count) {
  char byte = 1;
  iovec data{&byte, 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int) * kMaxDescriptors)] = {};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = CMSG_SPACE(sizeof(int) * count);
  cmsghdr* header = CMSG_FIRSTHDR(&message);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof(int) * count);
  std::memcpy(CMSG_DATA(header), descriptors, sizeof(int) * count);
  if (::sendmsg(plan.answer, &message, 0) != 1) give_up(plan, "handing it over");
}

void start_loopback(Plan& plan) {
  const int any = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  ifreq request{};
  std::memcpy(request.ifr_name, "lo", 3);
  request.ifr_flags = IFF_UP | IFF_RUNNING;
  if (any < 0 || ::ioctl(any, SIOCSIFFLAGS, &request) != 0) give_up(plan, "its loopback");
  ::close(any);
}

// The device from which a server of ours will answer. It has to be opened in the user namespace of the mount.
int mount_fuse(Plan& plan, const MountTexts& mount) {
  const int device = ::open("/dev/fuse", O_RDWR | O_CLOEXEC);
  if (device < 0) give_up(plan, "/dev/fuse");
  char options[256] = {};
  const std::size_t size = mount.options.copy(options, sizeof options / 2);
  std::to_chars(options + size, options + sizeof options - 1, device);
  if (::mount("fuse-overlayfs", mount.at.c_str(), "fuse", MS_NOSUID | MS_NODEV, options) != 0)
    give_up(plan, "a mount of FUSE");
  return device;
}

void enter(Plan& plan) {
  errno = enter_place(plan.door);
  if (errno != 0) give_up(plan, "entering the place");
}

void make_namespaces(Plan& plan) {
  if (::unshare(CLONE_NEWNS | CLONE_NEWNET | (plan.own_user ? CLONE_NEWUSER : 0)) != 0)
    give_up(plan, plan.own_user ? "a user namespace" : "a mount namespace");
  if (plan.own_user) {
    write_text(plan, "/proc/self/setgroups", "deny", 4);
    write_text(plan, "/proc/self/uid_map", plan.users.c_str(), plan.users.size());
    write_text(plan, "/proc/self/gid_map", plan.groups.c_str(), plan.groups.size());
  }
  start_loopback(plan);
}

[[noreturn]] void make_inside(Plan& plan) {
  plan.refused_namespaces = true;
  plan.door.open() ? enter(plan) : make_namespaces(plan);
  plan.refused_namespaces = false;
  // What the machine mounts and unmounts is seen inside; nothing of ours is seen outside.
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0) give_up(plan, "mounts of its own");
  int descriptors[kMaxDescriptors];
  std::size_t count = 0;
  for (const char* name : {"/proc/self/ns/mnt", "/proc/self/ns/net", "/proc/self/ns/user"}) {
    if (count == 2 && !plan.own_user) break;
    descriptors[count] = ::open(name, O_RDONLY | O_CLOEXEC);
    if (descriptors[count++] < 0) give_up(plan, name);
  }
  for (const MountTexts& mount : plan.mounts) {
    if (plan.by_fuse) {
      descriptors[count++] = mount_fuse(plan, mount);
    } else if (::mount("overlay", mount.at.c_str(), "overlay", MS_NOSUID | MS_NODEV, mount.options.c_str()) !=
               0) {
      give_up(plan, "an overlay");
    }
    descriptors[count] = ::open(mount.at.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (descriptors[count++] < 0) give_up(plan, "the overlay's folder");
  }
  hand_over(plan, descriptors, count);
  ::_exit(0);
}

[[noreturn]] void sockets_inside(Plan& plan) {
  enter(plan);
  int sockets[kMaxDescriptors];
  std::size_t count = 0;
  for (const int family : plan.families) {
    sockets[count] = ::socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (sockets[count++] < 0) give_up(plan, "a socket");
  }
  hand_over(plan, sockets, count);
  ::_exit(0);
}

// A function of its own that is never inlined: the child must not disturb the locals of the caller's frame.
__attribute__((noinline)) pid_t start_child(Plan& plan, void (*work)(Plan&)) {
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);  // no handler of ours may run in the child
  const pid_t pid = ::vfork();
  if (pid == 0) work(plan);
  const int error_number = errno;
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  errno = error_number;
  return pid;
}

Error failed(const std::string& what, int error_number) {
  return Error(Code::SandboxUnavailable, what + ": " + std::strerror(error_number));
}

// Runs `work` in a child and returns the descriptors that it hands over.
Result<std::vector<UniqueFd>> ask_child(Plan& plan, void (*work)(Plan&)) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return failed("socketpair", errno);
  const UniqueFd ours(ends[0]);
  const UniqueFd theirs(ends[1]);
  plan.answer = theirs.get();
  const pid_t pid = start_child(plan, work);
  if (pid < 0) return failed("vfork", errno);
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (plan.failed != nullptr) return failed(plan.failed, plan.error);
  if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) return failed("the process that makes it", ECANCELED);
  char byte = 0;
  iovec data{&byte, 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int) * kMaxDescriptors)] = {};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  if (::recvmsg(ours.get(), &message, MSG_CMSG_CLOEXEC | MSG_DONTWAIT) != 1)
    return failed("its descriptors", errno);
  std::vector<UniqueFd> out;
  for (cmsghdr* header = CMSG_FIRSTHDR(&message); header != nullptr; header = CMSG_NXTHDR(&message, header)) {
    if (header->cmsg_level != SOL_SOCKET || header->cmsg_type != SCM_RIGHTS) continue;
    std::array<int, kMaxDescriptors> numbers{};
    const std::size_t count = (header->cmsg_len - CMSG_LEN(0)) / sizeof(int);
    std::memcpy(numbers.data(), CMSG_DATA(header), count * sizeof(int));
    for (std::size_t i = 0; i < count; ++i) out.emplace_back(numbers[i]);
  }
  return out;
}

// Colons part lower folders, commas part options; the kernel takes a backslash before them.
std::string option(const char* name, const std::string& path) {
  std::string out = name;
  for (const char c : path) {
    if (c == ':' || c == ',' || c == '\\') out += '\\';
    out += c;
  }
  return out;
}

std::string layers_of(const PlaceMount& mount) {
  const std::string top = mount.above.empty() ? "lowerdir=" : option("lowerdir=", mount.above) + ":";
  return top + option("", mount.below) + option(",upperdir=", mount.changes) +
         option(",workdir=", mount.work);
}

Result<MountTexts> texts_of(const PlaceMount& mount, Cloning by) {
  const std::string fuse = "rootmode=40000,default_permissions,user_id=" + std::to_string(::geteuid()) +
                           ",group_id=" + std::to_string(::getegid()) + ",fd=";
  // volatile: a folder that outlives its attempt by mistake is of no use to anybody, so nothing is synced.
  MountTexts texts{mount.at, by == Cloning::kFuse ? fuse : layers_of(mount) + ",userxattr,volatile"};
  if (texts.options.size() >= 4096)
    return Error(Code::InvalidArgument, "the paths of " + mount.at + " are too long for an overlay");
  return texts;
}

}  // namespace

Result<AddedMount> mount_in(const PlaceDoor& door, const PlaceMount& mount, Cloning by) {
  constexpr std::size_t kNamespaces = 2;  // their descriptors come first
  Plan plan;
  plan.door = door;
  plan.by_fuse = by == Cloning::kFuse;
  EZ_ASSIGN(plan.mounts.emplace_back(), texts_of(mount, by));
  EZ_ASSIGN(std::vector<UniqueFd> made, ask_child(plan, &make_inside));
  if (made.size() != kNamespaces + (plan.by_fuse ? 2 : 1)) return failed("its descriptors", EMFILE);
  AddedMount added{nullptr, std::move(made.back())};
  if (plan.by_fuse) {
    EZ_ASSIGN(added.server, FuseOverlay::serve(std::move(made[kNamespaces]), layers_of(mount)));
  }
  return added;
}

int enter_place(const PlaceDoor& door) {
  // The user namespace first: it gives the right to enter the others.
  if (door.user >= 0 && ::setns(door.user, CLONE_NEWUSER) != 0) return errno;
  if (door.mounts >= 0 && ::setns(door.mounts, CLONE_NEWNS) != 0) return errno;
  if (door.network >= 0 && ::setns(door.network, CLONE_NEWNET) != 0) return errno;
  return 0;
}

void clear_work(const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  fs::path inner = folder;
  for (const char* name : {"work", "incompat", "volatile"}) {
    inner /= name;
    fs::permissions(inner, fs::perms::owner_all, ignored);
  }
  fs::remove_all(folder + "/work", ignored);
}

Result<Place> Place::make(const std::vector<PlaceMount>& mounts, Cloning by) {
  if (mounts.size() > kMaxMounts) return Error(Code::InvalidArgument, "too many mounts for one place");
  if (config::uses_landlock()) {
    if (!mounts.empty()) return Error(Code::SandboxUnavailable, "the Landlock sandbox has no mounts");
    Place plain;
    EZ_ASSIGN(plain.network_, reserve_loopback());
    return plain;
  }
  Plan plan;
  const std::string user = std::to_string(::geteuid());
  const std::string group = std::to_string(::getegid());
  for (std::size_t i = 0; by != Cloning::kFuse && i < mounts.size(); ++i) {
    EZ_ASSIGN(plan.mounts.emplace_back(), texts_of(mounts[i], by));
  }
  plan.users = user + " " + user + " 1";
  plan.groups = group + " " + group + " 1";
  // Root keeps its rights over files of others, which end at the border of a user namespace.
  plan.own_user = ::geteuid() != 0;
  auto made = ask_child(plan, &make_inside);
  if (!made.ok() && !plan.own_user) {
    plan.own_user = true;
    plan.failed = nullptr;
    made = ask_child(plan, &make_inside);
  }
  if (!made.ok() && plan.refused_namespaces) {
    if (const std::optional<LentNamespaces> lent = namespaces_of_bubblewrap()) {
      plan.door = {lent->user.get(), lent->mounts.get(), lent->network.get()};
      plan.failed = nullptr;
      made = ask_child(plan, &make_inside);
    }
  }
  if (!made.ok()) return made.error();
  const std::size_t namespaces = plan.own_user ? 3 : 2;
  if (made->size() != namespaces + plan.mounts.size()) return failed("its descriptors", EMFILE);
  Place place;
  place.mounts_ = std::move((*made)[0]);
  place.network_ = std::move((*made)[1]);
  if (plan.own_user) place.user_ = std::move((*made)[2]);
  for (std::size_t i = namespaces; i < made->size(); ++i) place.folders_.push_back(std::move((*made)[i]));
  // One by one: the way to a mount inside another needs that one's server.
  for (std::size_t i = 0; by == Cloning::kFuse && i < mounts.size(); ++i) {
    EZ_ASSIGN(AddedMount added, mount_in(place.door(), mounts[i], by));
    place.servers_.push_back(std::move(added.server));
    place.folders_.push_back(std::move(added.folder));
  }
  return place;
}

std::string Place::seen(std::size_t mount) const {
  return "/proc/self/fd/" + std::to_string(folders_[mount].get()) + "/.";
}

Result<std::vector<UniqueFd>> sockets_in(const PlaceDoor& door, const std::vector<int>& families) {
  if (families.size() > kMaxSockets) return failed("its sockets", EMFILE);
  Plan plan;
  if (!loopback_of(door)) plan.door = door;
  plan.families = families;
  EZ_ASSIGN(std::vector<UniqueFd> made, ask_child(plan, &sockets_inside));
  if (made.size() != families.size()) return failed("its sockets", EMFILE);
  return made;
}

Result<UniqueFd> listen_in(const PlaceDoor& door, std::uint16_t port) {
  EZ_ASSIGN(std::vector<UniqueFd> made, sockets_in(door, {AF_INET}));
  // In a namespace any address: there is none but loopback's, and it may not be up yet.
  sockaddr_in address{};
  address.sin_addr.s_addr = loopback_of(door).value_or(INADDR_ANY);
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  const int socket = made[0].get();
  const int on = 1;  // a place outlives its commands, and so do their last connections
  ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(socket, 64) != 0)
    return failed("port " + std::to_string(port) + " of the sandbox", errno);
  return std::move(made[0]);
}

namespace {

constexpr const char* kTrialPrefix = ".ez-trial-";
constexpr int kTrialLockTries = 200;
constexpr useconds_t kTrialLockPauseUs = 10'000;

void remove_trial(const std::string& folder) {
  struct stat found {};
  if (::lstat(folder.c_str(), &found) != 0 || !S_ISDIR(found.st_mode) || found.st_uid != ::geteuid()) return;
  clear_work(folder + "/work");
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
}

}  // namespace

Status Place::probe(const std::string& folder, Cloning by) {
  namespace fs = std::filesystem;
  // Trials share this lock. Who gets it alone finds only those of processes that were killed.
  const UniqueFd lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) == 0) {
    std::error_code unread;
    for (fs::directory_iterator entry(folder, unread), end; !unread && entry != end;
         entry.increment(unread)) {
      if (entry->path().filename().string().starts_with(kTrialPrefix)) remove_trial(entry->path());
    }
  }
  // A removal is soon over; another program may hold the folder for ever.
  for (int tries = 0; tries < kTrialLockTries; ++tries) {
    if (::flock(lock.get(), LOCK_SH | LOCK_NB) == 0 || errno != EWOULDBLOCK) break;
    ::usleep(kTrialLockPauseUs);
  }
  std::string name = folder + "/" + kTrialPrefix + "XXXXXX";
  if (::mkdtemp(name.data()) == nullptr) return failed(folder, errno);
  const PlaceMount mount{name + "/below", name + "/changes", name + "/work", name + "/at"};
  const auto try_it = [&]() -> Status {
    for (const std::string& part : {mount.below, mount.changes, mount.work, mount.at, mount.below + "/inner"})
      if (::mkdir(part.c_str(), 0755) != 0) return failed(part, errno);
    std::ofstream(mount.below + "/inner/file") << "text";
    EZ_ASSIGN(const Place place, make({mount}, by));
    // Without the right kind of marks, the mount succeeds and the first removal fails.
    std::error_code error;
    fs::remove_all(place.seen(0) + "/inner", error);
    if (error) return failed("removal in an overlay", error.value());
    if (fs::exists(place.seen(0) + "/inner", error) || !fs::exists(mount.below + "/inner/file", error))
      return failed("an overlay that keeps changes apart", ENOTSUP);
    return {};
  };
  const Status tried = try_it();
  remove_trial(name);
  return tried;
}

}  // namespace ez::environments
