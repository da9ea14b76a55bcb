// ez examples: the workflows that are part of the program.
#include "cli/examples.h"
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "orchestration/file/parse.h"

namespace ez::cli {
namespace {

std::string inputs_text(const orchestration::Workflow& workflow) {
  std::string needed, others;
  for (const orchestration::Input& input : workflow.inputs) {
    std::string& names = input.fallback ? others : needed;
    names += (names.empty() ? "" : " ") + input.name;
  }
  if (others.find(' ') != std::string::npos) others = "…";
  if (!others.empty()) needed += (needed.empty() ? "[" : " [") + others + "]";
  return needed.empty() ? "-" : needed;
}

Result<int> list_examples(Session& session, bool json) {
  std::vector<std::vector<std::string>> rows{{"NAME", "INPUTS", "WHAT IT DOES"}};
  Value::List items;
  for (const std::string_view name : example_names()) {
    EZ_ASSIGN(const std::string_view source, example_source(name));
    const auto parsed = orchestration::parse_workflow(source);
    if (!parsed.ok()) return Error(Code::Internal, "the example " + std::string(name) + " has mistakes");
    const std::string& about = parsed.workflow->description;
    rows.push_back({std::string(name), inputs_text(*parsed.workflow), clipped(printable(about), 100)});
    items.push_back(Value(Value::Map{{"name", Value(name)}, {"description", Value(about)}}));
  }
  if (json) {
    session.out << to_json(Value(Value::Map{{"items", Value(std::move(items))}})) << "\n";
    return kExitOk;
  }
  session.out << table_text(rows)
              << "\n  ez run @hello --follow            run one\n"
                 "  ez examples hello                 read it\n"
                 "  ez examples hello --output DIR    have its files, to change them\n";
  return kExitOk;
}

Result<int> run_examples(Session& session, const Arguments& arguments) {
  std::string name = arguments.text("NAME");
  if (name.starts_with('@')) name.erase(0, 1);
  if (name.empty()) {
    if (arguments.has("output")) return Error(Code::InvalidArgument, "--output needs the NAME of an example");
    return list_examples(session, arguments.has("json"));
  }
  EZ_ASSIGN(const std::string_view source, example_source(name));
  if (!arguments.has("output")) {
    session.out << source;
    return kExitOk;
  }
  const std::string folder = arguments.text("output");
  EZ_TRY(write_example(name, folder));
  session.out << "Written to " << printable(folder) << ". `ez run " << printable(folder)
              << "/workflow.yaml --follow` runs it.\n";
  return kExitOk;
}

}  // namespace

Command examples_command() {
  return {"examples",
          "List the workflows that come with ez; read, copy or run one",
          "  ez examples\n  ez examples parallel-fix\n  ez examples repository-checkup --output checkup\n"
          "  ez run @repository-checkup --follow\n",
          {{"-o,--output", "DIR", "write its files there"}, {"--json", "", "the list as JSON"}},
          {{"NAME", "the example", false}},
          false,
          run_examples};
}

}  // namespace ez::cli
