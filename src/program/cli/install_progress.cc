#include "cli/install_progress.h"

#include <algorithm>
#include <utility>

#include "base/plain_output.h"
#include "cli/attempt_log.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxInstallLog = 4 << 20;  // beyond it, nothing more is told
constexpr std::size_t kMaxLogBeforeInstall = 64 << 10;
constexpr std::size_t kInstallLineWidth = 160;
constexpr std::size_t kInstallNewsWidth = 44;
constexpr int kInstallLooksAtOnce = 3;
constexpr std::int64_t kInstallLookMs = 900;
constexpr std::int64_t kInstallLineMs = 5'000;
constexpr std::int64_t kInstallBeginsWithinMs = 60'000;

}  // namespace

void InstallProgress::take(const std::string& line, Watch& watch, std::vector<std::string>& told) {
  constexpr std::string_view kNote = "[ez] ";
  constexpr std::string_view kBegin = "preparing an environment, once for all tasks that need it: ";
  const bool is_note = line.starts_with(kNote);
  const std::string text = is_note ? line.substr(kNote.size()) : line;
  const auto says = [&](std::string_view words) { return is_note && text.find(words) != std::string::npos; };
  // A planner works while its starter is installed.
  const bool is_of_agent =
      is_note && (text.starts_with("> ") || text.starts_with("  ") || text.starts_with("done after "));
  if (is_note && text.starts_with(kBegin)) {
    // While it waits for a program, ez tries again and again.
    if (std::exchange(watch.installs, true) && text == watch.begun) return;
    watch.begun = text;
    told.push_back(text == kBegin ? "preparing an environment" : "installing: " + text.substr(kBegin.size()));
  } else if (says("could not be installed") || says("the environment is ready")) {
    told.push_back(text);
    watch.over = says("the environment is ready") || says("the work goes on");
  } else if (says("is not installed: ") || says("which is not on the PATH")) {
    if (watch.installs) told.push_back(text);
  } else if ((is_note && text.starts_with("environment ")) || (!is_note && !watch.installs)) {
    watch.over = true;
  } else if (!is_of_agent && text.find_first_not_of(' ') != std::string::npos && watch.installs) {
    watch.latest = text;
  }
}

std::vector<std::string> InstallProgress::look(Api& api, const std::string& run,
                                               const std::vector<Attempt>& running, std::int64_t now_ms) {
  std::map<Attempt, Watch> watches;
  std::vector<std::string> out;
  int looks = 0;
  for (const Attempt& attempt : running) {
    Watch& watch = watches[attempt];
    if (const auto known = watches_.find(attempt); known != watches_.end()) {
      watch = std::move(known->second);
    } else {
      watch.first_ms = now_ms;
      watch.look_at_ms = now_ms + kInstallLookMs;
      watch.tell_at_ms = now_ms + kInstallLineMs;
    }
    if (watch.over || now_ms < watch.look_at_ms || ++looks > kInstallLooksAtOnce) continue;
    watch.look_at_ms = now_ms + kInstallLookMs;
    const std::size_t most = watch.installs ? kMaxInstallLog : kMaxLogBeforeInstall;
    std::string log;
    const Status read = read_log(api, run, attempt.task, attempt.number, [&](std::string_view bytes) {
      log.append(bytes);
      return log.size() < most;
    });
    std::vector<std::string> told;
    for (std::size_t end = log.find_first_of("\r\n", watch.read); end != std::string::npos && !watch.over;
         end = log.find_first_of("\r\n", watch.read)) {
      take(plain_output(log.substr(watch.read, end - watch.read)), watch, told);
      watch.read = end + 1;
    }
    if (log.size() >= kMaxInstallLog || (!watch.installs && now_ms - watch.first_ms > kInstallBeginsWithinMs))
      watch.over = true;
    if (read.ok() && !watch.over && !watch.latest.empty() && now_ms >= watch.tell_at_ms) {
      told.push_back("installing … " +
                     clipped(printable(std::exchange(watch.latest, "")), kInstallNewsWidth));
      watch.tell_at_ms = now_ms + kInstallLineMs;
    }
    for (const std::string& line : told)
      out.push_back(attempt.label + ": " + clipped(printable(line), kInstallLineWidth));
  }
  watches_ = std::move(watches);
  return out;
}

}  // namespace ez::cli
