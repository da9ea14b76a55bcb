#include "sandbox/leftovers.h"

#include <unistd.h>

#include <algorithm>

#include "base/shortened.h"
#include "base/split.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::string_view kFile = ".left";
constexpr std::size_t kMaxBytes = 16 * 1024;
constexpr std::size_t kMaxNameBytes = 120;

// Signals are the command's business: the shell outlives them. What is about to end by itself gets a moment.
constexpr const char* kScript =
    "trap : TERM INT HUP; \"$@\"; s=$?; set -- /proc/[0-9]*/cmdline; "
    "if [ $# -gt 2 ]; then sleep 0.2; set -- /proc/[0-9]*/cmdline; fi; "
    "if [ $# -gt 2 ]; then for d; do case $d in /proc/1/*|/proc/$$/*) continue;; esac; "
    "tr '\\0\\n' '  ' < $d && echo; done 2>/dev/null | head -c 16000 > /ez/out/.left; fi; exit $s";

}  // namespace

void watch_leftovers(SandboxSpec& spec) {
  const std::vector<std::string> before = {"/bin/sh", "-c", kScript, "ez"};
  spec.argv.insert(spec.argv.begin(), before.begin(), before.end());
}

std::vector<std::string> take_leftovers(const std::string& ez_dir) {
  std::vector<std::string> found;
  const std::string folder = ez_dir + "/out";
  const auto file = open_beneath(folder, std::string(kFile));
  ::unlink((folder + "/" + std::string(kFile)).c_str());
  if (!file.ok()) return found;
  const auto text = read_all(file->get(), kMaxBytes);
  std::string_view rest = text.ok() ? std::string_view(*text) : std::string_view();
  while (!rest.empty() && found.size() < kMaxLeftovers) {
    std::string_view line = take_until(rest, '\n');
    while (!line.empty() && line.back() == ' ') line.remove_suffix(1);
    std::string name = shortened(line.substr(0, kMaxNameBytes), kMaxNameBytes);
    if (line.size() > kMaxNameBytes) name += "…";
    if (!name.empty() && std::find(found.begin(), found.end(), name) == found.end())
      found.push_back(std::move(name));
  }
  return found;
}

std::string names_of_leftovers(const std::vector<std::string>& commands) {
  return join_texts(commands, "; ");
}

}  // namespace ez::agents
