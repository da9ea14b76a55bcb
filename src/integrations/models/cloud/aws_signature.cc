#include "models/cloud/aws_signature.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/hex.h"
#include "base/sha256.h"
#include "base/split.h"
#include "security/crypto/primitives.h"

namespace ez::models {
namespace {

constexpr std::string_view kAlgorithm = "AWS4-HMAC-SHA256";

// "2026-11-22T16:48:00.000Z" as "20261122T164800Z".
std::string stamp(std::int64_t now_ms) {
  std::string out;
  for (const char c : format_time(now_ms).substr(0, 19)) {
    if (c != '-' && c != ':') out += c;
  }
  return out + "Z";
}

// Every service but S3 wants the path, which is encoded already, encoded once more.
std::string encoded_path(std::string_view path) {
  return path.empty() ? "/" : percent_encoded(path, "-._~/");
}

std::string sorted_query(std::string_view query) {
  std::vector<std::string> parts = split_ended(query, '&');
  for (std::string& part : parts) {
    if (part.find('=') == std::string::npos) part += '=';
  }
  std::sort(parts.begin(), parts.end());
  return join_texts(parts, "&");
}

// Without spaces at its ends, and with one in place of several.
std::string trimmed(std::string_view value) {
  std::string out;
  for (const char c : value) {
    const bool blank = c == ' ' || c == '\t';
    if (!blank) out += c;
    if (blank && !out.empty() && out.back() != ' ') out += ' ';
  }
  if (!out.empty() && out.back() == ' ') out.pop_back();
  return out;
}

}  // namespace

http::HeaderList sign_for_aws(const AwsKey& key, const AwsScope& scope, std::string_view method,
                              std::string_view url, const http::HeaderList& headers, std::string_view body,
                              std::int64_t now_ms) {
  const std::string time = stamp(now_ms), day = time.substr(0, 8);
  std::string_view rest = url;
  rest.remove_prefix(std::min(rest.find("://") + 3, rest.size()));
  const std::string_view host = rest.substr(0, rest.find_first_of("/?"));
  rest.remove_prefix(host.size());
  const std::string_view path = rest.substr(0, rest.find('?'));
  rest.remove_prefix(std::min(path.size() + 1, rest.size()));

  http::HeaderList added{{"X-Amz-Date", time}};
  if (!key.session_token.empty()) added.emplace_back("X-Amz-Security-Token", key.session_token);
  std::map<std::string, std::string> signed_headers{{"host", std::string(host)}};
  for (const http::HeaderList* list : {&headers, &std::as_const(added)}) {
    for (const auto& [name, value] : *list) signed_headers[lower(name)] = trimmed(value);
  }
  std::string lines, names;
  for (const auto& [name, value] : signed_headers) {
    lines += name + ":" + value + "\n";
    names += (names.empty() ? "" : ";") + name;
  }
  const std::string canonical = std::string(method) + "\n" + encoded_path(path) + "\n" + sorted_query(rest) +
                                "\n" + lines + "\n" + names + "\n" + sha256_hex(body);
  const std::string where = day + "/" + scope.region + "/" + scope.service + "/aws4_request";
  const std::string text =
      std::string(kAlgorithm) + "\n" + time + "\n" + where + "\n" + sha256_hex(canonical);
  std::string signing = security::hmac_sha256("AWS4" + key.secret, day);
  for (const std::string_view part :
       {std::string_view(scope.region), std::string_view(scope.service), std::string_view("aws4_request")}) {
    signing = security::hmac_sha256(signing, part);
  }
  added.emplace_back("Authorization", std::string(kAlgorithm) + " Credential=" + key.id + "/" + where +
                                          ", SignedHeaders=" + names +
                                          ", Signature=" + to_hex(security::hmac_sha256(signing, text)));
  return added;
}

}  // namespace ez::models
