#include "models/gateway/outage_of.h"

#include "models/config/glob.h"
#include "models/config/ready_made.h"

namespace ez::models {
namespace {

OutageCause outage_cause_of(const ProviderError& error) {
  if (const CodeInfo* own = find_code(error.code); own != nullptr && error.message.starts_with(error.code)) {
    if (own->code == Code::LogDiskFull || own->code == Code::DiskFull) return OutageCause::kDisk;
    if (own->code != Code::ProviderStreamCut) return OutageCause::kNone;
  }
  switch (error.kind) {
    case ErrorKind::kRateLimit:
    case ErrorKind::kOverloaded:
      return OutageCause::kProvider;
    case ErrorKind::kServer:
      return error.status >= 500 ? outage_of_status(error.status) : OutageCause::kProvider;
    case ErrorKind::kTimeout:
      return error.status == 0 ? OutageCause::kNetwork : OutageCause::kProvider;
    case ErrorKind::kConnection:
      return OutageCause::kNetwork;
    case ErrorKind::kQuota:
      return OutageCause::kCredit;
    case ErrorKind::kAuthentication:
    case ErrorKind::kPermission:
      return OutageCause::kKey;
    default:
      return OutageCause::kNone;
  }
}

}  // namespace

Outage outage_of(const ProviderError& error, std::int64_t now_ms) {
  Outage outage{outage_cause_of(error), error.message};
  // Shorter waits, and those of other causes, are mostly the gateway's own.
  constexpr std::int64_t kShortestResetMs = 60'000;
  const bool is_limit = error.kind == ErrorKind::kRateLimit || error.kind == ErrorKind::kOverloaded;
  if (is_limit && error.retry_after_ms > kShortestResetMs) outage.reset_ms = now_ms + *error.retry_after_ms;
  return outage;
}

Outage missing_key(const ModelsConfig& config, const std::string& model) {
  const auto served = config.resolve(model);
  if (served.ok()) return {};
  for (const ReadyMade& made : ready_made()) {
    const std::string prefix = made.provider.name + "/";
    const bool is_named = model.starts_with(prefix);
    if (config.find(made.provider.name) == nullptr && (is_named || matches_any(made.provider.models, model)))
      return {OutageCause::kKey, served.error().message(), 0, model.substr(is_named ? prefix.size() : 0)};
  }
  return {};
}

}  // namespace ez::models
