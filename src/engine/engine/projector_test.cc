#include "engine/projector.h"

#include <gtest/gtest.h>

#include "orchestration/file/parse.h"
#include "storage/test_support.h"

namespace ez::engine {
namespace {

Cow<core::Run> run_for_history(std::uint64_t id) {
  const auto version = std::make_shared<core::WorkflowVersion>();
  version->definition = orchestration::parse_workflow("name: w\ntasks: [{id: a, run: x}]").workflow;
  core::Run run;
  run.id = RunId{id};
  run.workflow = version;
  return Cow<core::Run>(std::move(run));
}

TEST(Projector, KeepsEveryRunOfARecordWhenItWritesBetweenThem) {
  const storage::TemporaryFolder folder;
  const auto history = storage::History::open(folder.path());
  ASSERT_TRUE(history.ok());
  Projector projector(**history, nullptr);
  for (const std::uint64_t id : {1U, 2U}) {
    projector.finished(run_for_history(id), LogIndex{7});
    ASSERT_TRUE(projector.pump().ok());
    EXPECT_TRUE((*history)->get(RunId{id}).ok()) << id;
  }
  projector.finished(run_for_history(1), LogIndex{7});  // replayed
  EXPECT_TRUE(projector.recent(1).empty());
}

TEST(Projector, ReplayOfTheLastRecordAddsWhatIsMissingButNotWhatWasRemoved) {
  const storage::TemporaryFolder folder;
  {
    const auto history = storage::History::open(folder.path());
    ASSERT_TRUE(history.ok());
    Projector projector(**history, nullptr);
    projector.finished(run_for_history(1), LogIndex{7});
    ASSERT_TRUE(projector.pump().ok());
    ASSERT_TRUE((*history)->remove(RunId{1}).ok());
  }
  const auto history = storage::History::open(folder.path());
  ASSERT_TRUE(history.ok());
  Projector projector(**history, nullptr);
  for (const std::uint64_t id : {2U, 1U}) {
    projector.finished(run_for_history(id), LogIndex{7});
    ASSERT_TRUE(projector.pump().ok());
  }
  EXPECT_FALSE((*history)->get(RunId{1}).ok());
  EXPECT_TRUE((*history)->get(RunId{2}).ok());

  ASSERT_TRUE(projector.flush(LogIndex{8}).ok());
  const auto remembered = (*history)->removed_at_position(RunId{1});
  ASSERT_TRUE(remembered.ok());
  EXPECT_FALSE(*remembered);
}

}  // namespace
}  // namespace ez::engine
