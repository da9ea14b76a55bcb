#include "environments/image_name.h"

#include <algorithm>

#include "base/sha256.h"

namespace ez::environments {
namespace {

constexpr std::string_view kSha256 = "sha256:";
constexpr std::string_view kHub = "docker.io";

bool consists_of(std::string_view text, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || others.find(c) != std::string_view::npos;
  });
}

// Parts of small letters and digits, joined by single marks.
bool is_repository(std::string_view text) {
  if (text.empty() || text.size() > 255 || !consists_of(text, "._-/") || text.find("//") != text.npos)
    return false;
  const auto plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('/', at), text.size());
    if (end == at || !plain(text[at]) || !plain(text[end - 1])) return false;
    at = end + 1;
  }
  return !text.ends_with('/');
}

}  // namespace

bool is_image_digest(std::string_view text) {
  return text.starts_with(kSha256) && is_sha256_hex(text.substr(kSha256.size()));
}

Result<ImageName> parse_image_name(std::string_view text) {
  const auto wrong = [&](const std::string& why) {
    return Error(
        Code::InvalidArgument, "the image `" + std::string(text.substr(0, 200)) + "`: " + why,
        "Write it as NAME:TAG, REGISTRY/NAME:TAG or NAME@sha256:…, or give a file or folder as ./PATH.");
  };
  ImageName out;
  std::string_view rest = text;
  if (const std::size_t at = rest.find('@'); at != std::string_view::npos) {
    out.digest = rest.substr(at + 1);
    if (!is_image_digest(out.digest)) return wrong("behind @ there has to be a digest, sha256:…");
    rest = rest.substr(0, at);
  }
  const std::size_t slash = rest.find('/');
  const std::string_view first = rest.substr(0, slash);
  if (slash != std::string_view::npos &&
      (first.find_first_of(".:[") != std::string_view::npos || first == "localhost")) {
    out.registry = first;
    rest = rest.substr(slash + 1);
  }
  if (const std::size_t colon = rest.rfind(':'); colon != std::string_view::npos) {
    out.tag = rest.substr(colon + 1);
    if (out.tag.empty() || out.tag.size() > 128 || !consists_of(out.tag, "ABCDEFGHIJKLMNOPQRSTUVWXYZ._-"))
      return wrong("its tag is malformed");
    rest = rest.substr(0, colon);
  }
  if (!is_repository(rest))
    return wrong("that is not the name of an image (capital letters have no place in one)");
  out.repository = rest;
  if (out.registry.empty() || out.registry == "index.docker.io") out.registry = kHub;
  if (out.registry == kHub && rest.find('/') == std::string_view::npos) out.repository.insert(0, "library/");
  if (out.tag.empty() && out.digest.empty()) out.tag = "latest";
  return out;
}

}  // namespace ez::environments
