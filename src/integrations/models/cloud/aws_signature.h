// AWS Signature Version 4
// (docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html): what proves a request
// to Amazon's services. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "http/header_list.h"

namespace ez::models {

struct AwsKey {
  std::string id;
  std::string secret;
  std::string session_token;  // of a temporary key; empty: it is none
};

struct AwsScope {
  std::string region;   // "us-east-1"
  std::string service;  // "bedrock"
};

// The headers that a request needs besides its own: Authorization, X-Amz-Date and, of a temporary key,
// X-Amz-Security-Token. `url` is encoded as it is sent. All of `headers` are signed, so they must arrive as
// they are; `host` need not be among them.
[[nodiscard]] http::HeaderList sign_for_aws(const AwsKey& key, const AwsScope& scope, std::string_view method,
                                            std::string_view url, const http::HeaderList& headers,
                                            std::string_view body, std::int64_t now_ms);

}  // namespace ez::models
