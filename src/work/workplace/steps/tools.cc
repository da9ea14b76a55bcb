#include "workplace/steps/tools.h"

#include "base/shortened.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {

ToolsResponse choose_tools(const Job& job, const ToolsRequest& request) {
  ToolsResponse response;
  response.view = request.plan != nullptr
                      ? request.plan->tools
                      : job.host.sandbox.tools().view(folder_reader(request.workspace.tree()));
  if (request.quiet) return response;
  for (const std::string& text : response.view->honoured) job.log.note(text);
  std::string unmet;
  for (const std::string& text : response.view->unmet) {
    job.log.note(text);
    unmet += (unmet.empty() ? "" : ". ") + text;
  }
  if (!unmet.empty())
    response.remark = Remark{"tool_version", shortened(unmet, protocol::kMaxRemarkBytes - 200), {}};
  return response;
}

}  // namespace ez::agents
