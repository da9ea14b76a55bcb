#include "worker/steps/output.h"

#include <fcntl.h>
#include <unistd.h>

#include "base/json.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

// Outputs are nested in results, runs and lists, so their depth limit is lower than JSON's.
constexpr JsonLimits kOutputLimits{protocol::kMaxOutputBytes, 56, 1'000'000};

Status keep_output(const Workplace& place, const Value& given, OutputResponse& response) {
  const Job& job = place.job();
  const auto guarded = job.secrets.guarded();
  const Value value = guarded ? guarded->value(given) : given;
  const std::string compact = to_json(value);
  response = {};
  if (compact.size() <= protocol::kMaxInlineOutputBytes) {
    response.output = value;
    return {};
  }
  if (compact.size() > protocol::kMaxOutputBytes) {
    return Error(Code::PayloadTooLarge,
                 "the output has more than " + std::to_string(protocol::kMaxOutputBytes) + " bytes");
  }
  const std::string path = place.ez_dir() + "/output-to-store";
  EZ_TRY(write_file(path, compact));
  auto stored = job.artifacts.store(path);
  if (!stored.ok()) return stored.error().in("$EZ_OUTPUT");
  response.blob = stored->sha256;
  return {};
}

}  // namespace

Status take_output(const OutputRequest& request, OutputResponse& response) {
  if (request.given) return keep_output(request.place, *request.given, response);
  const std::string folder = request.place.ez_dir() + "/out";
  if (::faccessat(AT_FDCWD, (folder + "/output.json").c_str(), F_OK, AT_SYMLINK_NOFOLLOW) != 0) return {};
  auto file = open_beneath(folder, "output.json");
  if (!file.ok()) return Error(Code::ArtifactInvalid, "$EZ_OUTPUT is not a regular file");
  auto text = read_all(file->get(), protocol::kMaxOutputBytes);
  if (!text.ok()) return text.error().in("$EZ_OUTPUT");
  auto value = parse_json(*text, kOutputLimits);
  if (!value.ok()) return value.error().in("$EZ_OUTPUT");
  return keep_output(request.place, *value, response);
}

}  // namespace ez::agents
