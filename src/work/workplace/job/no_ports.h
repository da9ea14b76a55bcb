// For a job that runs without a server.
#pragma once

#include "workplace/job/artifacts.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {

class NoArtifacts final : public ArtifactPort {
 public:
  Status fetch(const std::string& sha256, const std::string&) override {
    return Error(Code::BlobNotFound, sha256);
  }
  Result<protocol::ArtifactRef> store(const std::string&) override { return protocol::ArtifactRef{}; }
};

class UnreadLog final : public LogPort {
 public:
  Result<std::uint64_t> size() override { return std::uint64_t{0}; }
  Status append(std::uint64_t, std::string_view) override { return {}; }
};

}  // namespace ez::agents
