// ez secrets …
#pragma once

#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] Command secrets_set_command();
[[nodiscard]] Command secrets_list_command();
[[nodiscard]] Command secrets_show_command();
[[nodiscard]] Command secrets_rotate_command();
[[nodiscard]] Command secrets_remove_command();
[[nodiscard]] Command secrets_rekey_command();
[[nodiscard]] Command secrets_transit_command();
[[nodiscard]] Command secrets_generate_command();
[[nodiscard]] Command secrets_keys_command();
[[nodiscard]] Command secrets_revoke_command();
[[nodiscard]] Command secrets_keygen_command();

}  // namespace ez::cli
