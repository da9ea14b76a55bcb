#include "worker/attempt/probe_command.h"

#include <set>

#include "checks/probes/example_script.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kProbeCommandPoll{50};
constexpr std::size_t kMaxProbeCommands = 200;

constexpr std::string_view kProbeCommandScript = R"sh(#!/bin/sh
[ $# -gt 0 ] || set -- -
for script; do
  request=$(mktemp /ez/out/XXXXXXXX) && cat -- "$script" > "$request" || exit
  mv "$request" "$request.probe"
  answer=/ez/probed/${request##*/}.probe
  until [ -e "$answer" ]; do
    if [ -e /ez/probed/closed ]; then echo "No more probes are run."; exit 1; fi
    sleep 0.1
  done
  rm "$request.probe"
  cat "$answer"
done
)sh";

}  // namespace

ProbeCommand::~ProbeCommand() { stop_.cancel(); }

Status ProbeCommand::offer(Workplace& place, const checks::TryProbe& try_probe) {
  const std::string ez_dir = place.ez_dir();
  EZ_TRY(make_folders(ez_dir + "/probed"));
  EZ_TRY(write_file(ez_dir + "/probe", kProbeCommandScript, 0755));
  for (const std::string name : {"/probe", "/probed"}) place.show({ez_dir + name, "/ez" + name, false});
  thread_ = std::jthread([this, ez_dir, try_probe] {
    serve(ez_dir, try_probe);
    (void)write_file(ez_dir + "/probed/closed", "");  // otherwise the reviewer waits until its time is over
  });
  return {};
}

void ProbeCommand::serve(const std::string& ez_dir, const checks::TryProbe& try_probe) const {
  std::set<std::string> served;
  while (served.size() < kMaxProbeCommands && !stop_.wait_for(kProbeCommandPoll)) {
    for (const std::string& name : list_files(ez_dir + "/out", kMaxProbeCommands).files) {
      if (!name.ends_with(".probe") || name.find('/') != name.npos || !served.insert(name).second) continue;
      const auto file = open_beneath(ez_dir + "/out", name);
      const auto script = file.ok() ? read_all(file->get(), checks::kMaxExamplesBytes) : file.error();
      const std::string answer =
          script.ok() ? try_probe(*script, stop_) : "Not tried: " + script.error().message();
      if (!write_file(ez_dir + "/probed/" + name, answer + "\n").ok()) return;
    }
  }
}

}  // namespace ez::agents
