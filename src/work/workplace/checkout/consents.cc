#include "workplace/checkout/consents.h"

#include "base/json.h"
#include "base/value_members.h"
#include "config/network_list.h"
#include "git/workspace/file_lock.h"
#include "languages/foreign_yaml.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxConsentBytes = 4 << 20;

std::string name_of_login(const languages::OwnRegistry& registry) {
  return registry.url + " with " + registry.origin;
}

std::optional<bool> answer_in(const Value& stored, std::string_view group, std::string_view what) {
  const Value& answer = member_at(member_at(stored, group), what);
  return answer.is_bool() ? std::optional(answer.as_bool()) : std::nullopt;
}

}  // namespace

Consents::Consents(std::string data, std::string repository)
    : file_(std::move(data) + "/consents.json"), repository_(std::move(repository)) {
  read();
}

void Consents::read() {
  const Result<std::string> text = read_file(file_, kMaxConsentBytes);
  stored_ = text.ok() ? parsed_or_null(*text) : Value();
  if (!stored_.is_map()) stored_ = Value::Map();
}

std::optional<bool> Consents::answer_to(std::string_view what) const {
  return answer_in(stored_, repository_, what);
}

std::optional<bool> Consents::answer_to(const languages::OwnRegistry& registry) const {
  // An answer for an address holds for those below it, unless they have their own.
  for (languages::OwnRegistry wider = registry; !wider.url.empty(); wider.url.pop_back()) {
    if (!languages::lies_within(registry.url, wider.url)) continue;
    if (const auto answer = answer_in(stored_, kRegistriesConsent, name_of_login(wider))) return answer;
  }
  return std::nullopt;
}

std::vector<std::string> Consents::hosts() const {
  std::vector<std::string> allowed;
  for (const auto& [what, answer] : languages::entries_at(stored_, repository_)) {
    if (what != kSettingsConsent && what != kPackagesConsent && what != kExtrasConsent &&
        answer == Value(true) && config::network_entry_problem(what).empty())
      allowed.push_back(what);
  }
  return allowed;
}

Status Consents::record(std::string_view what, bool is_allowed) {
  return record_in(repository_, what, is_allowed);
}

Status Consents::record(const languages::OwnRegistry& registry, bool is_allowed) {
  return record_in(std::string(kRegistriesConsent), name_of_login(registry), is_allowed);
}

Status Consents::record_in(const std::string& group, std::string_view what, bool is_allowed) {
  EZ_ASSIGN(const FileLock turn, FileLock::acquire(file_ + ".lock", std::chrono::seconds(10)));
  read();
  Value answers = member_at(stored_, group);
  if (!answers.is_map()) answers = Value::Map();
  answers.set(what, is_allowed);
  stored_.set(group, std::move(answers));
  return write_file(file_, to_json(stored_) + "\n", 0600);
}

}  // namespace ez::agents
