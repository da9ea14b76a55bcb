// The schedules and triggers of a namespace and its own settings, as lines of an export
// (docs/formats/export.md). Errors: those of the API.
#pragma once

#include <string>

#include "cli/session.h"

namespace ez::cli {

// `name_space`: empty for the default, * for all. `paused`: schedules and triggers are to arrive paused.
[[nodiscard]] Result<Value::List> exported_settings(Api& api, const std::string& name_space, bool paused);
[[nodiscard]] bool is_exported_setting(const Value& line);
// False: the server has one of that name, which stays as it is.
[[nodiscard]] Result<bool> import_setting(Api& api, const std::string& name_space, const Value& line);
// "schedule nightly, trigger orders (paused)".
[[nodiscard]] std::string settings_text(const Value::List& lines);

}  // namespace ez::cli
