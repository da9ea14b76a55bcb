#include "cli/attempt_log.h"

#include <algorithm>
#include <array>

#include "cli/session.h"

namespace ez::cli {
namespace {

constexpr std::uint64_t kPiece = 8 * 1024 * 1024;  // as much as one answer has

// What stands between `before` and `after` in that line, when it is one word.
std::string_view word_between(std::string_view line, std::string_view before, std::string_view after) {
  const std::size_t begin = line.find(before);
  if (begin == std::string_view::npos) return {};
  const std::string_view rest = line.substr(begin + before.size());
  const std::string_view word = rest.substr(0, rest.find(after));
  return word.find_first_of(" \t") == std::string_view::npos ? word : std::string_view();
}

// "bash: line 1: NAME: command not found", "sh: 1: NAME: not found".
std::string missing_program(std::string_view line) {
  for (const std::string_view end : {": command not found", ": not found"}) {
    const std::size_t at = line.find(end);
    if (at == std::string_view::npos || at + end.size() != line.size()) continue;
    const std::size_t blank = line.substr(0, at).rfind(' ');
    const std::string_view name =
        line.substr(blank == std::string_view::npos ? 0 : blank + 1, at - (blank + 1));
    const bool of_shell = line.substr(0, at).find("sh: ") != std::string_view::npos;
    if (of_shell && !name.empty()) return std::string(name);
  }
  return {};
}

std::string advice_on_line(std::string_view line) {
  if (const std::string program = missing_program(line); !program.empty()) {
    return "Tasks see the programs of the system and the usual tool chains on the worker's PATH: install " +
           program + ", or show its folder to tasks with `ez up --show DIR`.";
  }
  struct Module {
    std::string_view before, after;
  };
  constexpr std::array<Module, 4> kModules{{{"No module named '", "'"},
                                            {"No module named ", " "},
                                            {"Cannot find module '", "'"},
                                            {"Cannot find package '", "'"}}};
  for (const Module& module : kModules) {
    if (const std::string_view name = word_between(line, module.before, module.after); !name.empty()) {
      return "Tasks do not see packages that you installed yourself: add " + std::string(name) +
             " to the project's dependencies, or install it in the `setup` of .ez/environment.yaml.";
    }
  }
  constexpr std::array<std::string_view, 9> kNetwork{"Could not resolve host",
                                                     "Temporary failure in name resolution",
                                                     "Name or service not known",
                                                     "Network is unreachable",
                                                     "EAI_AGAIN",
                                                     "ENETUNREACH",
                                                     "Temporary failure resolving",
                                                     "no such host",
                                                     "unable to resolve host address"};
  for (const std::string_view sign : kNetwork) {
    if (line.find(sign) != std::string_view::npos)
      return "A task has no network unless it asks for one: `sandbox: {network: true}`. In `ez do` and `ez "
             "goal`, checks have none.";
  }
  return {};
}

}  // namespace

Status read_log(Api& api, std::string_view run, std::string_view task, std::int64_t attempt,
                const Api::Sink& sink) {
  const std::string target = task_target(
      run, task,
      "/attempts/" + std::to_string(attempt) + "/logs?limit=" + std::to_string(kPiece) + "&offset=");
  bool wanted = true;
  for (std::uint64_t offset = 0; wanted;) {
    std::uint64_t got = 0;
    EZ_TRY(api.download(target + std::to_string(offset), [&](std::string_view bytes) {
      got += bytes.size();
      wanted = sink(bytes);
      return wanted;
    }));
    offset += got;
    if (got < kPiece) break;
  }
  return {};
}

Result<LogEnd> read_log_end(Api& api, std::string_view run, std::string_view task, std::int64_t attempt,
                            std::size_t most) {
  LogEnd end;
  std::uint64_t size = 0;
  EZ_TRY(read_log(api, run, task, attempt, [&](std::string_view bytes) {
    size += bytes.size();
    end.text.append(bytes);
    if (end.text.size() > 4 * most + kPiece / 8) end.text.erase(0, end.text.size() - most);
    return true;
  }));
  if (end.text.size() > most) end.text.erase(0, end.text.size() - most);
  if (end.text.size() < size) {
    const std::size_t line = end.text.find('\n');
    if (line != std::string::npos && line + 1 < end.text.size()) end.text.erase(0, line + 1);
  }
  end.left_out = size - end.text.size();
  return end;
}

std::string advice_on_log(std::string_view text) {
  // The last sign counts: what came before it did not end the script.
  while (!text.empty()) {
    const std::size_t end = text.find_last_not_of("\r\n");
    if (end == std::string_view::npos) break;
    text = text.substr(0, end + 1);
    const std::size_t begin = text.find_last_of("\r\n");
    const std::string_view line = begin == std::string_view::npos ? text : text.substr(begin + 1);
    if (std::string advice = advice_on_line(line); !advice.empty()) return advice;
    if (begin == std::string_view::npos) break;
    text = text.substr(0, begin);
  }
  return {};
}

}  // namespace ez::cli
