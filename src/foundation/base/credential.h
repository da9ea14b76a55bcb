// A key, token, password or certificate: a literal, or a file that is read again when it changes.
//
// Each use costs one stat(2). Links are followed, so the link swap of a mounted Secret counts as a change.
// While the file is missing, empty or refused by its reader, the last good value stays in use. A pipe is read
// once. Thread-safe; copies share their state.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/result.h"

namespace ez {

// Readers take at most 1 MiB, drop a byte order mark and decode UTF-16. IO_FAILED, also for an empty file.
// For passwords and documents: only the line ends at the end are removed.
[[nodiscard]] Result<std::string> read_credential_text(const std::string& path);
// For header values: surrounding blanks are removed too, and control characters are refused.
[[nodiscard]] Result<std::string> read_credential_line(const std::string& path);

class Credential {
 public:
  using Reader = std::function<Result<std::string>(const std::string& path)>;

  Credential() = default;
  Credential(std::string literal) : literal_(std::move(literal)) {}  // NOLINT: implicit on purpose
  Credential(const char* literal) : literal_(literal) {}             // NOLINT: implicit on purpose

  // Reads the file now, and fails as the reader does.
  [[nodiscard]] static Result<Credential> open(std::string path, Reader reader = read_credential_line);
  // Reads it at the first use. An empty path gives an empty credential.
  [[nodiscard]] static Credential in_file(std::string path, Reader reader = read_credential_line);

  // The current value. Fails only when the file has never had a good one.
  [[nodiscard]] Result<std::string> read() const;
  // The same, with empty text in place of an error.
  [[nodiscard]] std::string value() const;
  // Neither a literal nor a file was given.
  [[nodiscard]] bool empty() const { return file_ == nullptr && literal_.empty(); }
  // Empty for a literal.
  [[nodiscard]] std::string path() const;

 private:
  class File;
  std::string literal_;
  std::shared_ptr<File> file_;
};

// Called once for each change that leaves a file unusable while its last good value stays in use. Set it
// before other threads start. It must not use a Credential.
void on_unusable_credential(void (*report)(const Error& error));

}  // namespace ez
