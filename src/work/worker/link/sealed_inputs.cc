#include "worker/link/sealed_inputs.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/clock.h"
#include "base/sha256.h"
#include "git/workspace/file_lock.h"
#include "sandbox/files.h"
#include "security/crypto/private_file.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kClaimWait{30};
constexpr auto kClaimKept = std::chrono::milliseconds(security::kMaxSealedLifeMs) + std::chrono::hours(24);

bool is_sealed_input(const Value& value) {
  return value.is_string() && value.as_string().starts_with(security::kSealedInputPrefix);
}

struct RenderedText {
  std::string* text;
  bool is_script;  // inserts stand in single quotes there
};

std::vector<RenderedText> texts_in_use(protocol::WorkItem& item) {
  std::vector<RenderedText> texts{{&item.verify, true}, {&item.merge.verify, true}};
  const bool executes = item.kind == protocol::WorkKind::kExecute;
  if (executes) texts.insert(texts.end(), {{&item.run_command, true}, {&item.prompt, false}});
  for (protocol::MergeCheck& check : item.merge.checks) {
    if (check.item.empty()) texts.push_back({&check.script, true});
  }
  if (executes || !item.merge.verify.empty()) {
    for (auto& variable : item.env) texts.push_back({&variable.second, false});
  }
  return texts;
}

}  // namespace

bool InputOpener::are_in(const protocol::WorkItem& item) const {
  if (!item.inputs.is_map()) return false;
  const Value::Map& inputs = item.inputs.as_map();
  return std::any_of(inputs.begin(), inputs.end(),
                     [](const auto& input) { return is_sealed_input(input.second); });
}

Result<InputOpener> InputOpener::load(const std::vector<std::string>& key_files,
                                      const std::vector<std::string>& signer_files, std::string folder) {
  if (key_files.empty() != signer_files.empty())
    return Error(Code::InvalidArgument, "--payload-key and --trust go together");
  InputOpener inputs;
  inputs.folder_ = std::move(folder);
  for (const std::string& path : key_files) {
    EZ_ASSIGN(security::Jwk key, security::read_key_file(path));
    if (!key.key.is_private() || key.use == "sig")
      return Error(Code::KeyInvalid, path + " is not the private key of a worker");
    inputs.keys_.push_back(std::move(key));
  }
  for (const std::string& path : signer_files) {
    EZ_ASSIGN(security::Jwk key, security::read_key_file(path));
    if (key.use == "enc") return Error(Code::KeyInvalid, path + " is not the key of a submitter");
    inputs.signers_.push_back(std::move(key));
  }
  return inputs;
}

void InputOpener::forget_expired() const {
  namespace fs = std::filesystem;
  const auto oldest = fs::file_time_type::clock::now() - kClaimKept;
  std::error_code failed;
  for (fs::directory_iterator entry(folder_, failed); !failed && entry != fs::directory_iterator();
       entry.increment(failed)) {
    std::error_code other;
    if (entry->path().extension() == ".run" && entry->last_write_time(other) < oldest && !other)
      fs::remove(entry->path(), other);
  }
}

Status InputOpener::claim(const security::OpenedInput& input, const std::string& run) const {
  EZ_TRY(agents::make_folders(folder_));
  EZ_ASSIGN(const agents::FileLock lock, agents::FileLock::acquire(folder_ + "/lock", kClaimWait));
  const std::string path = folder_ + "/" + sha256_hex(input.signer + " " + input.id) + ".run";
  if (::access(path.c_str(), F_OK) != 0) {
    forget_expired();
    return security::replace_private_file(path, run);
  }
  EZ_ASSIGN(const std::string first, security::read_private_file(path));
  if (first != run) return Error(Code::SealedInputRefused, "the run " + first + " has used it already");
  return {};
}

Result<std::vector<std::string>> InputOpener::open(protocol::WorkItem& item) const {
  std::vector<std::string> values;
  if (!are_in(item)) return values;
  const std::vector<RenderedText> texts = texts_in_use(item);
  const Value given = item.inputs;
  for (const auto& [name, input] : given.as_map()) {
    if (!is_sealed_input(input)) continue;
    const std::string& sealed = input.as_string();
    const auto opened =
        security::open_input(sealed, {item.namespace_name, item.workflow, item.workflow_version, name},
                             system_clock().now_ms(), signers_, keys_);
    if (!opened.ok()) {
      const auto uses = [&sealed](const RenderedText& each) {
        return each.text->find(sealed) != std::string::npos;
      };
      if (opened.error().code() == Code::KeyUnknown && std::none_of(texts.begin(), texts.end(), uses))
        continue;
      return Error(Code::SealedInputRefused, opened.error().message()).in("input " + name);
    }
    if (const Status first = claim(*opened, item.run); !first.ok()) return first.error().in("input " + name);
    const std::string in_quotes = agents::replace_all(opened->value, "'", "'\\''");
    for (const RenderedText& each : texts)
      *each.text = agents::replace_all(*each.text, sealed, each.is_script ? in_quotes : opened->value);
    item.inputs.set(name, opened->value);
    values.push_back(opened->value);
  }
  return values;
}

}  // namespace ez::agents
