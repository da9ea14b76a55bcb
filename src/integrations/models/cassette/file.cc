// The only part of cassettes that touches a disk.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <mutex>

#include "base/file_io.h"
#include "base/input_file.h"
#include "base/unique_fd.h"
#include "models/cassette/cassette.h"

namespace ez::models {

namespace {

Error io_error(std::string_view what, const std::string& path) {
  return system_error(Code::IoFailed, Code::DiskFull, std::string(what) + " " + path, errno);
}

// All of it, or nothing: a line that could not be written whole is taken back.
Status append(int fd, const std::string& path, std::string_view bytes) {
  const off_t before = ::lseek(fd, 0, SEEK_END);
  if (before < 0) return io_error("seek", path);
  if (Status written = write_all(fd, bytes, path); !written.ok()) {
    [[maybe_unused]] const int ignored = ::ftruncate(fd, before);
    return written;
  }
  if (::fdatasync(fd) != 0) return io_error("sync", path);
  return {};
}

class DiskCassette final : public CassetteFile {
 public:
  DiskCassette(std::string path, int fd, CassetteMode mode, std::unique_ptr<Cassette> cassette)
      : path_(std::move(path)), fd_(fd), mode_(mode), cassette_(std::move(cassette)) {}

  [[nodiscard]] CassetteMode mode() const override { return mode_; }
  [[nodiscard]] Cassette& cassette() override { return *cassette_; }

  [[nodiscard]] Status record(const RecordedRequest& request, const RecordedAnswer& answer,
                              const Substitutions& substitutions,
                              const telemetry::Redactor* redactor) override {
    if (mode_ == CassetteMode::kStrict) return Error(Code::WrongState, "a strict cassette is never written");
    const std::lock_guard<std::mutex> lock(mutex_);
    EZ_ASSIGN(const std::string line, cassette_->record(request, answer, substitutions, redactor));
    return append(fd_.get(), path_, line);
  }

 private:
  const std::string path_;
  const UniqueFd fd_;
  const CassetteMode mode_;
  const std::unique_ptr<Cassette> cassette_;
  std::mutex mutex_;  // the order in the file is the order in memory
};

}  // namespace

Result<std::unique_ptr<CassetteFile>> CassetteFile::open(const std::string& path, CassetteMode mode,
                                                         const CassetteLimits& limits) {
  if (mode == CassetteMode::kOff) {
    return Error(Code::InvalidArgument, "a cassette is opened to record, replay or for strict replay");
  }
  const bool strict = mode == CassetteMode::kStrict;
  UniqueFd file;  // a strict cassette is never written
  if (!strict) {
    file = UniqueFd(::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
    if (!file.valid()) return io_error("open", path);
    struct stat info {};
    if (::fstat(file.get(), &info) != 0 || !S_ISREG(info.st_mode))
      return Error(Code::InvalidArgument, path + " is no regular file",
                   "A cassette is read as well as written: name a file.");
  }
  EZ_ASSIGN(const std::string text, read_input_file(path, limits.max_bytes));
  std::unique_ptr<Cassette> cassette;
  if (text.empty() && !strict) {
    EZ_ASSIGN(cassette, Cassette::create({}, limits));
    EZ_TRY(append(file.get(), path, cassette->header_line()));
  } else {
    Result<std::unique_ptr<Cassette>> parsed = Cassette::parse(text, limits);
    if (!parsed.ok()) return parsed.error().in(path);
    cassette = std::move(parsed).value();
  }
  return std::unique_ptr<CassetteFile>(
      std::make_unique<DiskCassette>(path, file.release(), mode, std::move(cassette)));
}

}  // namespace ez::models
