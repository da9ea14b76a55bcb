// The requirement that ez adds for a product with accounts (docs/workflows/products.md#access). Pure.
//
// It has no task. Test writers keep its fixture up to date, which lands like any other. It is checked when
// the planned tasks are done, since the fixture needs their routes, and a failure becomes a repair.
#pragma once

#include "base/embedded_file.h"
#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kAccessId = "access";
inline constexpr std::string_view kAccessFolder = "tests/access/";
inline constexpr std::string_view kAccessFixture = "tests/access/fixture.mjs";
inline constexpr std::string_view kAccessCommand = "node tests/access/run.mjs";

[[nodiscard]] bool is_access(const Requirement& requirement);
// Driver, rules or fixture, which no task may change.
[[nodiscard]] bool is_access_file(std::string_view path);

// The last part of set_design: takes its `access` into `design`, and adds the requirement to the goal.
[[nodiscard]] Status set_access(const PlanEdit& edit, Design& design);
// What a plan with these edits still needs; empty: nothing.
[[nodiscard]] std::string access_gap(const Goal& goal, const Value::List& edits);

// Whether this is that requirement, and its fixture is still to be written or to land.
[[nodiscard]] bool awaits_access_fixture(const Goal& goal, const Requirement& requirement);
// Likewise, and tasks are left whose routes the fixture may need.
[[nodiscard]] bool awaits_routes(const Goal& goal, const Requirement& requirement);
// Asks the newest test writer for the fixture, and has it landed if no task does.
void advance_access(Goal& goal);

// What the agent of that step has to know; empty: nothing.
[[nodiscard]] std::string access_brief(const Goal& goal, Index step);

}  // namespace ez::orchestration::goals

namespace ez::orchestration {

// The folder goal/access.
[[nodiscard]] std::span<const EmbeddedFile> access_test_files();

}  // namespace ez::orchestration
