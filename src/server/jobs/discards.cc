#include "jobs/discards.h"

#include <mutex>

#include "base/output_file.h"
#include "base/split.h"
#include "sandbox/files.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxDiscards = 10'000;  // more than the list of jobs reads
constexpr std::size_t kMaxDiscardBytes = 1 << 20;

std::string discards_file(const agents::Git& git) { return git.common_dir() + "/ez/discarded"; }

}  // namespace

std::string discard_mark(const std::string& run, std::int64_t created_ms) {
  return std::to_string(created_ms) + " " + run;
}

std::set<std::string> read_discards(const agents::Git& git) {
  const Result<std::string> text = agents::read_file(discards_file(git), kMaxDiscardBytes);
  const std::vector<std::string> marks = split_ended(text.ok() ? *text : "", '\n');
  return {marks.begin(), marks.end()};
}

Status set_discarded(const agents::Git& git, const std::string& mark, bool is_discarded) {
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  std::set<std::string> marks = read_discards(git);
  if (is_discarded ? !marks.insert(mark).second : marks.erase(mark) == 0) return {};
  if (marks.size() > kMaxDiscards) marks.erase(marks.begin());
  EZ_TRY(agents::make_folders(git.common_dir() + "/ez"));
  std::string text;
  for (const std::string& one : marks) text += one + "\n";
  return write_output_file(discards_file(git), text);
}

}  // namespace ez::jobs
