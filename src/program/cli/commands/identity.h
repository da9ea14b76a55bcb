// What the commands about people, services and their credentials share.
#pragma once

#include "cli/commands/commands.h"

namespace ez::cli {

// Members of an answer, safe for a terminal: a text, and a list of texts with commas.
[[nodiscard]] std::string shown_member(const Value& view, std::string_view key);
[[nodiscard]] std::string shown_members(const Value& view, std::string_view key, std::string_view if_empty);
// What the answer says has ended with an account or a key, in lines; empty when nothing has.
[[nodiscard]] std::string ended_text(const Value& answer, bool for_good);
[[nodiscard]] Value option_list(const Arguments& arguments, std::string_view name);

}  // namespace ez::cli
