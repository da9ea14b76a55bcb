#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "sandbox/landlock/handlers.h"

namespace ez::agents::landlock {
namespace {

constexpr int kMaxInterpreters = 5;
constexpr std::size_t kMaxScriptArguments = 256 * 1024;

// The interpreter of an executable script, and its one argument if it has one (execve(2)).
std::vector<std::string> interpreter_of(const std::string& real) {
  std::error_code failed;
  if (::access(real.c_str(), X_OK) != 0 || !std::filesystem::is_regular_file(real, failed)) return {};
  const UniqueFd file = open_without_links(real, O_RDONLY | O_NONBLOCK);
  char head[256] = {};
  if (::read(file.get(), head, sizeof head - 1) < 2 || head[0] != '#' || head[1] != '!') return {};
  std::string line = head + 2;
  line.resize(std::min(line.size(), line.find('\n')));
  line.erase(line.find_last_not_of(" \t") + 1).erase(0, line.find_first_not_of(" \t"));
  if (line.empty()) return {};
  const std::size_t space = line.find_first_of(" \t");
  if (space == line.npos) return {line};
  return {line.substr(0, space), line.substr(line.find_first_not_of(" \t", space))};
}

// Puts `words` in place of the first argument of the program.
Answer replace_first_argument(Call& call, std::uint64_t& list, const std::vector<std::string>& words) {
  std::string pointers;
  for (const std::string& word : words) pointers += bytes_of(call.pin(word));
  for (std::size_t i = 0; list != 0; ++i) {
    std::uint64_t pointer = 0;
    if (i == kMaxScriptArguments) return -E2BIG;
    if (!call.read(list + i * sizeof pointer, &pointer, sizeof pointer)) return -EFAULT;
    if (pointer == 0) break;
    if (i > 0) pointers += bytes_of(pointer);
  }
  list = call.pin(pointers.append(sizeof list, '\0'));
  return kProceed;
}

Answer start_program(const World& world, Call& call, int folder, std::size_t index) {
  std::optional<std::string> path = call.text(call.arguments[index]);
  if (!path) return -EFAULT;
  if (path->empty()) return kProceed;
  std::vector<std::string> words;
  for (int depth = 0; depth <= kMaxInterpreters; ++depth) {
    const FileView::Found found = world.find(call, folder, *path, true);
    if (found.error != 0) return -found.error;
    const std::vector<std::string> interpreter = interpreter_of(found.real);
    if (interpreter.empty()) {
      // A process is named after the link that started it.
      const std::string link = world.find(call, folder, *path, false).real;
      std::error_code failed;
      call.arguments[index] =
          call.pin(std::filesystem::equivalent(link, found.real, failed) ? link : found.real);
      return words.empty() ? kProceed : replace_first_argument(call, call.arguments[index + 1], words);
    }
    if (words.empty()) words.push_back(folder == AT_FDCWD ? *path : found.inside);
    words.insert(words.begin(), interpreter.begin(), interpreter.end());
    path = interpreter.front();
    folder = AT_FDCWD;
  }
  return -ELOOP;
}

}  // namespace

void handle_programs(World& world) {
  world.tracer.handle("execve", [&world](Call& call) { return start_program(world, call, AT_FDCWD, 0); });
  world.tracer.handle("execveat",
                      [&world](Call& call) { return start_program(world, call, call.integer(0), 1); });
}

}  // namespace ez::agents::landlock
