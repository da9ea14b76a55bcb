#include "sandbox/sandbox_command.h"

#include <dirent.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "config/sandbox_choice.h"
#include "sandbox/files.h"
#include "sandbox/lent_tools.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/sandbox_network.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {
namespace {

// Of /etc: what compilers, interpreters and TLS need. Nothing that names users, hosts or secrets of this
// machine.
constexpr const char* kEtc[] = {"ld.so.cache",     "ld.so.conf",
                                "ld.so.conf.d",    "alternatives",
                                "ssl/certs",       "ssl/openssl.cnf",
                                "ca-certificates", "pki/tls/certs",
                                "pki/ca-trust",    "localtime",
                                "mime.types",      "protocols",
                                "services",        "fonts",
                                "magic",           "bash.bashrc",
                                "debian_version",  "os-release",
                                "maven/m2.conf",   "maven/logging",
                                "chromium.d",      "chromium/master_preferences"};
constexpr std::string_view kEtcPrefixes[] = {"java-", "python3", "perl"};
constexpr const char* kEtcNetwork[] = {"resolv.conf", "hosts", "host.conf", "gai.conf"};
constexpr std::size_t kMaxFrozenEntries = 500;  // each is a mount

bool exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// A read-only file in the sandbox, made of these bytes.
Status add_memory_file(SandboxCommand& command, const std::string& target, std::string_view bytes,
                       const char* mode) {
  EZ_ASSIGN(UniqueFd file, memory_file("sandbox-file", bytes));
  const int number = kFirstFileFd + static_cast<int>(command.held.size());
  command.descriptors.emplace_back(file.get(), number);
  command.held.push_back(std::move(file));
  command.options.insert(command.options.end(),
                         {"--perms", mode, "--ro-bind-data", std::to_string(number), target});
  return {};
}

// Every folder of the machine enters a sandbox here, so that what is private in it is covered.
class MachineFolders {
 public:
  MachineFolders(const SandboxSpec& spec, const PrivateView& hidden, SandboxCommand& command)
      : spec_(spec), hidden_(hidden), command_(command) {}

  Status show_system(bool own_network) {
    EZ_TRY(bind("/usr", "/usr"));
    for (const char* name : {"/bin", "/sbin", "/lib", "/lib64", "/lib32", "/libx32"}) {
      std::error_code no_link;
      const std::string target = std::filesystem::read_symlink(name, no_link);
      if (no_link) EZ_TRY(bind(name, name));
      if (!no_link) add({"--symlink", target, name});
    }
    std::vector<std::string> names(std::begin(kEtc), std::end(kEtc));
    if (DIR* etc = ::opendir("/etc")) {
      while (const dirent* entry = ::readdir(etc)) {
        for (const std::string_view prefix : kEtcPrefixes) {
          if (std::string_view(entry->d_name).starts_with(prefix)) names.emplace_back(entry->d_name);
        }
      }
      ::closedir(etc);
    }
    for (const std::string name : kEtcNetwork) {
      if (spec_.limits.network && (!own_network || name != "resolv.conf")) names.push_back(name);
    }
    for (const std::string& name : names) EZ_TRY(bind("/etc/" + name, "/etc/" + name));
    return {};
  }

  // What lies in a mounted folder (in /tmp, for example) comes after it, everything else before, so that
  // nothing shown can cover a mount.
  Status show(const std::vector<std::string>& shown, bool inside_mounts) {
    for (const std::string& path : shown) {
      const bool inside = std::ranges::any_of(
          spec_.mounts, [&](const SandboxMount& mount) { return path.starts_with(mount.target + "/"); });
      if (inside != inside_mounts) continue;
      std::error_code failed;
      const std::filesystem::path real = std::filesystem::canonical(path, failed);
      if (!real.has_relative_path() || !hidden_.holder_of(real).empty()) continue;
      EZ_TRY(std::filesystem::is_directory(real, failed) ? bind(real, path)
                                                         : show_program(path, real, shown));
    }
    return {};
  }

  // In the same two turns, and before show(): what the operator shows may cover it.
  Status show_tools(const ToolView& tools, const std::vector<std::string>& shown, bool inside_mounts) {
    const auto is_due = [&](const std::string& path) {
      if (std::ranges::any_of(shown, [&](const std::string& one) { return is_in_folder(path, one); }))
        return false;
      for (const SandboxMount& mount : spec_.mounts) {
        // An earlier command may have put a link on the way.
        if (path.starts_with(mount.target + "/"))
          return inside_mounts && !passes_link(mount.source, path.substr(mount.target.size() + 1));
      }
      return !inside_mounts;
    };
    Substitutes substitutes;
    for (const std::string& path : tools.shown) {
      if (!is_due(path) || !hidden_.holder_of(path).empty()) continue;
      EZ_TRY(bind(path, path));
      substitutes.merge(substitutes_in_tool(path));
    }
    for (const auto& [path, target] : tools.links) {
      if (is_due(path)) add({"--symlink", target, path});
    }
    for (const auto& [path, text] : tools.scripts) {
      if (is_due(path) && hidden_.holder_of(path).empty() && command_.held.size() < kMaxShownFiles)
        EZ_TRY(add_memory_file(command_, path, text, "0555"));
    }
    for (const auto& [path, text] : substitutes) EZ_TRY(substitute(path, text));
    return {};
  }

 private:
  void add(std::initializer_list<std::string> words) {
    command_.options.insert(command_.options.end(), words);
  }

  // A link needs no cover: what it leads to is shown, or not, by its own path.
  Status substitute(const std::string& path, const std::optional<std::string>& text) {
    std::error_code failed;
    const std::filesystem::file_status status = std::filesystem::symlink_status(path, failed);
    if (std::filesystem::is_directory(status)) cover_folder(path);
    if (!std::filesystem::is_regular_file(status)) return {};
    if (text && command_.held.size() < kMaxShownFiles) return add_memory_file(command_, path, *text, "0555");
    add({"--ro-bind", "/dev/null", path});
    return {};
  }

  // A script finds its libraries from where it really lies, so a link into a shown folder starts it there.
  Status show_program(const std::string& path, const std::string& real,
                      const std::vector<std::string>& shown) {
    const auto is_seen = [&](const std::string& file) {
      return (spec_.image.folder.empty() && is_in_folder(file, "/usr")) ||
             std::ranges::any_of(shown,
                                 [&](const auto& one) { return one != file && is_in_folder(file, one); });
    };
    if (is_seen(path)) return is_seen(real) ? Status() : bind(real, real);
    if (!is_seen(real) || real.find('\'') != std::string::npos || command_.held.size() >= kMaxShownFiles)
      return bind(real, path);
    return add_memory_file(command_, path, "#!/bin/sh\nexec '" + real + "' \"$@\"\n", "0555");
  }

  Status bind(const std::string& source, const std::string& target) {
    if (!exists(source)) return {};
    add({"--ro-bind", source, target});
    const std::vector<PrivateView::Cover> covers = hidden_.covers_in(source);
    std::set<std::string> holders, covered;  // sorted, so a folder comes before what lies in it
    for (const PrivateView::Cover& cover : covers) {
      covered.insert(source + cover.below);
      if (!cover.is_folder) holders.insert(cover.below.substr(0, cover.below.rfind('/')));
    }
    std::vector<std::string> frozen;
    for (const std::string& below : holders) {
      if (freeze(source + below, target + below, covered)) frozen.push_back(target + below);
    }
    for (const PrivateView::Cover& cover : covers) {
      const std::string place = std::filesystem::path(target + cover.below).lexically_normal();
      if (cover.is_folder) {
        cover_folder(place);
      } else if (command_.held.size() < kMaxShownFiles) {
        EZ_TRY(add_memory_file(command_, place, "", "0000"));
      } else {
        add({"--ro-bind", "/dev/null", place});
      }
    }
    for (const std::string& place : frozen) add({"--remount-ro", place});
    return {};
  }

  // A rename over a file takes its cover away. So the folder of a private file is rebuilt from its present
  // entries, and later ones do not appear. False: it cannot be listed, or has too many.
  bool freeze(const std::string& source, const std::string& target, const std::set<std::string>& covered) {
    std::vector<std::string> names;
    std::error_code failed;
    for (std::filesystem::directory_iterator at(source, failed), end; !failed && at != end;
         at.increment(failed)) {
      if (frozen_entries_ + names.size() == kMaxFrozenEntries) return false;
      names.push_back("/" + at->path().filename().string());
    }
    if (failed) return false;
    frozen_entries_ += names.size();
    add({"--tmpfs", target});
    for (const std::string& name : names) {
      const std::string link = std::filesystem::read_symlink(source + name, failed);
      if (!failed) {
        add({"--symlink", link, target + name});
      } else if (!covered.contains(source + name) && exists(source + name)) {
        add({"--ro-bind-try", source + name, target + name});
      }
    }
    return true;
  }

  void cover_folder(const std::string& place) {
    add({"--tmpfs", place});
    // The task's own repository may borrow objects from a mirror in the data directory.
    for (const SandboxMount& mount : spec_.mounts) {
      if (mount.target.starts_with(place + "/"))
        add({mount.writable ? "--bind" : "--ro-bind", mount.source, mount.target});
    }
    add({"--remount-ro", place});
  }

  const SandboxSpec& spec_;
  const PrivateView& hidden_;
  SandboxCommand& command_;
  std::size_t frozen_entries_ = 0;
};

std::string machine_file(const char* path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

struct SandboxIdentity {
  std::string user = "1000";
  std::string group = "1000";
  std::string hosts = "127.0.0.1 localhost ez\n::1 localhost ez\n";
};

// Without namespaces, the numbers and the host name are the machine's, and loopback has no IPv6.
SandboxIdentity sandbox_identity() {
  SandboxIdentity who;
  if (!config::uses_landlock()) return who;
  if (::geteuid() != 0) who.user = std::to_string(::geteuid());
  who.group = std::to_string(::getegid());
  who.hosts = "127.0.0.1 localhost ez " + machine_file("/proc/sys/kernel/hostname");
  return who;
}

}  // namespace

std::string SandboxCommand::packed() const {
  std::string bytes;
  for (const std::string& option : options) {
    bytes += option;
    bytes.push_back('\0');
  }
  return bytes;
}

Result<SandboxCommand> sandbox_command(const SandboxSpec& spec, const Sandbox::Options& options,
                                       const PrivateView& hidden, bool own_network, bool limits_tmpfs) {
  SandboxCommand command;
  std::vector<std::string>& out = command.options;
  const auto add = [&out](std::initializer_list<std::string> words) { out.insert(out.end(), words); };
  add({"--unshare-user", "--unshare-pid", "--unshare-ipc", "--unshare-uts", "--unshare-cgroup-try"});
  if ((!spec.limits.network && !spec.place_network) || own_network) add({"--unshare-net"});
  const std::string user = spec.as_root ? "0" : "1000";
  add({"--uid", user, "--gid", user, "--hostname", "ez", "--die-with-parent", "--new-session", "--cap-drop",
       "ALL"});
  add({"--seccomp", std::to_string(kSeccompFd), "--json-status-fd", std::to_string(kStatusFd), "--block-fd",
       std::to_string(kBlockFd)});

  const bool has_image = !spec.image.folder.empty();
  MachineFolders machine(spec, hidden, command);
  EZ_TRY(has_image ? mount_image(spec, options.read_only, out) : machine.show_system(own_network));
  if (spec.tools) EZ_TRY(machine.show_tools(*spec.tools, options.read_only, false));
  EZ_TRY(machine.show(options.read_only, false));

  add({"--proc", "/proc", "--dev", "/dev"});
  // Shared memory files are memory: a small part of the limit.
  const std::int64_t shm_mb =
      std::max<std::int64_t>(1, std::min<std::int64_t>(64, spec.limits.memory_mb / 4));
  add({"--perms", "1777"});
  if (limits_tmpfs) add({"--size", std::to_string(shm_mb * 1024 * 1024)});
  add({"--tmpfs", "/dev/shm"});
  if (!has_image) add({"--symlink", "/tmp", "/var/tmp", "--dir", "/run"});

  for (const SandboxMount& mount : spec.mounts) {
    if (mount.source.empty() || mount.source[0] != '/' || mount.target.empty() || mount.target[0] != '/') {
      return Error(Code::InvalidArgument,
                   "a mount needs absolute paths, got " + mount.source + " at " + mount.target);
    }
    add({mount.writable ? "--bind" : "--ro-bind", mount.source, mount.target});
  }
  if (spec.tools) EZ_TRY(machine.show_tools(*spec.tools, options.read_only, true));
  EZ_TRY(machine.show(options.read_only, true));
  for (const auto& [target, link] : spec.links) add({"--symlink", target, link});

  std::vector<std::pair<std::string, std::string>> files = spec.files;
  const SandboxIdentity who = sandbox_identity();
  files.emplace_back("/etc/passwd", "root:x:0:0:root:/home/ez:/usr/sbin/nologin\nez:x:" + who.user + ":" +
                                        who.group +
                                        ":ez:/home/ez:/bin/sh\n"
                                        "nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n");
  files.emplace_back("/etc/group", "root:x:0:\nez:x:" + who.group + ":\nnogroup:x:65534:\n");
  files.emplace_back("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n");
  const std::string hosts = spec.limits.network ? machine_file("/etc/hosts") : who.hosts;
  // The caller's names come first, so that they win over the machine's.
  const auto more = std::ranges::find_if(files, [](const auto& file) { return file.first == "/etc/hosts"; });
  if (more != files.end()) {
    more->second += hosts;
  } else if (has_image || !spec.limits.network) {
    files.emplace_back("/etc/hosts", hosts);
  }
  if (own_network) {
    files.emplace_back("/etc/resolv.conf", SandboxNetwork::resolver_file(machine_file("/etc/resolv.conf")));
  } else if (has_image) {  // always covered, so that no command can put a link there
    files.emplace_back("/etc/resolv.conf", spec.limits.network ? machine_file("/etc/resolv.conf") : "");
  }
  if (files.size() > kMaxFiles) return Error(Code::InvalidArgument, "too many files for one sandbox");
  for (const auto& [target, bytes] : files) {
    const char* usual = target.starts_with(kProgramFiles) ? "0555" : "0444";
    EZ_TRY(add_memory_file(command, target, bytes, target.starts_with(kSecretFiles) ? "0400" : usual));
  }

  add({"--clearenv"});
  for (const auto& [name, value] : spec.environment) add({"--setenv", name, value});
  // A worker that runs as root maps the sandbox's user to root: without capabilities, but root owns the
  // switches of the kernel in /proc/sys (core_pattern!). A read-only /proc closes that door for good.
  add({"--remount-ro", "/proc", "--remount-ro", "/dev", "--remount-ro", "/", "--chdir", spec.directory});
  for (const std::string& word : out) {
    if (word.find('\0') != std::string::npos)
      return Error(Code::InvalidArgument, "a zero byte in the sandbox's options");
  }
  return command;
}

}  // namespace ez::agents
