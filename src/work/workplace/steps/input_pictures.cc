#include "workplace/steps/input_pictures.h"

#include <unistd.h>

#include <set>

#include "base/json.h"
#include "base/picture.h"
#include "base/sha256.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kPictureHashDigits = 64;

std::set<std::string> picture_names_in(std::string_view text) {
  std::set<std::string> names;
  for (std::size_t at = text.find(kPictureFolder); at != text.npos && names.size() < kMaxPictures;
       at = text.find(kPictureFolder, at + 1)) {
    const std::string_view rest = text.substr(at + kPictureFolder.size());
    const std::string hash(rest.substr(0, kPictureHashDigits));
    if (!is_sha256_hex(hash)) continue;
    for (const char* extension : {".png", ".jpeg", ".gif", ".webp"}) {
      if (rest.starts_with(hash + extension)) names.insert(hash + extension);
    }
  }
  return names;
}

}  // namespace

Status fetch_input_pictures(const Job& job, const std::string& folder) {
  if (job.item.prompt.empty()) return {};
  for (const std::string& name : picture_names_in(to_json(job.item.inputs))) {
    const std::string path = folder + "/" + name;
    ::unlink(path.c_str());
    const Status fetched = job.artifacts.fetch(name.substr(0, kPictureHashDigits), path);
    if (!fetched.ok() && fetched.error().code() != Code::BlobNotFound) return fetched;
    if (const auto bytes = read_file(path, kMaxPictureBytes); bytes.ok() && picture_info(*bytes)) continue;
    ::unlink(path.c_str());
    job.log.note(std::string(kPictureFolder) + name + " is left out: the server has no such image");
  }
  return {};
}

}  // namespace ez::agents
