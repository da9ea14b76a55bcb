#include "sandbox/known_secrets.h"

#include <chrono>
#include <cstring>
#include <mutex>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/environment_text.h"
#include "base/hex.h"
#include "base/read_integer.h"
#include "base/sha256.h"
#include "base/split.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMinKnownBytes = 12;
constexpr std::size_t kMaxKnownBytes = 16 * 1024;
constexpr std::size_t kMinTokenAsUser = 20;
constexpr std::size_t kMaxPassedFingerprints = 2048;
constexpr std::size_t kMaxKnownNamespaces = 256;
constexpr std::size_t kFingerprintDigits = 32;
constexpr std::chrono::seconds kKnownSecretsLife{5};

// `text` has at least kMinKnownBytes.
std::uint16_t hint_of(std::string_view text) {
  std::uint64_t start = 0;
  std::memcpy(&start, text.data(), sizeof start);
  return static_cast<std::uint16_t>((start * 0x9e3779b97f4a7c15ULL) >> 48);
}

std::string digest_of_secret(std::string_view value) {
  return sha256_hex(value).substr(0, kFingerprintDigits);
}

struct ProcessSecrets {
  std::mutex mutex;
  std::function<void(KnownSecrets&)> source;
  std::map<std::string, std::string> of_server;  // by namespace
  std::shared_ptr<const KnownSecrets> known;
  std::chrono::steady_clock::time_point until;
};

ProcessSecrets& process_secrets() {
  static ProcessSecrets state;
  return state;
}

}  // namespace

void KnownSecrets::insert(std::uint16_t hint, Fingerprint fingerprint) {
  if (fingerprint.size < kMinKnownBytes || fingerprint.size > kMaxKnownBytes) return;
  hints_.set(hint);
  by_hint_[hint].insert(std::move(fingerprint));
}

void KnownSecrets::add(std::string_view value) {
  value = strip(value);
  if (value.size() < kMinKnownBytes) return;
  for (const std::string& form : {std::string(value), percent_encoded(value), to_base64(value)})
    insert(hint_of(form), {form.size(), digest_of_secret(form)});
}

void KnownSecrets::add_login(std::string_view header) {
  const std::string_view token = header.substr(header.rfind(' ') + 1);
  add(token);
  if (!contains_ignoring_case(header, " Basic ")) return;
  const std::string decoded = from_base64(token).value_or("");
  std::string_view password = decoded;
  const std::string_view user = take_until(password, ':');
  add(password.empty() && user.size() >= kMinTokenAsUser ? user : password);
}

void KnownSecrets::add_fingerprints(std::string_view text) {
  for (std::string_view entry : split_ended<std::string_view>(text, ',')) {
    std::uint16_t hint = 0;
    std::size_t size = 0;
    if (read_integer(take_until(entry, ':'), hint) && read_integer(take_until(entry, ':'), size))
      insert(hint, {size, std::string(entry)});
  }
}

std::string KnownSecrets::fingerprints() const {
  std::vector<std::string> entries;
  for (const auto& [hint, all] : by_hint_) {
    for (const Fingerprint& one : all) {
      if (entries.size() < kMaxPassedFingerprints)
        entries.push_back(std::to_string(hint) + ":" + std::to_string(one.size) + ":" + one.digest);
    }
  }
  return join_texts(entries, ",");
}

// Of the longest one with which the text starts; 0: there is none.
std::size_t KnownSecrets::size_of_secret_at(std::string_view text) const {
  const std::uint16_t hint = hint_of(text);
  if (!hints_[hint]) return 0;
  std::size_t size = 0;
  for (const Fingerprint& one : by_hint_.at(hint)) {
    if (one.size <= text.size() && digest_of_secret(text.substr(0, one.size)) == one.digest) size = one.size;
  }
  return size;
}

std::string KnownSecrets::replaced_in(std::string_view text, std::string_view placeholder) const {
  std::string out;
  std::size_t done = 0;
  for (std::size_t at = 0; at + kMinKnownBytes <= text.size(); ++at) {
    const std::size_t size = size_of_secret_at(text.substr(at));
    if (size == 0) continue;
    if (at >= done) out.append(text.substr(done, at - done)).append(placeholder);
    done = std::max(done, at + size);
  }
  out.append(text.substr(done));
  return out;
}

void set_secret_source(std::function<void(KnownSecrets&)> source) {
  ProcessSecrets& state = process_secrets();
  const std::lock_guard lock(state.mutex);
  state.source = std::move(source);
  state.known.reset();
}

void set_server_fingerprints(const std::string& name_space, std::string text) {
  ProcessSecrets& state = process_secrets();
  const std::lock_guard lock(state.mutex);
  if (state.of_server.size() == kMaxKnownNamespaces && !state.of_server.contains(name_space))
    state.of_server.erase(state.of_server.begin());
  if (state.of_server[name_space] != text) state.known.reset();
  state.of_server[name_space] = std::move(text);
}

std::shared_ptr<const KnownSecrets> secrets_of_process() {
  ProcessSecrets& state = process_secrets();
  const std::lock_guard lock(state.mutex);
  const auto now = std::chrono::steady_clock::now();
  if (state.known && now < state.until) return state.known;
  auto known = std::make_shared<KnownSecrets>();
  known->add_fingerprints(environment_text(kFingerprintsVariable));
  for (const auto& entry : state.of_server) known->add_fingerprints(entry.second);
  if (state.source) state.source(*known);
  state.until = now + kKnownSecretsLife;
  return state.known = std::move(known);
}

}  // namespace ez::agents
