#include "runners/llm/command_tool.h"

#include <algorithm>

#include "sandbox/leftovers.h"
#include "sandbox/sandbox_image.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kBackgroundStartWait{5'000};
constexpr milliseconds kBackgroundPoll{50};

milliseconds seconds_in(const Value& input, std::string_view key) {
  return std::chrono::seconds(std::clamp<std::int64_t>(input.int_or(key, 0), 0, 86'400));
}

std::string command_status(const ProcessOutcome& process) {
  if (!process.stopped) return "exit status " + std::to_string(process.exit_code);
  return "stopped by ez: " + std::string(process.stopped->name()) + ": " + process.stopped->message();
}

}  // namespace

ToolAnswer CommandTools::run(const std::string& command, milliseconds timeout) {
  CommandOutput output;
  const auto sink = [&](std::string_view bytes) {
    log_.text(bytes);
    output.add(bytes);
  };
  std::vector<std::string> left;
  auto outcome = place_.run_shell(command, timeout, sink, false, &left, [this](SandboxSpec& spec) {
    // A command with a network of its own gets the ports of the shared one through any process there.
    for (const auto& [id, other] : background_) {
      if (spec.services_process == 0) spec.services_process = other.process();
    }
  });
  log_.end_line();
  ToolAnswer answer;
  if (!outcome.ok()) {
    answer = tool_error(outcome.error().message());
    if (outcome.error().code() == Code::DiskFull) {
      // The model is asked only when there is room again.
      answer.text = "it failed while the machine's disk was full; there is room again\n" + output.take();
    } else {
      answer.fatal = outcome.error();
    }
    return answer;
  }
  const ProcessOutcome& process = outcome->process;
  std::string status = command_status(process);
  if (process.stopped) {
    const Error& why = *process.stopped;
    log_.note(status);
    // The disk stays full and a cancel stays a cancel; the rest the model can avoid.
    if (why.code() == Code::DiskLimit || why.code() == Code::TaskCancelled) answer.fatal = why;
  } else {
    log_.note("  " + status);  // tells its output from the model's next words
  }
  answer.is_error = process.stopped || process.exit_code != 0;
  if (!left.empty()) {
    status += "\nprocesses that it left running were ended with it: " + names_of_leftovers(left) +
              " (set `background` to keep one)";
    log_.note("processes that still ran were ended with the command: " + names_of_leftovers(left));
  }
  answer.text = status + "\n" + output.take();
  return answer;
}

ToolAnswer CommandTools::start(const std::string& command, milliseconds timeout) {
  if (background_.size() == kMaxBackgroundProcesses) {
    std::string text = "too many background processes; first stop one of these:";
    for (const auto& [id, other] : background_) text += " " + std::to_string(id);
    return tool_error(text);
  }
  const bool shares_loopback = !has_machine_ports(place_.item().sandbox);
  if (const Status shared = shares_loopback ? place_.share_network() : Status(); !shared.ok())
    return tool_error(shared.error().message());
  SandboxSpec spec = place_.sandbox_spec();
  const bool loses_network = shares_loopback && spec.limits.network;
  if (loses_network) spec.limits.network = false;
  spec.timeout = timeout;
  spec.environment.emplace_back("PYTHONUNBUFFERED", "1");
  spec.files.emplace_back("/ez/run.sh", "trap wait EXIT; " + command + "\n");  // it may end with `&`
  spec.argv = {shell_of(spec.image), "/ez/run.sh"};
  const BackgroundProcess& started =
      background_.try_emplace(++last_id_, place_.job(), std::move(spec)).first->second;
  wait(kBackgroundStartWait, [&] { return started.outcome() != nullptr || started.new_port() != 0; });
  const int port = shares_loopback ? started.new_port() : 0;
  ToolAnswer answer = report(last_id_);
  if (port != 0) answer.text.insert(answer.text.find('\n'), "; port " + std::to_string(port) + " is open");
  if (loses_network)
    answer.text.insert(answer.text.find('\n'), "; in the background it reaches only localhost");
  return answer;
}

ToolAnswer CommandTools::attend(const Value& input) {
  const auto found = background_.find(input.int_or("id", 0));
  if (found == background_.end())
    return tool_error("no such process is running; all are stopped when you finish or are interrupted");
  wait(seconds_in(input, "wait_s"), [&] { return found->second.outcome() != nullptr; });
  if (input.bool_or("stop", false)) found->second.stop();
  return report(found->first);
}

ToolAnswer CommandTools::report(std::int64_t id) {
  BackgroundProcess& process = background_.at(id);
  const Result<SandboxOutcome>* outcome = process.outcome();
  ToolAnswer answer;
  answer.text = "process " + std::to_string(id) + ": ";
  if (outcome == nullptr) {
    answer.text += "running for " + std::to_string(process.seconds()) + " s";
  } else if (!outcome->ok()) {
    answer = tool_error(answer.text + outcome->error().message());
  } else {
    const ProcessOutcome& end = (*outcome)->process;
    const bool as_asked = end.stopped && end.stopped->code() == Code::TaskCancelled;
    answer.text += as_asked ? "stopped" : command_status(end);
    answer.is_error = !as_asked && !end.succeeded();
    // The workplace learns of a full disk from its own commands, and then commits nothing.
    if ((*outcome)->over_disk) answer.fatal = run("true", longest_).fatal;
  }
  const std::string printed = process.take_output();
  log_.text(printed);
  log_.note("  " + answer.text);
  answer.text += "\n" + printed;
  if (outcome != nullptr) background_.erase(id);
  return answer;
}

void CommandTools::wait(milliseconds most, const std::function<bool()>& until) const {
  const auto end =
      std::chrono::steady_clock::now() + std::min({most, longest_, place_.job().time_left().value_or(most)});
  while (!until() && std::chrono::steady_clock::now() < end) {
    if (place_.cancel().wait_for(kBackgroundPoll)) return;
  }
}

Status CommandTools::stop_background() {
  for (auto& [id, process] : background_) process.stop();
  Status status;
  while (!background_.empty()) {
    if (const auto fatal = report(background_.begin()->first).fatal) status = *fatal;
  }
  return status;
}

Status CommandTools::add_to(ToolBox& box) {
  const auto run_command = [this](const Value& input) {
    const std::string command(input.string_or("command", ""));
    if (command.find('\0') != std::string::npos) return tool_error("a command cannot hold a zero byte");
    const milliseconds timeout = seconds_in(input, "timeout_s");
    if (input.bool_or("background", false)) return start(command, timeout);
    return run(command, timeout.count() > 0 ? std::min(timeout, longest_) : longest_);
  };
  EZ_TRY(box.add("run_command", "Runs bash in the workspace: a new shell, no terminal.",
                 object_schema({{"command", "string", ""},
                                {"timeout_s", "integer", "", false},
                                {"background", "boolean", "keep it running", false}}),
                 run_command));
  return box.add("process", "Reads a background command's new output.",
                 object_schema({{"id", "integer", ""},
                                {"wait_s", "integer", "for its end", false},
                                {"stop", "boolean", "", false}}),
                 [this](const Value& input) { return attend(input); });
}

}  // namespace ez::agents
