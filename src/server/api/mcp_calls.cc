#include "api/mcp_calls.h"

#include <system_error>

#include "base/thread_name.h"

namespace ez::api {

Status McpCalls::start(Call call, std::function<void()> work) {
  const std::lock_guard lock(mutex_);
  if (stopping_) return Error(Code::ShuttingDown, "the server is stopping");
  entries_.remove_if([](const Entry& entry) { return entry.done.load(); });
  int all = 0;
  int own = 0;
  for (const Entry& entry : entries_) {
    if (entry.call.waits != call.waits) continue;
    ++all;
    if (entry.call.principal == call.principal) ++own;
  }
  if (all >= kMaxOfKind || own >= kMaxOfKindAndPrincipal) {
    return Error(Code::Overloaded, call.waits ? "too many waits are open" : "too many calls are under way",
                 call.waits ? "The run goes on. Use the status tool, or wait again later." : "");
  }
  Entry& added = entries_.emplace_back();
  added.call = std::move(call);
  try {
    added.thread = std::jthread([&added, task = std::move(work)] {
      name_thread("ez-mcp");
      task();
      added.done = true;
    });
  } catch (const std::system_error&) {
    entries_.pop_back();
    return Error(Code::Overloaded, "the system has no thread left");
  }
  return {};
}

void McpCalls::cancel(const std::string& principal, const std::string& key) {
  const std::lock_guard lock(mutex_);
  for (Entry& entry : entries_) {
    if (!key.empty() && entry.call.key == key && entry.call.principal == principal)
      entry.call.stop.request_stop();
  }
}

void McpCalls::stop() {
  std::list<Entry> ending;  // joined after the lock is released
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  ending.swap(entries_);
  for (Entry& entry : ending) entry.call.stop.request_stop();
}

}  // namespace ez::api
