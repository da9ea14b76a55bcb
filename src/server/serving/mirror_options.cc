#include "serving/mirror_options.h"

#include <algorithm>

#include "git/mirror/own_folders.h"
#include "secrets/credential_setting.h"
#include "security/confinement.h"

namespace ez::serving {
namespace {

using config::RepositorySource;

struct RemoteRule {
  RepositorySource address;               // it holds for what lies within
  std::vector<std::string> namespaces;    // empty: all
  secrets::CredentialSetting credential;  // a token; for ssh a private key
  std::string secret;                     // the same, of the run's namespace
  agents::RemoteAccess access;            // without it
};

RemoteRule read_remote_rule(security::Section& entry) {
  RemoteRule rule;
  const auto address = config::parse_repository_source(entry.need_text("address"));
  if (address.ok() && address->is_address()) {
    rule.address = *address;
  } else {
    entry.fail("address", "must be an address or its first parts, such as https://github.com/org");
  }
  rule.namespaces = entry.texts("namespaces");
  if (entry.has("namespaces") && rule.namespaces.empty())
    entry.fail("namespaces", "names none; leave it out to allow all");
  rule.credential = secrets::CredentialSetting::named(entry, rule.address.scheme == "ssh" ? "key" : "token");
  rule.secret = entry.text("secret").value_or("");
  if (!rule.secret.empty() && rule.credential.given())
    entry.fail("secret", "does not go with another credential");
  rule.access.login.user = entry.text("user").value_or("");
  rule.access.known_hosts_file = entry.path("known_hosts_file").value_or("");
  rule.access.ca_file = entry.path("ca_file").value_or("");
  rule.access.depth = entry.number("depth", 1, INT32_MAX).value_or(0);
  return rule;
}

// Read at each use, so that a new token needs no restart.
Result<agents::RemoteAccess> access_by_rule(const RemoteRule& rule, const std::string& name_space,
                                            secrets::Secrets& store) {
  agents::RemoteAccess access = rule.access;
  std::string& credential = rule.address.scheme == "ssh" ? access.ssh_key : access.login.token;
  if (rule.credential.given()) {
    EZ_ASSIGN(credential, rule.credential.read(Code::RemoteRefused));
  } else if (!rule.secret.empty()) {
    EZ_ASSIGN(secrets::SecretFields fields, store.deliver({name_space, rule.secret}, Fence{}));
    credential = fields["value"];
    credential.erase(credential.find_last_not_of("\r\n") + 1);
  }
  return access;
}

}  // namespace

Result<agents::MirrorOptions> read_mirror_options(const security::SecurityFile& file, const std::string& data,
                                                  const std::function<bool()>& is_private,
                                                  const AbuseLimits& limits, secrets::Secrets& store) {
  agents::MirrorOptions options;
  security::Section section = file.section("git");
  options.own_credentials = [said = section.flag("own_credentials"), is_private] {
    return said ? *said : is_private();
  };
  if (const auto keep = section.duration_ms("keep_mirrors"))
    options.limits.keep = std::chrono::milliseconds(*keep);
  options.limits.megabytes =
      section.number("mirror_megabytes", 1, INT32_MAX).value_or(options.limits.megabytes);
  std::vector<RemoteRule> rules;
  for (security::Section& entry : section.list("remotes")) rules.push_back(read_remote_rule(entry));
  EZ_TRY(section.done());
  options.data = data;
  options.guard = limits.outbound;
  options.confine = [data, roots = limits.repository_roots](const RepositorySource& source) -> Status {
    if (source.host.empty()) EZ_TRY(agents::refuse_own_folders(data, source.path));
    return security::confine_repository(source.location, roots);
  };
  options.access = [rules, &store](const std::string& name_space,
                                   const RepositorySource& source) -> Result<agents::RemoteAccess> {
    for (const RemoteRule& rule : rules) {
      const auto& names = rule.namespaces;
      const bool serves = names.empty() || std::find(names.begin(), names.end(), name_space) != names.end();
      if (serves && source.is_within(rule.address)) return access_by_rule(rule, name_space, store);
    }
    return agents::RemoteAccess();
  };
  return options;
}

}  // namespace ez::serving
