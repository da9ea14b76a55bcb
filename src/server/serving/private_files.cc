#include "serving/private_files.h"

#include <algorithm>
#include <filesystem>

#include "base/credential.h"
#include "base/environment_text.h"
#include "base/json.h"
#include "base/private_mode.h"
#include "cluster/store/address.h"
#include "config/source_tree.h"
#include "models/cloud/aws_account.h"
#include "models/cloud/google_account.h"
#include "security/crypto/private_file.h"

namespace ez::serving {
namespace {

// Certificates and host keys are public, and tasks may need the same files.
bool names_private_file(std::string_view key) {
  return key == "file" || key == "signing_key" ||
         (key.ends_with("_file") && !key.ends_with("ca_file") && key != "cert_file" &&
          key != "known_hosts_file");
}

class PrivateFileList {
 public:
  void add(const std::filesystem::path& path) {
    std::error_code failed;
    if (!std::filesystem::is_regular_file(path, failed)) return;
    files.push_back(std::filesystem::absolute(path, failed));
    // The next version of a mounted Secret appears in another folder of its volume.
    if (std::string volume = secret_volume_of(path); !volume.empty()) files.push_back(std::move(volume));
  }

  // With the identity token that it names.
  void add_google_file(const std::filesystem::path& path) {
    add(path);
    add_google_token(path);
  }

  void add_google_token(const std::filesystem::path& path) {
    std::error_code failed;
    if (!std::filesystem::is_regular_file(path, failed)) return;  // a pipe can be read only once
    const auto json = parse_json(Credential::in_file(path, read_credential_text).value());
    if (!json.ok()) return;
    for (const Value* account = &*json; account != nullptr; account = account->find("source_credentials")) {
      if (const Value* source = account->find("credential_source")) add(source->string_or("file", ""));
    }
  }

  // "redis://host?password_file=/etc/ez/redis.password"
  void add_of_address(std::string_view address, const std::filesystem::path& folder) {
    for (std::size_t at = address.find('?'); at != address.npos; at = address.find('&', at + 1)) {
      const std::string_view option = address.substr(at + 1, address.find('&', at + 1) - at - 1);
      const std::size_t equals = option.find('=');
      if (equals == option.npos || !names_private_file(option.substr(0, equals))) continue;
      if (option.starts_with("google_credentials_file=")) add_google_file(option.substr(equals + 1));
      add(option.substr(equals + 1));
      add(folder / option.substr(equals + 1));
    }
  }

  void add_configuration(const std::filesystem::path& path) {
    const auto text = security::read_private_file(path);
    if (!text.ok()) return;
    add(path);
    config::SourceError ignored;
    if (const auto tree = config::SourceTree::parse(*text, ignored))
      add_named(tree->to_value(tree->root()), "", path.parent_path());
  }

  std::vector<std::string> files;

 private:
  void add_named(const Value& value, std::string_view key, const std::filesystem::path& folder) {
    if (value.is_map()) {
      for (const auto& [name, inner] : value.as_map()) add_named(inner, name, folder);
    } else if (value.is_list()) {
      for (const Value& inner : value.as_list()) add_named(inner, key, folder);
    } else if (value.is_string() && key == "credentials") {
      add_google_file(folder / value.as_string());
    } else if (value.is_string() && names_private_file(key)) {
      add(folder / value.as_string());
    } else if (value.is_string()) {
      add_of_address(value.as_string(), folder);
    }
  }
};

}  // namespace

std::vector<std::string> private_files_of(const config::ServeOptions& options) {
  PrivateFileList list;
  for (const std::string& file :
       {options.tls_key, options.cluster_key_file, options.log_file, options.backup.key_file})
    list.add(file);
  const models::CloudVariables variables = environment_text;
  for (const std::string& file : models::AwsAccount("", variables, variables).profiles().token_files())
    list.add(file);
  list.add_google_file(variables("GOOGLE_APPLICATION_CREDENTIALS"));
  list.add_google_token(models::google_default_file(variables));
  for (const char* name : {"AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE", "AWS_WEB_IDENTITY_TOKEN_FILE",
                           "AZURE_FEDERATED_TOKEN_FILE"}) {
    const std::string file = variables(name);
    list.add(file.starts_with("~/") ? variables("HOME") + file.substr(1) : file);
  }
  for (const std::string& address :
       {options.queue_url, options.cluster_url, options.blobs_url, options.backup.location})
    list.add_of_address(address, options.data);
  const std::pair<std::string, const char*> configurations[] = {{options.security_file, "/security.yaml"},
                                                                {options.telemetry_file, "/telemetry.yaml"},
                                                                {options.forges_file, "/forges.yaml"},
                                                                {options.notices_file, "/notices.yaml"},
                                                                {options.queues_file, "/queues.yaml"},
                                                                {options.models_file, "/models.yaml"},
                                                                {"", "/knowledge.yaml"}};
  for (const auto& [given, usual] : configurations)
    list.add_configuration(given.empty() ? options.data + usual : given);
  return std::move(list.files);
}

}  // namespace ez::serving
