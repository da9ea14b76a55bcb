// The output of a command-line agent's task: what it wrote, fitting the schema where there is one, or its
// last words.
#pragma once

#include "base/json_schema.h"
#include "workplace/workplace.h"

namespace ez::agents {

[[nodiscard]] bool wrote_output(const Workplace& place);

// `hands_in`: it gives its result to a tool. OUTPUT_INVALID, ARTIFACT_INVALID, PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<Value> output_of_agent(const Workplace& place, const std::optional<JsonSchema>& schema,
                                            const std::string& said, bool hands_in);

}  // namespace ez::agents
