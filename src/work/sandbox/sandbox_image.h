// The files of an image as the root of a sandbox.
//
// bwrap follows links when it makes a mount point, and the links of an image are anybody's. So the root stays
// bwrap's own, and the image's entries are mounted into it one by one. A folder in which something else is to
// be mounted (/home, for /home/ez) is taken apart in the same way; nothing new can be made at its top.
//
// Threads: any.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sandbox/sandbox.h"

namespace ez::agents {

// Whether `path` is that folder or lies below it, by their texts.
[[nodiscard]] bool is_in_folder(std::string_view path, std::string_view folder);

// Makes a freshly unpacked image fit: the files of /etc that a sandbox covers are plain ones.
// INVALID_ARGUMENT: it cannot be used. IO_FAILED, DISK_FULL.
[[nodiscard]] Status fit_image(const std::string& folder);

// Appends the options of bwrap for spec.image. `shown`: Sandbox::read_only(). INVALID_ARGUMENT, IO_FAILED.
[[nodiscard]] Status mount_image(const SandboxSpec& spec, const std::vector<std::string>& shown,
                                 std::vector<std::string>& options);

// The path of a program as a sandbox sees it, in these folders (colon-separated) unless `name` is a path
// itself; empty: there is none. Without an image: of the machine.
[[nodiscard]] std::string find_program_in(const SandboxImage& image, std::string_view name,
                                          std::string_view path);

// /bin/bash where there is one, otherwise /bin/sh.
[[nodiscard]] std::string shell_of(const SandboxImage& image);
// The PATH that the command gets.
[[nodiscard]] std::string search_path_of(const SandboxSpec& spec);

}  // namespace ez::agents
