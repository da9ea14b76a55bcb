#include "engine/workflow_archive.h"

#include "core/snapshot.h"
#include "core/test_world.h"

namespace ez::engine {
namespace {

// True: the first version had left memory.
bool registers_many_and_starts_the_first(core::TestWorld& world) {
  world.workflow("name: first\ntasks: [{id: a, run: x}]\n");
  const std::weak_ptr<const core::WorkflowVersion> first = world.state.find_workflow("default", "first", 1);
  for (int i = 0; i < 10; ++i) world.workflow("name: w\ntasks: [{id: a, run: x" + std::to_string(i) + "}]\n");
  const bool left = first.expired();
  const RunId run = world.start("first");
  EXPECT_EQ(world.assign(world.agent("one"), run, {"a"}).size(), 1U);
  return left;
}

TEST(WorkflowArchive, TheStateIsTheSameWhereverVersionsLie) {
  core::TestWorld plain, archived, without_room;
  archived.state.workflow_archive = make_workflow_archive(::testing::TempDir(), 0);
  without_room.state.workflow_archive = make_workflow_archive("/dev/null/absent", 0);
  EXPECT_FALSE(registers_many_and_starts_the_first(plain));
  EXPECT_TRUE(registers_many_and_starts_the_first(archived));
  EXPECT_FALSE(registers_many_and_starts_the_first(without_room));
  EXPECT_EQ(core::state_hash(archived.state), core::state_hash(plain.state));
  EXPECT_EQ(core::state_hash(without_room.state), core::state_hash(plain.state));
}

}  // namespace
}  // namespace ez::engine
