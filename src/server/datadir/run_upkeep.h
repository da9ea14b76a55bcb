// Keeps what is stored beside runs in step with them: adds the digests that older versions did not write,
// and removes the comments of runs that are gone. Not thread-safe; what it is given outlives it.
#pragma once

#include "engine/engine.h"
#include "storage/review_comments.h"

namespace ez::datadir {

class RunUpkeep {
 public:
  RunUpkeep(engine::Engine& engine, storage::History& history, storage::ReviewComments& comments)
      : engine_(engine), history_(history), comments_(comments) {}

  // A bounded amount of work; waits for the engine's loop. True: there is more to do at once.
  bool step();

 private:
  [[nodiscard]] Status add_digests();
  [[nodiscard]] Status remove_comments();

  engine::Engine& engine_;
  storage::History& history_;
  storage::ReviewComments& comments_;
  RunId digests_before_{INT64_MAX};  // invalid: every run has been visited
  RunId comments_after_;
};

}  // namespace ez::datadir
