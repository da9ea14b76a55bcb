// The tools run_command and process: shell commands in the sandbox of the attempt, with its limits. What one
// prints goes to the task's log and, shortened, to the model. One thread.
#pragma once

#include <chrono>
#include <map>

#include "runners/llm/attempt_log.h"
#include "runners/llm/background_process.h"
#include "runners/llm/tool_box.h"
#include "workplace/workplace.h"

namespace ez::agents {

inline constexpr std::size_t kMaxBackgroundProcesses = 4;

class CommandTools {
 public:
  // `place` and `log` outlive it. `longest` bounds one call; the model may ask for less.
  CommandTools(Workplace& place, AttemptLog& log, std::chrono::milliseconds longest)
      : place_(place), log_(log), longest_(longest) {}

  [[nodiscard]] Status add_to(ToolBox& box);
  // Ends what runs in the background. DISK_LIMIT: it has filled the disk.
  [[nodiscard]] Status stop_background();

 private:
  [[nodiscard]] ToolAnswer run(const std::string& command, std::chrono::milliseconds timeout);
  [[nodiscard]] ToolAnswer start(const std::string& command, std::chrono::milliseconds timeout);
  [[nodiscard]] ToolAnswer attend(const Value& input);
  // A process that has ended is forgotten after its report.
  [[nodiscard]] ToolAnswer report(std::int64_t id);
  void wait(std::chrono::milliseconds most, const std::function<bool()>& until) const;

  Workplace& place_;
  AttemptLog& log_;
  const std::chrono::milliseconds longest_;
  std::map<std::int64_t, BackgroundProcess> background_;
  std::int64_t last_id_ = 0;
};

}  // namespace ez::agents
