// The package lists of npm, Python and Cargo registries, which say where the files of a package are (ADR
// 289). Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::environments {

// The downloads that a list names, as whole addresses. Cargo's have markers such as {crate}. `url`: of the
// list. `content_type`: any text that contains its media type.
[[nodiscard]] std::vector<std::string> downloads_in_list(const std::string& url,
                                                         std::string_view content_type,
                                                         std::string_view body);

// The lists that could name the file with this path, relative to a registry's address. An installer with a
// lock file asks for none of them.
[[nodiscard]] std::vector<std::string> lists_that_may_name(std::string_view path);

// Clients differ in which characters they escape, and add ".metadata" to the address of a wheel.
[[nodiscard]] std::string comparable_path(std::string_view path);
// `marked` is a path with Cargo's markers. Both are comparable paths.
[[nodiscard]] bool fits_markers(const std::string& marked, const std::string& path);

}  // namespace ez::environments
