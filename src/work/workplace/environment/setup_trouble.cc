#include "workplace/environment/setup_trouble.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/plain_output.h"
#include "base/re2_text.h"
#include "base/read_integer.h"
#include "config/network_list.h"
#include "languages/text.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxWatchedOutput = 256 * 1024;
constexpr std::size_t kMaxTroubleWords = 160;
constexpr std::string_view kTroubleMark = "\n[ez] ";
constexpr const char* kSetupAdvice = "; `ez env setup` has an agent set the project up";

// The line that most likely says why.
std::string words_of_failure(const std::string& output) {
  static const RE2 kError(R"((?i)(?:error|\bERR_\w+|\bfatal)\b.{25})"), kWarning(R"((?i)\bwarn)");
  const std::string plain = plain_output(output);
  const std::vector<std::string_view> lines = languages::words_of(plain, "\n");
  const auto found = std::ranges::find_if(lines, [](std::string_view line) {
    return RE2::PartialMatch(re2_text(line), kError) && !RE2::PartialMatch(re2_text(line), kWarning);
  });
  return lines.empty()
             ? ""
             : clipped(printable(strip(found == lines.end() ? lines.back() : *found)), kMaxTroubleWords);
}

}  // namespace

void SetupTrouble::note_network(const std::string& line) {
  static const RE2 kLine(R"(network: (\S+):(\d+) was (refused|not reached): (.*))");
  Host host;
  std::string how;
  if (!RE2::FullMatch(line, kLine, &host.name, &host.port, &how, &host.why)) return;
  host.is_refused = how == "refused";
  const std::lock_guard lock(mutex_);
  hosts_.push_back(std::move(host));
}

void SetupTrouble::note_output(std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  if (!passed_over_.empty()) return;
  output_ += bytes;
  if (languages::contains(bytes, "[ez] "))
    passed_over_ = languages::captured(bytes, R"(\[ez\] could not be installed: *([^;\n]+))");
  if (output_.size() > 2 * kMaxWatchedOutput) output_.erase(0, output_.size() - kMaxWatchedOutput);
}

std::string SetupTrouble::cause(const EnvironmentPlan& plan, const std::string& failure) const {
  for (const Host& host : hosts_) {
    if (languages::contains(host.why, " login ") || languages::contains(host.why, "EZ_INTERNAL_HOSTS"))
      return host.why;
  }
  // Install scripts also call hosts that they can do without.
  for (const Host& host : hosts_) {
    if (!languages::contains(output_ + failure, host.name)) continue;
    if (!host.is_refused)
      return host.name + " was not reached (" + host.why + "); `ez env rebuild` tries again";
    const std::string entry = config::network_entry_for(host.name, leading_integer<std::uint16_t>(host.port));
    return "the setup may not ask " + host.name +
           (plan.own ? "; `ez env allow " + entry + "` allows it"
                     : "; add " + entry + " to `network` in .ez/environment.yaml");
  }
  // A limit leaves no trace in the output.
  const bool has_ended = failure.empty() || languages::contains(failure, "it ended with status");
  const std::string words =
      words_of_failure(has_ended && !output_.empty() ? output_ : failure.substr(0, failure.find('\n')));
  if (plan.registries.has_unasked && languages::has_match(output_, R"(\bE?40[134]\b)"))
    return words + "; `ez env allow registries` lets the setup use your logins";
  return words + kSetupAdvice;
}

std::string SetupTrouble::text(const EnvironmentPlan& plan, const std::string& failure) const {
  const std::lock_guard lock(mutex_);
  if (failure.empty() && passed_over_.empty()) return "";
  const std::string what =
      passed_over_.empty() ? "the installation failed"
                           : clipped(printable(passed_over_), kMaxTroubleWords) + " could not be installed";
  return what + ": " + printable(cause(plan, failure));
}

Error SetupTrouble::added_to(const Error& error, const std::string& text) {
  if (error.code() != Code::EnvironmentFailed) return error;
  return Error(error.code(), std::string(strip(error.message())).append(kTroubleMark) + text,
               std::string(error.hint()));
}

std::string SetupTrouble::of_error(const Error& error) {
  const std::size_t mark = error.message().rfind(kTroubleMark);
  return mark == std::string::npos ? "" : error.message().substr(mark + kTroubleMark.size());
}

std::string SetupTrouble::for_setup_agent(const Error& error) {
  const std::string& message = error.message();
  return message.ends_with(kSetupAdvice) ? message.substr(0, message.rfind(kTroubleMark)) : message;
}

}  // namespace ez::agents
