// The log of an attempt in an ObjectStore: one object for each append, "logs/RUN/TASK.ATTEMPT/FROM-TO". Bytes
// at an offset never differ, so it does no harm when two leaders write pieces that overlap.
#pragma once

#include <optional>

#include "storage/attempt_logs.h"
#include "storage/object_store.h"

namespace ez::storage {

inline constexpr char kSharedLogs[] = "logs/";

[[nodiscard]] Status share_log(ObjectStore& objects, const AttemptId& id, std::uint64_t offset,
                               std::string_view bytes);
// Gives `take` what lies from that offset on.
[[nodiscard]] Status fetch_shared_log(ObjectStore& objects, const AttemptId& id, std::uint64_t offset,
                                      const std::function<Status(std::string_view)>& take);
[[nodiscard]] std::optional<RunId> run_of_shared_log(std::string_view name);

}  // namespace ez::storage
