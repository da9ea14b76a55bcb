#include "runners/llm/transcript.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "base/json.h"
#include "sandbox/files.h"

namespace ez::agents {

Transcript::Transcript(const std::string& path)
    : file_(::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600)) {
  const off_t size = ::lseek(file_.get(), 0, SEEK_END);
  if (size <= 0) return;
  bytes_ = static_cast<std::size_t>(size);
  char last = 0;
  if (::pread(file_.get(), &last, 1, size - 1) == 1 && last != '\n') write("\n");  // a crash cut that line
}

void Transcript::add(std::string_view type, Value line) {
  const std::lock_guard lock(mutex_);
  if (!file_.valid() || cut_) return;
  line.set("type", type);
  std::string text = to_json(line) + "\n";
  if (bytes_ + text.size() > kMaxTranscriptBytes) {
    cut_ = true;
    text = "{\"type\":\"cut\"}\n";
  }
  write(text);
  // Not the lines of a program's output, which may come word by word.
  if (durable_ && (type == "reply" || type == "tool" || type == "said" || type == "heard" || type == "done"))
    (void)::fdatasync(file_.get());
}

Status Transcript::make_durable() {
  const std::lock_guard lock(mutex_);
  durable_ = true;
  if (!file_.valid() || ::fdatasync(file_.get()) == 0) return {};
  return system_error(Code::IoFailed, Code::DiskFull, "sync of the transcript", errno);
}

void Transcript::write(std::string_view text) {
  unwritten_ += text;
  bytes_ += text.size();
  while (!unwritten_.empty()) {
    const ssize_t wrote = ::write(file_.get(), unwritten_.data(), unwritten_.size());
    if (wrote < 0 && errno == EINTR) continue;
    if (wrote <= 0) return;
    unwritten_.erase(0, static_cast<std::size_t>(wrote));
  }
}

void read_transcript(const std::string& path,
                     const std::function<void(std::string_view type, const Value& line)>& take) {
  const auto text = read_file(path, 2 * kMaxTranscriptBytes);
  std::string_view rest = text.ok() ? std::string_view(*text) : std::string_view();
  for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
    if (const auto line = parse_json(rest.substr(0, end)); line.ok())
      take(line->string_or("type", ""), *line);
    rest.remove_prefix(end + 1);
  }
}

}  // namespace ez::agents
