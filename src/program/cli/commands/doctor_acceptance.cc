#include "cli/commands/doctor_acceptance.h"

#include "base/split.h"
#include "sandbox/files.h"
#include "sandbox/tool_chains.h"
#include "workplace/product/product_use.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxProbeOutput = 2'000;

Result<agents::SandboxOutcome> probe_acceptance(const agents::Sandbox& sandbox, std::string& said) {
  const agents::TemporaryFolder folder("doctor");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder could be made");
  EZ_TRY(agents::write_acceptance_tools(folder.path()));
  agents::SandboxSpec spec;
  spec.argv = {"/bin/sh", "-c", "ez-accept --probe"};
  spec.timeout = std::chrono::seconds(20);
  spec.tools = sandbox.tools().view();
  spec.environment = spec.tools->variables;
  spec.environment.emplace_back("PATH", spec.tools->path + agents::shown_search_path(sandbox.read_only()));
  agents::show_acceptance_tools(folder.path(), spec);
  return sandbox.run(spec,
                     [&](std::string_view bytes) { said += bytes.substr(0, kMaxProbeOutput - said.size()); });
}

}  // namespace

storage::DataFinding examine_acceptance(const agents::Sandbox& sandbox) {
  std::string said;
  const auto ran = probe_acceptance(sandbox, said);
  storage::DataFinding out{storage::DataVerdict::kNotice, "acceptance", "", ""};
  if (!ran.ok()) {
    out.text = "could not be examined: " + ran.error().message();
    return out;
  }
  if (ran->process.succeeded() && said.empty()) {
    out.verdict = storage::DataVerdict::kGood;
    out.text = "tasks find Node.js, Chromium, Playwright's MCP server and axe-core";
    return out;
  }
  out.text = ran->process.succeeded() ? "scenarios can be tried" : "scenarios cannot be tried in a browser";
  constexpr std::string_view kUntried = "could not be tried: ";
  for (std::string_view line : split_ended<std::string_view>(said, '\n')) {
    if (line.starts_with(kUntried)) line.remove_prefix(kUntried.size());
    out.advice.append(out.advice.empty() ? "" : "; ").append(line);
  }
  return out;
}

}  // namespace ez::cli
