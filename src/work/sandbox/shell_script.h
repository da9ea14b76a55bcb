// A shell script as the command of a sandbox.
#pragma once

#include "sandbox/sandbox.h"

namespace ez::agents {

// `strict`: the first command that fails ends it.
void set_script(SandboxSpec& spec, const std::string& script, bool strict);

}  // namespace ez::agents
