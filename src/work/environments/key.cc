#include "environments/key.h"

#include <sys/stat.h>
#include <sys/utsname.h>

#include <algorithm>
#include <fstream>
#include <mutex>
#include <sstream>

#include "base/sha256.h"

namespace ez::environments {
namespace {

constexpr std::string_view kFormat = "environment 2";  // changes when older ones are of no use any more
constexpr std::size_t kDigits = 24;
constexpr std::size_t kVariantDigits = 12;

// Each with its length before it, so that no two lists give one text.
void append(std::string& out, std::string_view text) {
  out += std::to_string(text.size()) + ":";
  out += text;
}

void append(std::string& out, std::vector<std::pair<std::string, std::string>>& pairs) {
  std::sort(pairs.begin(), pairs.end());
  append(out, std::to_string(pairs.size()));
  for (const auto& [name, value] : pairs) {
    append(out, name);
    append(out, value);
  }
}

// The databases of installed packages, of which a machine has one.
constexpr const char* kPackageLists[] = {"/var/lib/dpkg/status", "/var/lib/rpm/rpmdb.sqlite",
                                         "/usr/lib/sysimage/rpm/rpmdb.sqlite", "/lib/apk/db/installed",
                                         "/etc/os-release"};

std::string package_digest() {
  for (const char* path : kPackageLists) {
    const std::string stamp = file_stamp(path);
    if (stamp.empty()) continue;
    // Read again only when it has changed.
    static std::mutex mutex;
    static std::string known;
    static std::string digest;
    const std::lock_guard lock(mutex);
    if (known != stamp) {
      std::ostringstream text;
      text << std::ifstream(path).rdbuf();
      digest = sha256_hex(text.str());
      known = stamp;
    }
    return digest;
  }
  return "unknown";
}

}  // namespace

std::string environment_key(KeyParts parts) {
  std::string text;
  append(text, kFormat);
  append(text, parts.base);
  append(text, parts.setup);
  append(text, parts.services);
  append(text, parts.variables);
  append(text, parts.files);
  return sha256_hex(text).substr(0, kDigits);
}

std::string variant_ending(const std::string& key) { return "-" + key; }

std::string variant_key(const std::string& key, const std::string& source) {
  return sha256_hex(key + source).substr(0, kVariantDigits) + variant_ending(key);
}

std::string file_stamp(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return "";
  return std::to_string(info.st_ino) + " " + std::to_string(info.st_size) + " " +
         std::to_string(info.st_mtim.tv_sec) + "." + std::to_string(info.st_mtim.tv_nsec);
}

std::string machine_base(const std::vector<std::string>& shown) {
  return system_base(shown) + " " + package_digest();
}

std::string system_base(const std::vector<std::string>& shown) {
  utsname machine{};
  std::string text = ::uname(&machine) == 0 ? machine.machine : "unknown";
  std::ifstream release("/etc/os-release");
  for (std::string line; std::getline(release, line);) {
    if (line.starts_with("ID=") || line.starts_with("VERSION_ID=")) append(text, line);
  }
  for (const std::string& folder : shown) append(text, folder);
  return text;
}

}  // namespace ez::environments
