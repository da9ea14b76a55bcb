#include "forge/stored_tokens.h"

#include <filesystem>

#include "secrets/master_key.h"
#include "secrets/sealed_records.h"
#include "security/crypto/private_file.h"
#include "telemetry/recent_secrets.h"

namespace ez::forge {
namespace {

// The forge's name follows. No token has a blank.
constexpr std::string_view kTokenReference = "sealed in secrets.db: ";
constexpr char kTokenRecords[] = "forge/";

using TokenLookup = std::function<Result<std::string>(const std::string& name)>;

std::string token_name(const std::filesystem::path& file) { return file.filename(); }

Result<std::string> token_in_records(secrets::SealedRecords& records, const std::string& name) {
  EZ_ASSIGN(const auto known, records.describe(kTokenRecords + name));
  if (!known) return Error(Code::SecretNotFound, "secrets.db lacks it; `ez forge add URL` stores a new one");
  return records.read(kTokenRecords + name);
}

Result<std::string> token_in_directory(const std::string& data, const std::string& name) {
  EZ_ASSIGN(const auto settings, security::SecurityFile::load(data + "/security.yaml"));
  EZ_ASSIGN(auto master, secrets::open_master_key(settings, data));
  secrets::SealedRecords records(data, std::move(master), system_clock());
  return token_in_records(records, name);
}

Result<std::string> read_token_file(const TokenLookup& lookup, const std::string& file) {
  EZ_ASSIGN(std::string line, read_credential_line(file));
  if (!line.starts_with(kTokenReference)) return line;
  const std::string name = line.substr(kTokenReference.size());
  auto token = lookup(name);
  if (token.ok()) return token;
  return Error(token.error().retry() ? Code::ForgeUnreachable : Code::ForgeRefused,
               "the stored token of " + name + " cannot be read: " + token.error().message(),
               token.error().hint());
}

void attach_lookup(ForgeSettings& forge, const TokenLookup& lookup) {
  const std::string file = forge.token.file.path();
  std::error_code ignored;
  if (std::filesystem::path(file).parent_path().filename() != kTokenFolder &&
      std::filesystem::canonical(file, ignored).parent_path().filename() != kTokenFolder)
    return;
  forge.token.file =
      Credential::in_file(file, telemetry::hidden_from_logs(std::bind_front(read_token_file, lookup)));
}

Status unseal_token(const std::string& data, const std::string& file) {
  if (const auto line = security::read_private_file(file); !line.ok() || !line->starts_with(kTokenReference))
    return {};
  EZ_ASSIGN(const std::string token, read_token_file(std::bind_front(token_in_directory, data), file));
  return security::replace_private_file(file, token + "\n");
}

}  // namespace

void StoredTokens::attach(ForgeSettings& forge) const {
  attach_lookup(forge, std::bind_front(token_in_records, std::ref(records_)));
}

// The record comes first, so that the file leads to a token after a crash at any point.
Result<bool> StoredTokens::write(const std::string& file, const std::string& token) const {
  EZ_ASSIGN(const bool seals, may_seal_());
  const std::string name = token_name(file);
  if (seals) EZ_TRY(records_.put(kTokenRecords + name, token));
  EZ_TRY(security::replace_private_file(file, (seals ? std::string(kTokenReference) + name : token) + "\n"));
  return seals;
}

Result<bool> StoredTokens::seal(const std::string& file) const {
  EZ_ASSIGN(const std::string token, read_credential_line(file));
  return write(file, token);
}

Status StoredTokens::remove(const std::string& file) const {
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
  const std::string record = kTokenRecords + token_name(file);
  EZ_ASSIGN(const auto known, records_.describe(record));
  return known ? records_.remove(record) : Status();
}

bool holds_plain_token(const std::string& file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(file, ignored))) return false;
  const auto line = read_credential_line(file);
  return line.ok() && !line->starts_with(kTokenReference);
}

Result<std::vector<ForgeSettings>> forges_of_directory(const std::string& data) {
  const std::string file = data + "/forges.yaml";
  EZ_ASSIGN(auto forges, load_forges(data.empty() || security::is_absent(file) ? "" : file, true));
  for (ForgeSettings& one : forges) attach_lookup(one, std::bind_front(token_in_directory, data));
  return forges;
}

std::vector<Error> unseal_tokens(const std::string& data) {
  std::vector<Error> errors;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(data + "/" + kTokenFolder, failed), end; !failed && at != end;
       at.increment(failed)) {
    if (const Status done = unseal_token(data, at->path()); !done.ok()) errors.push_back(done.error());
  }
  return errors;
}

}  // namespace ez::forge
