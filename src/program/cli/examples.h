// The workflows that are part of the program: `ez examples` lists them, `ez run @hello` runs one.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/embedded_file.h"
#include "base/result.h"
#include "sandbox/files.h"

namespace ez::cli {

// All files of all examples, by path. Made by the build from examples/.
[[nodiscard]] std::span<const EmbeddedFile> example_files();

// "hello", …: those that have a workflow, the simplest first.
[[nodiscard]] const std::vector<std::string_view>& example_names();

// The text of its workflow file. INVALID_ARGUMENT names those that there are.
[[nodiscard]] Result<std::string_view> example_source(std::string_view name);

// Writes its files into `folder`, which is made and must not hold any of them. INVALID_ARGUMENT, IO_FAILED.
[[nodiscard]] Status write_example(std::string_view name, const std::string& folder);

// A folder with an example's files; it goes away with the last copy. IO_FAILED.
[[nodiscard]] Result<std::shared_ptr<const agents::TemporaryFolder>> unpack_example(std::string_view name);

}  // namespace ez::cli
