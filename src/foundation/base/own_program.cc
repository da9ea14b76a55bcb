#include "base/own_program.h"

#include <sys/auxv.h>

#include <filesystem>

namespace ez {
namespace {

constexpr char kOwnExecutable[] = "/proc/self/exe";

// The kernel maps no interpreter when it is asked to run the interpreter itself.
bool started_by_loader() { return ::getauxval(AT_BASE) == 0; }

}  // namespace

Result<std::string> own_program() {
  std::error_code failed;
  const auto path = std::filesystem::read_symlink(kOwnExecutable, failed);
  if (failed) return Error(Code::IoFailed, std::string(kOwnExecutable) + ": " + failed.message());
  if (!started_by_loader()) return path.string();
  return (path.parent_path() / "../../bin/ez").lexically_normal().string();
}

std::string own_executable() {
  if (!started_by_loader()) return kOwnExecutable;
  const Result<std::string> program = own_program();
  return program.ok() ? *program : kOwnExecutable;
}

std::string bundled_programs_folder() {
  if (!started_by_loader()) return {};
  std::error_code failed;
  const auto loader = std::filesystem::read_symlink(kOwnExecutable, failed);
  return failed ? std::string() : (loader.parent_path() / "libexec").string();
}

}  // namespace ez
