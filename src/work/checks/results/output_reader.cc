#include "checks/results/output_reader.h"

#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "languages/ecosystem.h"

namespace ez::agents::checks {

void LineCutter::read(std::string_view bytes, const Line& line) {
  constexpr std::size_t kMaxLine = 64 * 1024;
  for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    line(held_.append(bytes.substr(0, end + 1)));
    held_.clear();
    bytes.remove_prefix(end + 1);
  }
  if (held_.append(bytes).size() > kMaxLine) line(rest());
}

OutputReader::OutputReader(RunnerEvents shown_as, const TestCollector::Mask& mask)
    : RunnerOutput{TestCollector(mask), shown_as} {
  for (const auto make : languages::list_of_all(&languages::Ecosystem::result_lines))
    formats_.push_back(make(*this));
}

std::string OutputReader::read(std::string_view bytes) {
  std::string shown;
  cutter_.read(bytes, [&](std::string_view line) { read_line(line, shown); });
  return events == RunnerEvents::kAsTheyAre ? std::string(bytes) : shown;
}

std::string OutputReader::end() {
  std::string shown;
  read_line(cutter_.rest(), shown);
  for (const auto& format : formats_) format->end(shown);
  return events == RunnerEvents::kAsTheyAre ? "" : shown;
}

void OutputReader::read_line(std::string_view whole, std::string& shown) {
  std::string_view line = whole.substr(0, whole.find_last_not_of("\r\n") + 1);
  if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
  for (const auto& format : formats_) {
    if (format->read_event(line, shown)) return;
  }
  shown += whole;
  std::string plain;
  if (contains(line, "\x1b")) {
    static const RE2 kStyle("\x1b(?:\\[[0-9;]*m|\\(B)");
    plain = line;
    RE2::GlobalReplace(&plain, kStyle, "");
    line = plain;
  }
  for (const auto& format : formats_) format->read(line);
  if (line == "[ez] the check goes on after these failures" &&
      std::exchange(failures_explained_, listed.failures) < listed.failures)
    ++explained;
}

}  // namespace ez::agents::checks
