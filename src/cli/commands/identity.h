// The commands about people, services and their credentials.
#pragma once

#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] Command login_command();
[[nodiscard]] Command logout_command();
[[nodiscard]] Command account_add_command();
[[nodiscard]] Command account_list_command();
[[nodiscard]] Command account_set_command();
[[nodiscard]] Command account_reset_command();
[[nodiscard]] Command account_logout_command();
[[nodiscard]] Command account_remove_command();
[[nodiscard]] Command account_password_command();
[[nodiscard]] Command account_totp_command();
[[nodiscard]] Command key_create_command();
[[nodiscard]] Command key_list_command();
[[nodiscard]] Command key_rotate_command();
[[nodiscard]] Command key_revoke_command();

// The answer as it is with --json, else `text`.
int print_identity_answer(Session& session, const Arguments& arguments, const Value& answer,
                          const std::string& text);
// Members of an answer, safe for a terminal: a text, and a list of texts with commas.
[[nodiscard]] std::string shown_member(const Value& view, std::string_view key);
[[nodiscard]] std::string shown_members(const Value& view, std::string_view key, std::string_view if_empty);
// What the answer says has ended with an account or a key, in lines; empty when nothing has.
[[nodiscard]] std::string ended_text(const Value& answer, bool for_good);
[[nodiscard]] Value option_list(const Arguments& arguments, std::string_view name);

}  // namespace ez::cli
