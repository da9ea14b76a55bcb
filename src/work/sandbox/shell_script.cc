#include "sandbox/shell_script.h"

#include "sandbox/sandbox_image.h"

namespace ez::agents {

void set_script(SandboxSpec& spec, const std::string& script, bool strict) {
  spec.files.emplace_back("/ez/run.sh", script + "\n");
  spec.argv = {shell_of(spec.image)};
  if (strict && spec.argv[0] == "/bin/bash") {
    spec.argv.insert(spec.argv.end(), {"-eo", "pipefail"});
  } else if (strict) {
    spec.argv.emplace_back("-e");
  }
  spec.argv.emplace_back("/ez/run.sh");
}

}  // namespace ez::agents
