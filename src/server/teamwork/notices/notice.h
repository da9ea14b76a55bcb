// What there is to tell of a run as it stands.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

struct Notice {
  std::string kind;
  std::string key;  // of this very wait: the next one of the same task has another
  std::string task{};
  std::string owner{};
  std::string message{};
};

[[nodiscard]] std::vector<Notice> notices_of(const core::Run& run);
// Notice::key of the task's open question.
[[nodiscard]] std::string question_key(const core::Run& run, const core::Task& task);
// Why the run's issue has cancelled it, such as "its issue was closed"; empty: it has not.
[[nodiscard]] std::string stop_reason(const core::Run& run);
// The variables of templates, save the link. Reads the repository.
[[nodiscard]] Value notice_facts(const Ports& ports, const core::Run& run, const Notice& notice);

}  // namespace ez::teamwork
