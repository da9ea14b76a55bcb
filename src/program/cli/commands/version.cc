#include "base/json.h"
#include "cli/commands/commands.h"

namespace ez::cli {

std::string_view sbom_text();  // made by the build

namespace {

Result<int> run_version(Session& session, const Arguments& arguments) {
  if (arguments.has("sbom")) {
    if (sbom_text().empty()) return needs_linux("the bill of materials");
    session.out << sbom_text();
  } else if (arguments.has("json")) {
    session.out << to_json(Value(Value::Map{{"version", Value(session.ports.version)}})) << "\n";
  } else {
    session.out << "ez " << session.ports.version << "\n";
  }
  return kExitOk;
}

}  // namespace

Command version_command() {
  return {"version",
          "Say which version this is",
          "  ez version\n  ez version --sbom > ez.cdx.json\n",
          {{"--json", "", "as JSON"}, {"--sbom", "", "the libraries it was built with, as CycloneDX"}},
          {},
          false,
          run_version};
}

}  // namespace ez::cli
