#include "workplace/environment/image_cache.h"

#include <cstdlib>

#include "base/json.h"
#include "environments/image.h"
#include "environments/key.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxImageRecordBytes = 8 << 20;

std::string key_of_image(const std::string& name) {
  environments::KeyParts parts;
  parts.base = "image " + name;
  if (name.starts_with('/')) {
    for (const char* part : {"", "/index.json", "/manifest.json"})
      parts.files.emplace_back(part, environments::file_stamp(name + part));
  }
  return environments::environment_key(std::move(parts));
}

// Where `docker login` leaves them.
std::string registry_sign_ins() {
  // NOLINTBEGIN(concurrency-mt-unsafe): nobody sets them
  if (const char* folder = std::getenv("DOCKER_CONFIG")) return std::string(folder) + "/config.json";
  const char* home = std::getenv("HOME");
  // NOLINTEND(concurrency-mt-unsafe)
  return home == nullptr ? "" : std::string(home) + "/.docker/config.json";
}

Status unpack_image(environments::ImageRequest request, const std::string& folder) {
  request.scratch = folder + "/scratch";
  EZ_TRY(environments::check_site(request.site));
  EZ_TRY(make_folders(request.scratch));
  EZ_TRY(make_folders(folder + "/image"));
  EZ_ASSIGN(environments::Image image, environments::Image::find(request));
  EZ_TRY(image.unpack(folder + "/image"));
  if (const Status fits = fit_image(folder + "/image"); !fits.ok())
    return fits.error().in("image " + request.name);
  Value variables{Value::Map{}};
  for (const auto& [name, text] : image.settings().environment) variables.set(name, text);
  const Value record = Value::Map{{"digest", image.digest()}, {"env", std::move(variables)}};
  EZ_TRY(write_file(folder + "/image.json", to_json(record)));
  return remove_tree(request.scratch);
}

}  // namespace

Result<CachedImage> cached_image(environments::EnvironmentStore& store, const std::string& name, bool renew,
                                 LogSpool& log, const Cancellation& cancel) {
  environments::EnvironmentStore::Request wanted;
  wanted.key = key_of_image(name);
  wanted.title = "image " + name;
  wanted.tell = [&](std::string_view line) { log.note(line); };
  wanted.cancelled = [&] { return cancel.cancelled(); };
  wanted.make = [&](const std::string& folder) -> Status {
    environments::ImageRequest request;
    request.name = name;
    request.sign_ins = registry_sign_ins();
    request.site = environments::site_of_process();
    request.tell = wanted.tell;
    request.cancelled = wanted.cancelled;
    const Status done = unpack_image(std::move(request), folder);
    if (done.ok() || cancel.cancelled() || done.error().code() == Code::DiskFull) return done;
    const Error& error = done.error();
    const bool own_hint = error.hint() != info(error.code()).hint;
    return Error(Code::EnvironmentFailed,
                 error.message() + (own_hint ? ". " + std::string(error.hint()) : ""));
  };
  if (renew && store.find(wanted.key).has_value()) EZ_TRY(store.remove(wanted.key));
  CachedImage image;
  EZ_ASSIGN(image.held, store.get(wanted));
  EZ_ASSIGN(const std::string text, read_file(image.held.folder() + "/image.json", kMaxImageRecordBytes));
  EZ_ASSIGN(const Value record, parse_json(text));
  image.digest = record.string_or("digest", "");
  if (const Value* variables = record.find("env"); variables != nullptr && variables->is_map()) {
    for (const auto& [variable, value] : variables->as_map())
      image.variables.emplace_back(variable, variables->string_or(variable, ""));
  }
  return image;
}

}  // namespace ez::agents
