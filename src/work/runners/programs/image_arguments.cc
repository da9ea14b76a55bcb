#include "runners/programs/image_arguments.h"

#include "base/picture.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxImageArgumentBytes = 16 << 20;  // programs scale images down themselves

}  // namespace

std::vector<std::string> image_arguments(const Workplace& place, std::string_view word,
                                         std::string_view prompt) {
  std::vector<std::string> words;
  for (const protocol::WorkflowFile& file : place.item().files) {
    const std::string path = "/ez/files/" + file.path;
    if (words.size() == kMaxPictures || prompt.find(path) == prompt.npos) continue;
    const auto bytes = read_file(place.ez_dir() + "/files/" + file.path, kMaxImageArgumentBytes);
    if (bytes.ok() && picture_info(*bytes))
      words.push_back(orchestration::fill_placeholders(word, [&](std::string_view) { return path; }));
  }
  return words;
}

}  // namespace ez::agents
