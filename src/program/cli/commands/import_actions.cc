// ez import-actions: a workflow of GitHub Actions as one of ez.
#include "base/input_file.h"
#include "base/json.h"
#include "base/output_file.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "orchestration/file/github_actions.h"

namespace ez::cli {
namespace {

Result<int> import_actions_file(Session& session, const Arguments& arguments) {
  const std::string path = arguments.text("FILE");
  EZ_ASSIGN(const std::string source, read_input_file(path, 1 << 20, Code::WorkflowTooLarge));
  const auto imported = orchestration::import_github_actions(source);
  if (!imported.ok()) return imported.error().in(path);
  if (arguments.has("output") && !imported->workflow.empty()) {
    EZ_TRY(write_output_file(arguments.text("output"), imported->workflow, OutputFile::Existing::kKeep));
  }
  if (arguments.has("json")) {
    const auto list = [](const std::vector<std::string>& texts) {
      return Value::List(texts.begin(), texts.end());
    };
    session.out << to_json(Value(Value::Map{{"workflow", imported->workflow},
                                            {"not_taken", list(imported->not_taken)},
                                            {"notes", list(imported->notes)}}))
                << "\n";
  } else {
    if (!arguments.has("output")) session.out << imported->workflow;
    for (const std::string& text : imported->notes) session.err << "note: " << printable(text) << "\n";
    for (const std::string& text : imported->not_taken)
      session.err << "not taken: " << printable(text) << "\n";
  }
  return imported->not_taken.empty() ? kExitOk : kExitNegative;
}

}  // namespace

Command import_actions_command() {
  return {"import-actions",
          "Turn a workflow of GitHub Actions into one of ez",
          "  ez import-actions .github/workflows/ci.yml -o ci.yaml\n",
          {{"-o,--output", "FILE", "a new file (standard output)"}, {"--json", "", "as JSON"}},
          {{"FILE", "the workflow of GitHub Actions"}},
          false,
          import_actions_file};
}

}  // namespace ez::cli
