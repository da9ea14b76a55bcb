// A server's forges, and what works with them. In this order: load(), give_logins(), open() before the engine
// starts, watch() before the server listens, start() after that.
#pragma once

#include "config/options.h"
#include "messaging/triggers.h"
#include "teamwork/setup/registry.h"
#include "teamwork/teamwork.h"

namespace ez::cluster {
class Member;
}

namespace ez::serving {

class ForgeServices {
 public:
  // `member` is null on a single server; `is_private` is as in mirror_options.h.
  // Errors: INVALID_ARGUMENT with file, line and column.
  [[nodiscard]] Status load(const config::ServeOptions& options, const http::AddressGuard& outbound,
                            secrets::SealedRecords& records, const cluster::Member* member,
                            const std::function<bool()>& is_private);
  // Call it now and then: the master key may be away at the start, or a member not upgraded yet.
  void seal_tokens();
  // Git gets the token of a repository's forge.
  void give_logins(agents::MirrorOptions& mirrors) const;
  [[nodiscard]] Status open(engine::Engine& engine, storage::AttemptLogs& logs, storage::BlobStore& blobs,
                            const agents::Mirrors& mirrors, security::Authorizer& authorizer,
                            queue::EmbeddedBus& bus);
  void watch(const std::vector<messaging::TriggerSpec>& triggers);
  // Before the mirrors stop, so that what they break off does not count as a failure.
  void cancel() { stop_.cancel(); }
  void stop();

  [[nodiscard]] teamwork::Teamwork& team() { return *teamwork_; }

 private:
  std::string data_;
  Cancellation stop_;
  teamwork::NoticeSettings notices_;
  std::optional<forge::Forges> forges_;
  std::optional<teamwork::ForgeRegistry> registry_;
  std::optional<teamwork::Teamwork> teamwork_;
};

}  // namespace ez::serving
