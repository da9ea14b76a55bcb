// The commands of `ez knowledge`.
#pragma once

#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] Command knowledge_list_command();
[[nodiscard]] Command knowledge_show_command();
[[nodiscard]] Command knowledge_add_command();
[[nodiscard]] Command knowledge_edit_command();
[[nodiscard]] Command knowledge_forget_command();
[[nodiscard]] Command knowledge_export_command();
[[nodiscard]] Command knowledge_import_command();
[[nodiscard]] Command knowledge_query_command();

}  // namespace ez::cli
