#include "environments/registry_lists.h"

#include <curl/curl.h>

#include <memory>

#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"

namespace ez::environments {
namespace {

using CurlText = std::unique_ptr<char, void (*)(void*)>;

// Empty: it is no address.
std::string resolved_link(const std::string& base, const std::string& link) {
  if (link.starts_with("https://") || link.starts_with("http://")) return link;
  const std::unique_ptr<CURLU, void (*)(CURLU*)> url(::curl_url(), ::curl_url_cleanup);
  char* whole = nullptr;
  if (::curl_url_set(url.get(), CURLUPART_URL, base.c_str(), 0) != CURLUE_OK ||
      ::curl_url_set(url.get(), CURLUPART_URL, link.c_str(), 0) != CURLUE_OK ||
      ::curl_url_get(url.get(), CURLUPART_URL, &whole, 0) != CURLUE_OK)
    return "";
  return CurlText(whole, ::curl_free).get();
}

// The list of a popular package has many megabytes, so it is not parsed as a whole.
std::vector<std::string> links_in_json(std::string_view body, const RE2& member) {
  std::vector<std::string> links;
  re2::StringPiece rest = re2_text(body);
  for (std::string quoted; RE2::FindAndConsume(&rest, member, &quoted);) {
    if (const Result<Value> link = parse_json(quoted); link.ok()) links.push_back(link->as_string());
  }
  return links;
}

std::vector<std::string> links_in_page(std::string_view body) {
  static const RE2 kAnchor(R"((?i)<a\s(?:(?:[^>"]|"[^"]*")*?\s)?href\s*=\s*["']?([^"'\s>]+))", RE2::Latin1);
  static const RE2 kAmpersand("&amp;");
  std::vector<std::string> links;
  re2::StringPiece rest = re2_text(body);
  for (std::string link; RE2::FindAndConsume(&rest, kAnchor, &link);) {
    RE2::GlobalReplace(&link, kAmpersand, "&");
    links.push_back(link);
  }
  return links;
}

}  // namespace

std::vector<std::string> downloads_in_list(const std::string& url, std::string_view content_type,
                                           std::string_view body) {
  static const RE2 kOfNpm(R"re([{,]\s*"tarball"\s*:\s*("[^"]*"))re", RE2::Latin1);
  static const RE2 kOfPython(R"re([{,]\s*"url"\s*:\s*("[^"]*"))re", RE2::Latin1);
  static const RE2 kOfCargo(R"re([{,]\s*"dl"\s*:\s*("[^"]*"))re", RE2::Latin1);
  std::vector<std::string> links;
  if (url.ends_with("/config.json")) {
    links = links_in_json(body, kOfCargo);
    for (std::string& link : links) {
      if (link.find('{') == std::string::npos) link += "/{crate}/{version}/download";
    }
  } else if (contains_ignoring_case(content_type, "html")) {
    links = links_in_page(body);
  } else {
    links = links_in_json(body, contains_ignoring_case(content_type, "pypi.simple") ? kOfPython : kOfNpm);
  }
  for (std::string& link : links) link = resolved_link(url, link.substr(0, link.find('#')));
  std::erase(links, "");
  return links;
}

std::vector<std::string> lists_that_may_name(std::string_view path) {
  static const RE2 kScoped(R"(/(@\w[\w.-]*)/(\w[\w.-]*)/)");
  static const RE2 kUnscoped(R"(/(\w[\w.-]*)(?:/-/|-\d+\.\d+\.\d+[^/]*\.tgz$))");
  static const RE2 kWheel(R"(/(\w[\w.]*)-[^/]*\.whl$)");
  static const RE2 kSource(R"(/(\w[\w.-]*)-\d[^/-]*\.(?:zip|tar\.\w+)$)");
  static const RE2 kCrate(R"(\d+\.\d+\.\d+|[0-9a-f]{64})");
  const std::string file = comparable_path(path.substr(0, path.find('?')));
  std::string scope, name;
  if (RE2::PartialMatch(file, kWheel, &name) || RE2::PartialMatch(file, kSource, &name)) {
    RE2::GlobalReplace(&name, "[-_.]+", "-");
    return {lower(name) + "/"};
  }
  std::vector<std::string> lists;
  if (RE2::PartialMatch(file, kScoped, &scope, &name)) {
    lists.push_back(scope + "%2f" + name);
  } else if (RE2::PartialMatch(file, kUnscoped, &name)) {
    lists.push_back(name);
  }
  if (!file.ends_with(".tgz") && RE2::PartialMatch(re2_text(path), kCrate)) lists.emplace_back("config.json");
  return lists;
}

std::string comparable_path(std::string_view path) {
  static const RE2 kMetadata(R"(\.metadata(\?|$))");
  if (path.empty()) return "";
  int size = 0;
  const CurlText plain(::curl_easy_unescape(nullptr, path.data(), static_cast<int>(path.size()), &size),
                       ::curl_free);
  std::string text = plain ? std::string(plain.get(), static_cast<std::size_t>(size)) : std::string(path);
  RE2::Replace(&text, kMetadata, R"(\1)");
  return text;
}

bool fits_markers(const std::string& marked, const std::string& path) {
  static const RE2 kPrefix(R"(\\\{(?:lower)?prefix\\\})");
  static const RE2 kVersion(R"(\\\{version\\\})");
  static const RE2 kWord(R"(\\\{(?:crate|sha256\\-checksum)\\\})");
  std::string pattern = RE2::QuoteMeta(marked);
  RE2::GlobalReplace(&pattern, kPrefix, R"([\\w-]{1,2}(?:/[\\w-]{1,2})?)");
  RE2::GlobalReplace(&pattern, kVersion, R"(\\d+\\.\\d+\\.[\\w.+-]+)");
  RE2::GlobalReplace(&pattern, kWord, R"([\\w-]+)");
  return RE2::FullMatch(path, RE2(pattern, RE2::Latin1));
}

}  // namespace ez::environments
