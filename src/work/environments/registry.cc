#include "environments/registry.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <map>

#include "base/credential.h"
#include "base/file_io.h"
#include "base/json.h"
#include "base/unique_fd.h"

namespace ez::environments {
namespace {

constexpr std::string_view kManifests =
    "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, "
    "application/vnd.docker.distribution.manifest.v2+json";
constexpr int kTries = 3;

std::string server_of(const std::string& registry) {
  return registry == "docker.io" ? "registry-1.docker.io" : registry;
}

bool on_loopback(const std::string& registry) {
  return registry == "localhost" || registry.starts_with("localhost:") || registry.starts_with("127.") ||
         registry.starts_with("[::1]");
}

// `Bearer realm="…",service="…"`: the parameters by name.
std::map<std::string, std::string> parameters(std::string_view challenge) {
  std::map<std::string, std::string> out;
  std::size_t at = challenge.find(' ');
  while (at < challenge.size()) {
    at = challenge.find_first_not_of(" ,", at);
    const std::size_t equals = challenge.find('=', std::min(at, challenge.size()));
    if (at == std::string_view::npos || equals == std::string_view::npos) break;
    const std::string name(challenge.substr(at, equals - at));
    const bool quoted = challenge.substr(equals + 1).starts_with('"');
    const std::size_t begin = equals + (quoted ? 2 : 1);
    const std::size_t end = std::min(challenge.find(quoted ? '"' : ',', begin), challenge.size());
    out[name] = challenge.substr(begin, end - begin);
    at = end + 1;
  }
  return out;
}

std::string escaped(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' ||
        c == '_')
      out += c;
    else
      out.append({'%', kDigits[byte >> 4], kDigits[byte & 15]});
  }
  return out;
}

}  // namespace

Registry::Registry(ImageName name, const EgressSite& site, std::string sign_ins,
                   std::function<bool()> cancelled)
    : name_(std::move(name)),
      sign_ins_(std::move(sign_ins)),
      base_((on_loopback(name_.registry) ? "http://" : "https://") + server_of(name_.registry) + "/v2/" +
            name_.repository + "/"),
      web_(site, std::move(cancelled)) {}

Result<std::string> Registry::manifest(const std::string& reference) {
  EZ_ASSIGN(WebAnswer answer, get("manifests/" + reference, std::string(kManifests), kMaxManifestBytes, {}));
  if (answer.status != 200) return refused(answer.status, reference);
  return std::move(answer.body);
}

Result<std::string> Registry::small_blob(const std::string& digest) {
  EZ_ASSIGN(WebAnswer answer, get("blobs/" + digest, "*/*", kMaxManifestBytes, {}));
  if (answer.status != 200) return refused(answer.status, digest);
  return std::move(answer.body);
}

Status Registry::blob(const std::string& digest, std::uint64_t bytes, const std::string& file) {
  for (int trial = 1;; ++trial) {
    const UniqueFd out(::open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (!out.valid()) return system_error(Code::IoFailed, Code::DiskFull, "create " + file, errno);
    const auto answer = get("blobs/" + digest, "*/*", bytes, [&](std::string_view piece) -> Status {
      return write_all(out.get(), piece, file);
    });
    if (answer.ok() && answer->status == 200) return {};
    const bool later = answer.ok() ? answer->status >= 500 : answer.error().code() == Code::ServerUnreachable;
    if (later && trial < kTries) continue;
    return answer.ok() ? refused(answer->status, digest) : answer.error();
  }
}

Result<WebAnswer> Registry::get(const std::string& path, const std::string& accept, std::uint64_t limit,
                                const WebReader::Sink& sink) {
  const auto ask = [&] {
    std::vector<std::string> headers = {"Accept: " + accept};
    if (!authorization_.empty()) headers.push_back("Authorization: " + authorization_);
    return web_.get(base_ + path, headers, limit, sink);
  };
  auto answer = ask();
  if (!answer.ok() || answer->status != 401) return answer;
  EZ_TRY(sign_in(answer->authentication));  // tokens are for minutes; the next one is as good
  return ask();
}

Status Registry::sign_in(std::string_view challenge) {
  const std::string known = known_sign_in();
  if (challenge.starts_with("Basic") || challenge.starts_with("basic")) {
    if (known.empty()) return refused(401, name_.reference());
    authorization_ = "Basic " + known;
    return {};
  }
  auto wanted = parameters(challenge);
  const std::string realm = wanted["realm"];
  if (!realm.starts_with("https://") && !(base_.starts_with("http://") && realm.starts_with("http://")))
    return refused(401, name_.reference());
  std::string url = realm + (realm.find('?') == std::string::npos ? "?" : "&") +
                    "scope=" + escaped("repository:" + name_.repository + ":pull");
  if (!wanted["service"].empty()) url += "&service=" + escaped(wanted["service"]);
  std::vector<std::string> headers;
  if (!known.empty()) headers.push_back("Authorization: Basic " + known);
  EZ_ASSIGN(const WebAnswer answer, web_.get(url, headers, kMaxManifestBytes));
  const auto read = parse_json(answer.body);
  if (answer.status != 200 || !read.ok()) return refused(answer.status, name_.reference());
  std::string_view token = read->string_or("token", "");
  if (token.empty()) token = read->string_or("access_token", "");
  if (token.empty()) return refused(401, name_.reference());
  authorization_ = "Bearer " + std::string(token);
  return {};
}

std::string Registry::known_sign_in() const {
  const auto text = read_credential_text(sign_ins_);
  if (!text.ok()) return "";
  const auto read = parse_json(*text);
  const Value* all = read.ok() ? read->find("auths") : nullptr;
  if (all == nullptr || !all->is_map()) return "";
  const std::string hub = "https://index.docker.io/v1/";
  for (const auto& [server, entry] : all->as_map()) {
    const bool ours = server == name_.registry || server == "https://" + name_.registry ||
                      (name_.registry == "docker.io" && server == hub);
    if (ours) return std::string(entry.string_or("auth", ""));
  }
  return "";
}

Error Registry::refused(int status, const std::string& what) const {
  const std::string whole = name_.registry + "/" + name_.repository;
  if (status == 401 || status == 403) {
    return Error(Code::InvalidArgument, whole + ": " + name_.registry + " does not let it be read",
                 "Look at its name; for a private one sign in on the worker's machine with `docker login`.");
  }
  if (status == 404)
    return Error(Code::InvalidArgument, whole + " has no " + what, "Look at the image's name and tag.");
  return Error(Code::ServerUnreachable,
               name_.registry + " answered " + std::to_string(status) + " for " + whole,
               status == 429 ? "It has had too many requests; sign in there, or try again later."
                             : "Try again later.");
}

}  // namespace ez::environments
