#include "cli/artifact_file.h"

#include "base/sha256.h"

namespace ez::cli {

Status download_artifact(Api& api, const std::string& sha256, OutputFile& file) {
  Sha256 hash;
  Status written;
  EZ_TRY(api.download("/v1/artifacts/" + sha256, [&](std::string_view piece) {
    hash.update(piece);
    written = file.write(piece);
    return written.ok();
  }));
  EZ_TRY(written);
  if (hash.finish_hex() != sha256)
    return Error(Code::BlobDamaged, "the bytes that arrived do not have the hash " + sha256);
  return file.finish();
}

}  // namespace ez::cli
