// Moves the ticket of a run through its states, and links its pull requests. The Notifier takes each step
// once, and repeats one that fails for a passing reason.
#pragma once

#include "teamwork/notices/notice.h"

namespace ez::teamwork {

class Intake;

// The steps that are due. Their `kind` is one of kTicketStages. Pure.
[[nodiscard]] std::vector<Notice> ticket_steps(const core::Run& run);
// Blocks. What the tracker refuses is said in a comment, and holds no run back.
[[nodiscard]] Status take_ticket_step(const Ports& ports, const Intake& intake, const core::Run& run,
                                      const Notice& step);

}  // namespace ez::teamwork
