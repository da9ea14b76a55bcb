// What the attempt of a goal's job has beyond that of other work. Threads: of the Workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// A job that is alone has the project's tests as its check, so that its merge finds their result stored.
[[nodiscard]] protocol::WorkItem with_check_of_job(protocol::WorkItem item);
// Writes the judge's file that the job has to pass, unless the agent has edited it already.
[[nodiscard]] Status lay_examples(const Workplace& place);
// CHECK_REFUSED if an example that has failed is gone from that file.
[[nodiscard]] Status keeps_examples(const Workplace& place);

}  // namespace ez::agents
