// The files that the dynamic loader opens for a program because the program says where they are. It reads
// 64-bit little-endian ELF files, and runs nothing. Thread-safe.
#pragma once

#include <filesystem>
#include <functional>
#include <vector>

namespace ez::agents {

// Its loader, and the shared libraries that it needs from the folders of its RPATH or RUNPATH, with theirs:
// at most 64 files, all of them ELF. Folders for which `is_at_hand` holds are not searched.
[[nodiscard]] std::vector<std::filesystem::path> libraries_of_binary(
    const std::filesystem::path& program,
    const std::function<bool(const std::filesystem::path&)>& is_at_hand);
[[nodiscard]] bool is_elf_file(const std::filesystem::path& file);

}  // namespace ez::agents
