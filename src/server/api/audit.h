// What the endpoints that read the audit record share.
#pragma once

#include "api/context.h"

namespace ez::api {

// A parameter of the query: a day, a time of RFC 3339, or how long ago ("7d"). Errors: REQUEST_INVALID.
[[nodiscard]] Result<std::int64_t> moment_of(Context& context, const Request& request,
                                             const std::string& name, std::int64_t fallback);

// Answers with what `work` makes of the whole record. One at a time, so that a thread stays free for the logs
// and artifacts of agents. Errors: WRONG_STATE when the audit is switched off.
[[nodiscard]] Status read_whole_audit(Context& context, const DeferredPtr& answer,
                                      std::function<Result<Value>(security::AuditLog&)> work);

}  // namespace ez::api
