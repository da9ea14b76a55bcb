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

// Removes the pieces that were put before that time and whose run is gone; gives how many. It goes on at the
// name `after`, which it moves, and which is empty again at the end. It stops after some pages with nothing
// to remove, and when `may_go_on`, asked before each removal, says so.
[[nodiscard]] Result<std::uint64_t> collect_shared_logs(ObjectStore& objects, std::string& after,
                                                        std::int64_t put_before_ms,
                                                        const std::function<bool(RunId)>& is_gone,
                                                        const std::function<bool()>& may_go_on);

}  // namespace ez::storage
