#include "cli/proof_pictures.h"

#include <vector>

#include "base/input_file.h"
#include "base/sha256.h"
#include "base/tree_file.h"
#include "http/url.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxProvenPictureBytes = 64 * 1024 * 1024;

struct ProvenPicture {
  std::string file;  // "3.after.png" for the third scenario: no text of a proof becomes a path
  std::string sha256;
};

std::vector<ProvenPicture> proven_pictures(const Value& predicate) {
  std::vector<ProvenPicture> pictures;
  const Value* scenarios = predicate.find("acceptance");
  if (scenarios == nullptr || !scenarios->is_list()) return pictures;
  std::size_t number = 0;
  for (const Value& scenario : scenarios->as_list()) {
    ++number;
    for (const std::string side : {"before", "after"}) {
      if (const std::string_view sha256 = scenario.string_or(side, ""); !sha256.empty())
        pictures.push_back({std::to_string(number) + "." + side + ".png", std::string(sha256)});
    }
  }
  return pictures;
}

Error unproven_picture(const std::string& name, const std::string& why) {
  return Error(Code::ProofInvalid, "the screenshot " + name + " " + why);
}

Status compare_picture(const std::string& name, const std::string& bytes, const ProvenPicture& proven) {
  return sha256_hex(bytes) == proven.sha256 ? Status()
                                            : unproven_picture(name, "is not the one that was signed");
}

}  // namespace

std::size_t count_proven_pictures(const Value& predicate) { return proven_pictures(predicate).size(); }

Status verify_pictures_at(Api& api, const Value& predicate, const std::string& folder) {
  for (const ProvenPicture& picture : proven_pictures(predicate)) {
    std::string bytes;
    const Status fetched =
        api.download("/v1/artifacts/" + http::percent_encode(picture.sha256), [&](std::string_view piece) {
          bytes += piece;
          return bytes.size() <= kMaxProvenPictureBytes;
        });
    if (!fetched.ok()) {
      const Code code = fetched.error().code();
      if (code != Code::BlobNotFound && code != Code::BlobDamaged)
        return fetched.error().in("the screenshot " + picture.file);
      return unproven_picture(picture.file,
                              "is missing or damaged on the server: " + fetched.error().message());
    }
    EZ_TRY(compare_picture(picture.file, bytes, picture));
    if (folder.empty()) continue;
    EZ_TRY(agents::make_folders(folder));
    EZ_TRY(agents::write_file(folder + "/" + picture.file, bytes));
  }
  return {};
}

Status verify_pictures_in(const std::string& folder, const Value& predicate) {
  for (const ProvenPicture& picture : proven_pictures(predicate)) {
    const std::string path = folder + "/" + picture.file;
    if (!resolve_in_tree(folder, picture.file).ok())
      return unproven_picture(picture.file, "is a link out of its folder");
    const Result<std::string> bytes = read_input_file(path, kMaxProvenPictureBytes, Code::ProofInvalid);
    if (!bytes.ok()) return unproven_picture(picture.file, "cannot be read: " + bytes.error().message());
    EZ_TRY(compare_picture(path, *bytes, picture));
  }
  return {};
}

}  // namespace ez::cli
