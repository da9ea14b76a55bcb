// Artifacts of a server for work on this machine: what a check needs of its dependencies. Nothing is stored.
#pragma once

#include <filesystem>

#include "cli/artifact_file.h"
#include "workplace/job/artifacts.h"

namespace ez::cli {

class ApiArtifacts final : public agents::ArtifactPort {
 public:
  explicit ApiArtifacts(Api& api) : api_(api) {}
  Status fetch(const std::string& sha256, const std::string& path) override {
    if (std::error_code failed; std::filesystem::exists(std::filesystem::symlink_status(path, failed)))
      return Error(Code::IoFailed, path + " exists");
    EZ_ASSIGN(const auto file, OutputFile::create(path, OutputFile::Existing::kKeep));
    return download_artifact(api_, sha256, *file);
  }
  Result<protocol::ArtifactRef> store(const std::string& path) override {
    return Error(Code::Internal, "a check stores nothing, not even " + path);
  }

 private:
  Api& api_;
};

}  // namespace ez::cli
