// What a person allows work to use: for `ez env allow`, and as an offer when a check cannot run without it.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// `what`: registries, .env, packages, .ez/environment.yaml or a host. Prints what holds from now on.
// INVALID_ARGUMENT, REPOSITORY_INVALID, IO_FAILED.
[[nodiscard]] Status record_consent(std::ostream& out, const std::string& data, const std::string& top,
                                    const std::string& what, bool is_allowed);

// What the `ez env allow` in the last line of that cause names; empty: it has none.
[[nodiscard]] std::string consent_named_in(std::string_view cause);
// Asks at the terminal, and records either answer. True: it is allowed.
[[nodiscard]] Result<bool> offer_consent(std::ostream& out, const std::string& data, const std::string& top,
                                         const std::string& what);

}  // namespace ez::cli
