// A worker's side of security/sealed_input.h. It remembers on its disk which run has used a sealed input, and
// opens it for no other. Several workers may share that folder.
#pragma once

#include <string>
#include <vector>

#include "security/sealed_input.h"
#include "workplace/job/attempt_secrets.h"

namespace ez::agents {

class InputOpener final : public agents::SealedInputs {
 public:
  // Without keys nothing opens. KEY_INVALID, IO_FAILED, INVALID_ARGUMENT.
  [[nodiscard]] static Result<InputOpener> load(const std::vector<std::string>& key_files,
                                                const std::vector<std::string>& signer_files,
                                                std::string folder);

  [[nodiscard]] bool are_in(const protocol::WorkItem& item) const override;
  [[nodiscard]] Result<std::vector<std::string>> open(protocol::WorkItem& item) const override;

 private:
  [[nodiscard]] Status claim(const security::OpenedInput& input, const std::string& run) const;
  void forget_expired() const;

  std::vector<security::Jwk> keys_;
  std::vector<security::Jwk> signers_;
  std::string folder_;
};

}  // namespace ez::agents
