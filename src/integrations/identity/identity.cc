#include "identity/identity.h"

#include "telemetry/log.h"

namespace ez::identity {

Identity::Identity(const std::string& data_dir, Settings settings, const security::Authorizer& authorizer,
                   std::shared_ptr<const security::MasterKey> master, Clock& clock)
    : realm{std::move(settings),
            authorizer,
            clock,
            Store(data_dir + "/identity.db"),
            Sealer(data_dir + "/identity.keys", std::move(master)),
            Tickets(clock)} {}

Result<std::unique_ptr<Identity>> Identity::open(const std::string& data_dir,
                                                 const security::SecurityFile& file,
                                                 const security::Authorizer& authorizer,
                                                 std::shared_ptr<const security::MasterKey> master,
                                                 Clock& clock) {
  EZ_ASSIGN(Settings settings, read_settings(file, authorizer));
  std::unique_ptr<Identity> opened(
      new Identity(data_dir, std::move(settings), authorizer, std::move(master), clock));
  EZ_TRY(opened->realm.store.load());
  if (const Status wrapped = opened->realm.sealer.rewrap(); !wrapped.ok()) {
    EZ_LOG(kWarning, "identity", "codes of authenticator apps cannot be checked without the master key",
           {"error", wrapped.error().to_string()});
  }
  return opened;
}

Result<SignedIn> Identity::refresh(const Caller& caller, const std::string& refresh_token,
                                   const std::string& client_id) {
  EZ_ASSIGN(Self self, sessions.check_refresh(caller, refresh_token, client_id));
  if (!self.account.is_local() && !self.session.client.has_source()) EZ_TRY(federation.confirm(caller, self));
  return sessions.refresh(caller, self);
}

}  // namespace ez::identity
