// What the environments of one job have to tell the person: what was borrowed, and what went wrong first.
//
// Threads: any.
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "protocol/task_result.h"

namespace ez::agents {

struct LentExtras;

// The most pressing first.
enum class TroubleKind {
  kFailure,  // of the setup, or one that a consent cures
  kOffer,    // of the person's settings
  kGap,      // something that the setup went on without
};

class SetupReport {
 public:
  // The first of each kind counts.
  void add(Remark remark);
  // `text` ends with its cure.
  void add_trouble(TroubleKind kind, const std::string& text);

  // Empty: there is none of that kind or a more pressing one.
  [[nodiscard]] std::string trouble(TroubleKind least = TroubleKind::kGap) const;
  // Tests that fail on the untouched tree may lack what a consent would give them.
  void add_to(protocol::TaskResult& result) const;

  // What the job's later checks get (environment/own_change.h); null: nothing.
  void set_extras(std::shared_ptr<const LentExtras> extras);
  [[nodiscard]] std::shared_ptr<const LentExtras> extras() const;

 private:
  mutable std::mutex mutex_;
  std::vector<Remark> remarks_;
  std::map<TroubleKind, std::string> troubles_;
  std::shared_ptr<const LentExtras> extras_;  // shared with the plans of those checks
};

}  // namespace ez::agents
