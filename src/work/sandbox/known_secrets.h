// The secrets that ez knows, as fingerprints: a worker finds a provider's key in a text without having been
// given that key (ADR 288).
//
// Threads: the const members and the free functions may be called from any thread.
#pragma once

#include <bitset>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

namespace ez::agents {

// A server passes fingerprints() to the workers that it starts in this variable.
inline constexpr const char* kFingerprintsVariable = "EZ_KEY_FINGERPRINTS";

class KnownSecrets {
 public:
  // Ignores values under 12 bytes: placeholders such as "ollama" occur in ordinary text.
  void add(std::string_view value);
  // Adds the token or password of a header line such as "Authorization: Basic …".
  void add_login(std::string_view header);
  // Whatever a variable of this name holds is a secret.
  void add_variable(std::string name) { variables_.insert(std::move(name)); }
  // Ignores malformed entries.
  void add_fingerprints(std::string_view text);

  // At most 2,048, which fit into one environment variable.
  [[nodiscard]] std::string fingerprints() const;
  [[nodiscard]] bool has_variable(std::string_view name) const { return variables_.contains(name); }
  [[nodiscard]] std::string replaced_in(std::string_view text, std::string_view placeholder) const;

 private:
  struct Fingerprint {
    std::size_t size = 0;
    std::string digest;
    auto operator<=>(const Fingerprint&) const = default;
  };
  void insert(std::uint16_t hint, Fingerprint fingerprint);
  [[nodiscard]] std::size_t size_of_secret_at(std::string_view text) const;

  // A hint is a short hash of a secret's first bytes, so few places of a text need a digest.
  std::bitset<1 << 16> hints_;
  std::map<std::uint16_t, std::set<Fingerprint>> by_hint_;
  std::set<std::string, std::less<>> variables_;
};

// `source` adds the secrets that this process can read. It is called again every few seconds while they are
// in use, since sign-ins are renewed.
void set_secret_source(std::function<void(KnownSecrets&)> source);
// Replaces the fingerprints that the server has given for that namespace.
void set_server_fingerprints(const std::string& name_space, std::string text);
// Those of the source, the server and kFingerprintsVariable. The pointer changes when they have been read
// again.
[[nodiscard]] std::shared_ptr<const KnownSecrets> secrets_of_process();

}  // namespace ez::agents
