#include "config/repository_source.h"

#include <algorithm>
#include <charconv>

#include "base/ascii.h"
#include "base/sha256.h"

namespace ez::config {
namespace {

constexpr std::size_t kMaxAddressBytes = 1024;
constexpr std::size_t kMaxRepositoryName = 63;
constexpr std::size_t kNotInText = std::string_view::npos;

Error wrong_address(const std::string& why) {
  return Error(Code::RepositoryInvalid, "the address " + why,
               "Write https://host/org/name or git@host:org/name, and #BRANCH or #BRANCH:FOLDER behind it.");
}

bool has_odd_segment(const std::string& path) {
  const std::string framed = "/" + path + "/";
  return !path.empty() && (framed.find("//") != kNotInText || framed.find("/./") != kNotInText ||
                           framed.find("/../") != kNotInText);
}

// "branch:folder", of which either may be missing.
Status read_address_fragment(std::string_view text, RepositorySource& source) {
  const std::size_t colon = text.find(':');
  source.ref = text.substr(0, colon);
  if (colon != kNotInText) source.folder = text.substr(colon + 1);
  while (source.folder.ends_with('/')) source.folder.pop_back();
  if (source.ref.starts_with('-') || source.ref.find_first_of(" ~^?*[\\") != kNotInText)
    return wrong_address("names no branch, tag or commit behind its #");
  if (has_odd_segment(source.folder)) return wrong_address("names no folder below the repository's top");
  return {};
}

// "user@host:port".
Status read_address_authority(std::string_view text, RepositorySource& source) {
  if (const std::size_t at = text.rfind('@'); at != kNotInText) {
    if (source.scheme != "ssh" || text.starts_with('-') || !is_alphanumeric_or(text.substr(0, at), "._-")) {
      return Error(Code::RepositoryInvalid, "the address holds credentials, which every task would see",
                   "Leave out what stands before the @, and name the token under `git` of security.yaml.");
    }
    text.remove_prefix(at + 1);
  }
  source.port = source.scheme == "https" ? 443 : source.scheme == "http" ? 80 : 22;
  if (const std::size_t colon = text.rfind(':'); colon != kNotInText && !text.ends_with(']')) {
    const char* end = text.data() + text.size();
    const auto read = std::from_chars(text.data() + colon + 1, end, source.port);
    if (read.ec != std::errc() || read.ptr != end || source.port == 0)
      return wrong_address("has a wrong port");
    text = text.substr(0, colon);
  }
  const bool bracketed = text.starts_with('[') && text.ends_with(']');
  if (bracketed) text = text.substr(1, text.size() - 2);
  if (text.empty() || text.starts_with('-') || !is_alphanumeric_or(text, bracketed ? ":." : "._-"))
    return wrong_address("names no host");
  for (const char c : text) source.host += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return {};
}

Status read_address_path(std::string_view text, RepositorySource& source) {
  if (text.starts_with('/')) text.remove_prefix(1);
  while (text.ends_with('/')) text.remove_suffix(1);
  if (source.scheme != "file" && text.ends_with(".git")) text.remove_suffix(4);
  if (text.ends_with('/')) text.remove_suffix(1);
  // Other escapes could spell ".." for the host.
  for (; !text.empty(); text.remove_prefix(text.starts_with("%20") ? 3 : 1))
    source.path += text.starts_with("%20") ? ' ' : text[0];
  if (source.path.starts_with('-') || has_odd_segment(source.path) ||
      source.path.find_first_of("%?\\;") != kNotInText)
    return wrong_address("has a path that no repository has");
  if (source.scheme == "file") source.path.insert(0, "/");
  return {};
}

bool begins_with_repository_name(std::string_view text) {
  const std::size_t sign = text.substr(0, kMaxRepositoryName + 1).find('=');
  return sign != kNotInText && is_repository_name(text.substr(0, sign));
}

}  // namespace

std::string RepositorySource::origin() const {
  return scheme + "://" + (host.find(':') == kNotInText ? host : "[" + host + "]") + ":" +
         std::to_string(port);
}

std::string RepositorySource::identity() const {
  if (host.empty()) return is_address() ? "file://" + path : path;
  return path.empty() ? origin() : origin() + "/" + path;
}

bool RepositorySource::is_within(const RepositorySource& other) const {
  return (identity() + "/").starts_with(other.identity() + "/");
}

bool is_repository_address(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (colon == kNotInText || text.find_first_of("/=") < colon) return false;
  return text.substr(colon).starts_with("://") || text.find('@') < colon;
}

bool is_repository_name(std::string_view text) {
  return !text.empty() && text.size() <= kMaxRepositoryName && text[0] != '-' &&
         is_alphanumeric_or(text, "_-");
}

bool is_mirrored(std::string_view repository) {
  return is_repository_address(repository) || begins_with_repository_name(repository);
}

Result<RepositorySource> parse_repository_source(std::string_view text) {
  RepositorySource source;
  if (!is_repository_address(text)) {
    if (text.find('\0') != kNotInText) return Error(Code::RepositoryInvalid, "the path contains U+0000");
    if (!text.starts_with('/')) {
      return Error(Code::RepositoryInvalid,
                   "'" + std::string(text.substr(0, 512)) + "' is not an absolute path",
                   "Give the full path of the repository on the server's machine, or its address.");
    }
    source.location = source.path = text;
    return source;
  }
  if (text.size() > kMaxAddressBytes) return wrong_address("is too long");
  if (std::any_of(text.begin(), text.end(), [](unsigned char c) { return c < ' ' || c == 0x7F; }))
    return wrong_address("contains a control character");
  if (const std::size_t mark = text.find('#'); mark != kNotInText) {
    EZ_TRY(read_address_fragment(text.substr(mark + 1), source));
    text = text.substr(0, mark);
  }
  source.location = text;
  const std::size_t colon = text.find(':');
  if (colon == kNotInText) return wrong_address("names no host");
  const bool has_scheme = text.substr(colon).starts_with("://");
  source.scheme = has_scheme ? text.substr(0, colon) : "ssh";
  if (has_scheme) text.remove_prefix(colon + 3);
  const std::size_t end = has_scheme ? std::min(text.find('/'), text.size()) : colon;
  if (source.scheme == "https" || source.scheme == "http" || source.scheme == "ssh") {
    EZ_TRY(read_address_authority(text.substr(0, end), source));
  } else if (source.scheme != "file" || end != 0) {
    return wrong_address("begins with none of https://, http://, ssh:// and file:///");
  }
  EZ_TRY(read_address_path(text.substr(has_scheme ? end : end + 1), source));
  return source;
}

Result<std::vector<RepositorySource>> parse_repository_sources(std::string_view text) {
  std::vector<RepositorySource> sources;
  if (!begins_with_repository_name(text)) {
    EZ_ASSIGN(sources.emplace_back(), parse_repository_source(text));
    return sources;
  }
  while (!text.empty()) {
    const std::string name(text.substr(0, text.find('=')));
    text.remove_prefix(name.size() + 1);
    std::size_t end = text.find(kRepositorySeparator);
    while (end != kNotInText && !begins_with_repository_name(text.substr(end + kRepositorySeparator.size())))
      end = text.find(kRepositorySeparator, end + 1);
    auto source = parse_repository_source(text.substr(0, end));
    if (!source.ok()) return source.error().in(name);
    for (const RepositorySource& other : sources) {
      if (other.name != name && other.identity() != source->identity()) continue;
      return Error(Code::RepositoryInvalid, other.name + " and " + name + " are the same repository",
                   "Name each repository once.");
    }
    if (sources.size() == kMaxRepositories || source->path.find('\n') != kNotInText)
      return Error(Code::RepositoryInvalid, name + " is one too many, or has a line break in its path");
    source->name = name;
    sources.push_back(std::move(*source));
    text.remove_prefix(end == kNotInText ? text.size() : end + kRepositorySeparator.size());
  }
  return sources;
}

bool is_joint(const std::vector<RepositorySource>& sources) {
  return !sources.front().name.empty() || !sources.front().folder.empty();
}

std::string repository_folder(const std::string& data, std::string_view name_space,
                              const std::vector<RepositorySource>& sources) {
  const RepositorySource& first = sources.front();
  if (!is_joint(sources) && !first.is_address()) return first.location;
  std::string key(name_space);
  for (const RepositorySource& source : sources)
    key += "\n" + source.name + "\n" + source.identity() + "\n" + source.folder;
  std::string label = first.path.substr(first.path.rfind('/') + 1);
  if (!is_repository_name(label)) label = "repository";
  return data + "/mirrors/" + (is_joint(sources) ? "joint" : label) + "-" + sha256_hex(key).substr(0, 24) +
         ".git";
}

Result<std::string> repository_folder(const std::string& data, std::string_view name_space,
                                      std::string_view repository) {
  if (!is_mirrored(repository)) return std::string(repository);
  EZ_ASSIGN(const auto sources, parse_repository_sources(repository));
  return repository_folder(data, name_space, sources);
}

}  // namespace ez::config
