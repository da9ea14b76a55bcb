// Manifests and build files say how a check runs, and honest work has to change them too: for a dependency,
// for a new source. These tell the one from the other. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents::checks {

// Whether a changed manifest leaves alone what is run, and how.
[[nodiscard]] bool keeps_check_settings(std::string_view path, std::string_view before,
                                        std::string_view after);

// Whether .ez/environment.yaml has only got another `product`, or more of the services that ez knows by name.
[[nodiscard]] bool only_declares_product(std::string_view before, std::string_view after);

// The build file as it was, with nothing of `after` but where that names the new `sources`.
[[nodiscard]] std::string with_new_sources(std::string_view before, std::string_view after,
                                           const std::vector<std::string>& sources);

}  // namespace ez::agents::checks
