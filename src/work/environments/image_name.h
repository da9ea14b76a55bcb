// What an image is called: "debian:12", "ghcr.io/acme/base@sha256:…", "localhost:5000/base". Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::environments {

struct ImageName {
  std::string registry;    // host[:port]; "docker.io" when none is written
  std::string repository;  // "library/debian"
  std::string tag;         // "latest" when neither tag nor digest is written
  std::string digest;      // "sha256:…"; empty: none; stronger than the tag
  [[nodiscard]] std::string reference() const { return digest.empty() ? tag : digest; }
};

// INVALID_ARGUMENT.
[[nodiscard]] Result<ImageName> parse_image_name(std::string_view text);

// "sha256:" and 64 digits.
[[nodiscard]] bool is_image_digest(std::string_view text);

}  // namespace ez::environments
