// A follow-up: a new run in which a task continues its earlier work and its agent's session with a person's
// message (ADR 237). Pure.
#pragma once

#include "engine/resume.h"
#include "protocol/work_item.h"

namespace ez::engine {

struct FollowUp {
  std::string text;
  std::vector<core::Artifact> files;  // for /ez/files
  std::vector<std::string> network;   // more entries of `agent_network`
};

// Commits, each of which may be empty.
struct EarlierWork {
  std::string commit{};                  // its changes are put into the workspace
  std::string parent{};                  // of the new commit: the part of that work that was merged
  std::string conflicting{};             // unmerged work that does not fit `parent`
  bool has_new_commits = false;          // of people
  bool is_taken = false;                 // the person has the merged work, as they want it
  std::vector<std::string> conflicts{};  // files in which it does not fit the person's code
  std::string original{};                // the work as it was before that
};

[[nodiscard]] bool is_job(const core::Run& run);
// Whether one agent wrote its change.
[[nodiscard]] bool can_follow_up(const core::Run& run, const core::Task& task);
// The agents' tasks that began and did not succeed.
[[nodiscard]] std::vector<std::string> unfinished_tasks(const core::Run& run);
// Who gets a message that names no task: those, or else the first agent that worked in this run.
[[nodiscard]] std::vector<std::string> tasks_to_follow_up(const core::Run& run);
// Of a job that has ended: the tasks that a retry continues, because a limit, an outage or a person has
// stopped them or their review. Empty: a retry begins anew.
[[nodiscard]] std::vector<std::string> stopped_tasks(const core::Run& run);
// The batches of `ez do --each` that have begun, and whose work is neither merged nor given up.
[[nodiscard]] std::vector<std::string> stopped_batches(const core::Run& run);

// What the task began with, if it is a follow-up itself.
[[nodiscard]] EarlierWork earlier_work_of(const core::Run& run, const core::Task& task);
// Makes a task of a restart_command() a follow-up.
void add_follow_up(core::pb::StartRun& command, const core::Run& run, const core::Task& task,
                   const FollowUp& follow_up, const EarlierWork& work);

// Sets `network`: the task's own list, and the hosts that people have allowed in this round and before.
void set_agent_network(Value& conversation, const core::Run& run, const core::Task& task);
// Adds what people have said about the task to the prompt, and what they have attached to the files.
void add_messages(protocol::WorkItem& item, const core::Run& run, const core::Task& task);
// Sets `conversation.follow_up`, `.open_probes` and `.review_record` (docs/formats/session.md), once the item
// has its checks.
void add_earlier_work(protocol::WorkItem& item, const core::Run& run, const core::Task& task);

}  // namespace ez::engine
