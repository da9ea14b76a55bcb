#include "storage/shared_logs.h"

#include <algorithm>
#include <cstdlib>

namespace ez::storage {
namespace {

constexpr int kMaxIdleLogPages = 20;

std::string shared_log_folder(const AttemptId& id) {
  return kSharedLogs + to_text(id.run) + "/" + id.task + "." + std::to_string(id.attempt) + "/";
}

std::optional<RunId> run_of_shared_log(std::string_view name) {
  name.remove_prefix(name.find('/') + 1);
  return parse_run_id(name.substr(0, name.find('/')));
}

}  // namespace

Status share_log(ObjectStore& objects, const AttemptId& id, std::uint64_t offset, std::string_view bytes) {
  const std::string from = std::to_string(offset), to = std::to_string(offset + bytes.size());
  return objects.put(shared_log_folder(id) + std::string(20 - from.size(), '0') + from + "-" + to, bytes);
}

Status fetch_shared_log(ObjectStore& objects, const AttemptId& id, std::uint64_t offset,
                        const std::function<Status(std::string_view)>& take) {
  const std::string folder = shared_log_folder(id);
  for (std::string after;;) {
    EZ_ASSIGN(const auto pieces, objects.list(folder, after));
    if (pieces.empty()) return {};
    after = pieces.back().name;
    for (const ObjectInfo& piece : pieces) {
      const std::uint64_t from = std::strtoull(piece.name.c_str() + folder.size(), nullptr, 10);
      if (from > offset) return {};  // a rule of the bucket has removed what came before
      if (from + piece.bytes <= offset) continue;
      EZ_ASSIGN(std::string bytes, objects.get(piece.name));
      EZ_TRY(take(bytes.erase(0, offset - from)));
      offset += bytes.size();
    }
  }
}

Result<std::uint64_t> collect_shared_logs(ObjectStore& objects, std::string& after,
                                          std::int64_t put_before_ms,
                                          const std::function<bool(RunId)>& is_gone,
                                          const std::function<bool()>& may_go_on) {
  std::uint64_t removed = 0;
  RunId gone;
  for (int idle_pages = 0; idle_pages < kMaxIdleLogPages;) {
    EZ_ASSIGN(const auto page, objects.list(kSharedLogs, after));
    if (page.empty()) {
      after.clear();
      break;
    }
    const std::uint64_t before = removed;
    for (const ObjectInfo& piece : page) {
      if (piece.name <= after) continue;
      const std::optional<RunId> run = run_of_shared_log(piece.name);
      const bool is_due = run && piece.put_ms < put_before_ms && (*run == gone || is_gone(*run));
      if (!may_go_on()) return removed;
      after = piece.name;
      if (is_due) {
        gone = *run;
        EZ_TRY(objects.remove(piece.name));
        ++removed;
      } else if (run) {
        after = std::max(after, kSharedLogs + to_text(*run) + "0");  // past all of this run: '0' follows '/'
      }
    }
    if (removed == before) ++idle_pages;
  }
  return removed;
}

}  // namespace ez::storage
