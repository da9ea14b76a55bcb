// A file that a person names to be written: an artifact, an export, a report.
//
// What stands under the name keeps its kind. A regular file, or a name that is free, gets its new content
// whole or not at all: it is written beside and renamed, with the mode (for root: the owner, too) of the file
// that it replaces. Links are followed, never replaced. Everything else is written into: a pipe, a device, a
// descriptor of this process (/dev/stdout, /dev/fd/N), a file that is mounted there by itself, and one whose
// folder takes no new files.
//
// Threads: one at a time. Opening a pipe waits for its reader, as in a shell.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez {

// Where a path leads when its links are followed, whether or not something is there yet.
struct NamedPlace {
  std::string path;     // no link
  int descriptor = -1;  // of this process, when the path names one
};
// IO_FAILED: links without end, no permission.
[[nodiscard]] Result<NamedPlace> follow_links(const std::string& path);

class OutputFile {
 public:
  enum class Existing { kReplace, kKeep };  // what to do about a regular file of that name
  // IO_FAILED, DISK_FULL; INVALID_ARGUMENT: a folder, or a regular file that is to be kept.
  [[nodiscard]] static Result<std::unique_ptr<OutputFile>> create(const std::string& path,
                                                                  Existing existing = Existing::kReplace);
  ~OutputFile();  // removes what was not finished; what went into a pipe or a device is gone
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  [[nodiscard]] Status write(std::string_view bytes);
  // The file has its name and is on the disk.
  [[nodiscard]] Status finish();
  [[nodiscard]] std::uint64_t size() const { return size_; }
  // False: the bytes went into a pipe, a device or an open descriptor.
  [[nodiscard]] bool is_regular() const { return regular_; }

 private:
  explicit OutputFile(std::string name) : name_(std::move(name)) {}
  [[nodiscard]] Status open(Existing existing);
  // The first of path, path-1, path-2, … that is free.
  [[nodiscard]] Status create_free(const std::string& path, bool only_this);
  [[nodiscard]] Error failed(std::string_view what) const;  // by errno
  [[nodiscard]] Error taken() const;

  const std::string name_;  // as it was given
  std::string target_;
  std::string unfinished_;  // what this made and finish() has not yet taken; empty: written in place
  int fd_ = -1;
  bool regular_ = true;
  std::uint64_t size_ = 0;
};

// Creates, writes and finishes one.
[[nodiscard]] Status write_output_file(const std::string& path, std::string_view bytes,
                                       OutputFile::Existing existing = OutputFile::Existing::kReplace);

}  // namespace ez
