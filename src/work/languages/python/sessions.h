// tox, nox and the tasks of pyproject.toml. They install from the network, so their commands replace them.
#pragma once

#include "languages/commands.h"

namespace ez::languages::python {

[[nodiscard]] std::vector<TaskRunner> session_runners();

}  // namespace ez::languages::python
