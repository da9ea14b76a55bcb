#include "runners/mcp/mcp_sign_in.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>

#include "base/base64.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/private_mode.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "git/workspace/file_lock.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kMaxFile = 256 * 1024;
constexpr std::size_t kMaxSignIns = 1'000;
constexpr std::int64_t kEarlyMs = 60'000;  // a token that ends so soon is renewed before it is used
constexpr milliseconds kLockWait{60'000};

// Members of the file, in its order; expires_ms besides.
constexpr std::array<std::pair<const char*, std::string McpSignIn::*>, 10> kTexts{
    {{"url", &McpSignIn::url},
     {"resource", &McpSignIn::resource},
     {"issuer", &McpSignIn::issuer},
     {"token_endpoint", &McpSignIn::token_endpoint},
     {"client_id", &McpSignIn::client_id},
     {"client_secret", &McpSignIn::client_secret},
     {"auth_method", &McpSignIn::auth_method},
     {"access_token", &McpSignIn::access_token},
     {"refresh_token", &McpSignIn::refresh_token},
     {"scope", &McpSignIn::scope}}};

Result<std::optional<McpSignIn>> read_sign_in(const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!file.valid() && errno == ENOENT) return std::optional<McpSignIn>();
  struct stat info {};
  if (!file.valid() || ::fstat(file.get(), &info) != 0 || !S_ISREG(info.st_mode))
    return Error(Code::IoFailed, path + " cannot be read");
  if (!has_private_mode(path, info) || info.st_uid != ::geteuid())
    return Error(Code::TokenFileUnsafe, path + " can be read by others; sign in again, it may have leaked");
  EZ_ASSIGN(const std::string text, read_all(file.get(), kMaxFile));
  const auto json = parse_json(text);
  if (!json.ok() || !json->is_map()) return Error(Code::IoFailed, path + " holds no sign-in; delete it");
  McpSignIn out;
  for (const auto& [name, member] : kTexts) out.*member = json->string_or(name, "");
  out.expires_ms = json->int_or("expires_ms", 0);
  return std::optional<McpSignIn>(std::move(out));
}

std::string encoded(std::string_view text) {
  constexpr char kDigits[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       std::string_view("-._~").find(c) != std::string_view::npos;
    if (plain) {
      out += c;
    } else {
      out += {'%', kDigits[static_cast<unsigned char>(c) >> 4], kDigits[static_cast<unsigned char>(c) & 15]};
    }
  }
  return out;
}

}  // namespace

std::string form_of(const std::vector<std::pair<std::string, std::string>>& parameters) {
  std::string out;
  for (const auto& [name, value] : parameters)
    out += (out.empty() ? "" : "&") + encoded(name) + "=" + encoded(value);
  return out;
}

Status ask_for_token(http::Web& web, McpSignIn& sign_in,
                     std::vector<std::pair<std::string, std::string>> parameters) {
  http::WebRequest request;
  request.url = sign_in.token_endpoint;
  request.headers = {{"Accept", "application/json"}};
  request.content_type = "application/x-www-form-urlencoded";
  request.max_answer_bytes = kMaxFile;
  if (!sign_in.resource.empty()) parameters.emplace_back("resource", sign_in.resource);
  if (sign_in.auth_method == "client_secret_basic") {
    request.headers.emplace_back("Authorization", "Basic " + to_base64(encoded(sign_in.client_id) + ":" +
                                                                       encoded(sign_in.client_secret)));
  } else {
    parameters.emplace_back("client_id", sign_in.client_id);
    if (!sign_in.client_secret.empty()) parameters.emplace_back("client_secret", sign_in.client_secret);
  }
  request.body = form_of(parameters);
  EZ_ASSIGN(const http::WebAnswer answer, web.send(request));
  const auto json = parse_json(answer.body);
  const bool is_map = json.ok() && json->is_map();
  const std::string token(is_map ? json->string_or("access_token", "") : "");
  if (answer.status >= 500) {
    return Error(Code::ServerUnreachable,
                 sign_in.token_endpoint + " answered " + std::to_string(answer.status));
  }
  if (answer.status >= 400 || token.empty()) {
    const std::string why = is_map ? std::string(json->string_or("error", "")) + " " +
                                         std::string(json->string_or("error_description", ""))
                                   : "";
    return Error(Code::SignInMissing, sign_in.issuer + " gave no token (" + std::to_string(answer.status) +
                                          " " + shortened(why, 300) + ")");
  }
  sign_in.access_token = token;
  if (const std::string next(json->string_or("refresh_token", "")); !next.empty())
    sign_in.refresh_token = next;
  if (const std::string scope(json->string_or("scope", "")); !scope.empty()) sign_in.scope = scope;
  const std::int64_t seconds = std::clamp<std::int64_t>(json->int_or("expires_in", 0), 0, 1'000'000'000);
  sign_in.expires_ms = seconds == 0 ? 0 : system_clock().now_ms() + seconds * 1'000;
  return {};
}

std::string McpSignIns::path_of(const std::string& url) const {
  return folder_ + "/" + sha256_hex(url).substr(0, 32) + ".json";
}

Result<std::optional<McpSignIn>> McpSignIns::find(const std::string& url) const {
  return read_sign_in(path_of(url));
}

Status McpSignIns::keep(const McpSignIn& sign_in) const {
  EZ_TRY(make_folders(folder_));
  if (!make_folder_private(folder_)) return Error(Code::IoFailed, folder_ + " cannot be closed to others");
  Value json{Value::Map{}};
  for (const auto& [name, member] : kTexts) json.set(name, sign_in.*member);
  json.set("expires_ms", sign_in.expires_ms);
  return write_file(path_of(sign_in.url), to_json(json) + "\n", 0600);
}

Result<std::vector<McpSignIn>> McpSignIns::list() const {
  std::vector<McpSignIn> out;
  std::error_code failed;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, failed)) {
    if (entry.path().extension() != ".json" || out.size() >= kMaxSignIns) continue;
    EZ_ASSIGN(auto found, read_sign_in(entry.path().string()));
    if (found) out.push_back(std::move(*found));
  }
  std::sort(out.begin(), out.end(), [](const McpSignIn& a, const McpSignIn& b) { return a.url < b.url; });
  return out;
}

Result<bool> McpSignIns::forget(const std::string& url) const {
  if (::unlink(path_of(url).c_str()) == 0) return true;
  if (errno == ENOENT) return false;
  return Error(Code::IoFailed, path_of(url) + " cannot be removed");
}

Result<std::string> McpSignIns::token(http::Web& web, const std::string& url,
                                      const std::string& refused) const {
  const auto is_good = [&](const McpSignIn& sign_in) {
    return sign_in.access_token != refused &&
           (sign_in.expires_ms == 0 || sign_in.expires_ms > system_clock().now_ms() + kEarlyMs);
  };
  EZ_ASSIGN(std::optional<McpSignIn> found, find(url));
  if (!found) return std::string();
  if (is_good(*found)) return found->access_token;
  EZ_ASSIGN([[maybe_unused]] const FileLock lock, FileLock::acquire(path_of(url) + ".lock", kLockWait));
  EZ_ASSIGN(found, find(url));  // somebody else may have renewed it meanwhile
  if (!found) return std::string();
  if (is_good(*found)) return found->access_token;
  if (found->refresh_token.empty()) return std::string();
  const Status renewed =
      ask_for_token(web, *found, {{"grant_type", "refresh_token"}, {"refresh_token", found->refresh_token}});
  if (!renewed.ok() && renewed.error().code() == Code::SignInMissing) return std::string();
  EZ_TRY(renewed);
  EZ_TRY(keep(*found));
  return found->access_token;
}

}  // namespace ez::agents
