#include "runners/conversation/session_files.h"

#include "base/base64.h"
#include "base/json.h"
#include "base/shortened.h"
#include "protocol/work_item.h"
#include "runners/llm/transcript.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSessionFiles = 2'000;  // of each folder
constexpr std::size_t kMaxSessionContent = 64 * 1024 * 1024;
constexpr std::size_t kMaxMissingNames = 1'000;

}  // namespace

std::string pack_session_files(const std::string& ez_dir,
                               const std::function<std::string(std::string)>& clean) {
  std::vector<std::string> paths{std::string(kTranscriptName)};
  for (const std::string& folder :
       {std::string(kProgramSessionFolder), std::string("out"), std::string("artifacts")}) {
    const FileList found = list_files(ez_dir + "/" + folder, kMaxSessionFiles);
    for (const std::string& name : found.files) paths.push_back(folder + "/" + name);
  }
  std::string packed;
  std::size_t room = kMaxSessionContent;
  for (const std::string& path : paths) {
    const auto file = open_beneath(ez_dir, path);
    if (!file.ok() || !protocol::is_safe_path(path)) continue;
    Value line(Value::Map{{"path", shortened(path, path.size())}});
    if (auto bytes = read_all(file->get(), room); bytes.ok()) {
      room -= bytes->size();
      line.set("base64", to_base64(clean ? clean(std::move(*bytes)) : *bytes));
    }
    packed += to_json(line) + "\n";
  }
  return packed;
}

Result<std::string> unpack_session_files(std::string_view packed, const std::string& ez_dir,
                                         bool with_session) {
  std::string missing;
  for (std::size_t end = packed.find('\n'); end != std::string_view::npos; end = packed.find('\n')) {
    EZ_ASSIGN(const Value line, parse_json(packed.substr(0, end), JsonLimits{kMaxSessionBytes, 2, 8}));
    packed.remove_prefix(end + 1);
    const std::string path(line.string_or("path", ""));
    const bool of_session =
        path == kTranscriptName || path.starts_with(std::string(kProgramSessionFolder) + "/");
    if (!protocol::is_safe_path(path) || passes_link(ez_dir, path) ||
        !(of_session || path.starts_with("out/") || path.starts_with("artifacts/")))
      return Error(Code::ArtifactInvalid, "a session names the file " + shortened(path, 200));
    if (of_session && !with_session) continue;
    const auto bytes = from_base64(line.string_or("base64", ""));
    if (line.find("base64") == nullptr || !bytes) {
      if (missing.size() < kMaxMissingNames) missing += " /ez/" + path;
      continue;
    }
    const std::string whole = ez_dir + "/" + path;
    EZ_TRY(make_folders(whole.substr(0, whole.rfind('/'))));
    EZ_TRY(write_file(whole, *bytes, 0600));
  }
  return missing;
}

}  // namespace ez::agents
