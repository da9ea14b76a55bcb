#include "worker/goal/access_fixture.h"

#include "base/json.h"
#include "base/value_members.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/access_rules.h"
#include "sandbox/files.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

Status write_access_file(const std::string& tree, std::string_view name, std::string_view text) {
  const std::string path = std::string(goals::kAccessFolder).append(name);
  if (passes_link(tree, path)) return Error(Code::CheckRefused, "a link is in the way of " + path);
  EZ_TRY(make_folders(tree + "/" + path.substr(0, path.rfind('/'))));
  return write_file(tree + "/" + path, text);
}

}  // namespace

Status write_access_files(const Workplace& place, const std::string& base) {
  const Value& asked = place.item().goal->access;
  if (asked.is_null()) return {};
  const Workspace& workspace = place.workspace();
  GitCall call;
  call.arguments = {"cat-file", "blob", base + ":" + std::string(goals::kAccessFolder) + "rules.json"};
  EZ_ASSIGN(const ProcessOutcome read, workspace.git()->run(call));
  const Result<Value> kept = parse_json(read.succeeded() ? read.out : "{}");
  if (!kept.ok()) return kept.error().in("tests/access/rules.json");
  const Value rules = goals::merged_access(goals::merged_access(member_at(asked, "planned"), *kept),
                                           member_at(asked, "approved"));
  for (const EmbeddedFile& file : orchestration::access_test_files())
    EZ_TRY(write_access_file(workspace.tree(), file.path.substr(file.path.rfind('/') + 1), file.bytes));
  return write_access_file(workspace.tree(), "rules.json", to_pretty_json(rules) + "\n");
}

Status try_access_fixture(const Workplace& place, const std::string& commit, WrittenTest& fixture) {
  const std::string command = std::string(goals::kAccessCommand) + " --check";
  EZ_ASSIGN(const checks::CheckRun ran, run_on_commit(place.job(), commit, command, kRequirementCheckTime));
  place.log().append(ran.text);
  if (ran.passed()) {
    fixture.verdicts.set(goals::kAccessId,
                         Value::Map{{"script", goals::kAccessCommand}, {"seen_to_fail", true}});
  } else {
    fixture.refuse("`" + command + "` fails");
    fixture.printed = ran.text;
  }
  return {};
}

}  // namespace ez::agents
