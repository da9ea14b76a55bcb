#include "models/config/cloud_accounts.h"

#include <map>

#include "base/ascii.h"
#include "base/input_file.h"
#include "models/cloud/credentials.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxFileBytes = 1024 * 1024;

std::optional<std::string> read_whole(const std::string& path) {
  auto text = read_input_file(path, kMaxFileBytes);
  if (!text.ok()) return std::nullopt;
  return std::move(text).value();
}

// A section of a file of Amazon's tools: "[work]" or "[profile work]", then "name = value".
std::map<std::string, std::string> read_section(const std::string& path, const std::string& name) {
  std::map<std::string, std::string> out;
  const std::optional<std::string> text = read_whole(path);
  std::string_view rest = text ? std::string_view(*text) : std::string_view();
  bool inside = false;
  while (!rest.empty()) {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    const std::string line = std::string(strip(rest.substr(0, end)));
    rest.remove_prefix(std::min(end + 1, rest.size()));
    if (line.empty() || line[0] == '#' || line[0] == ';') continue;
    if (line[0] == '[') {
      const std::string section = std::string(strip(line.substr(1, line.find(']') - 1)));
      inside = section == name || section == "profile " + name;
      continue;
    }
    const std::size_t equals = line.find('=');
    if (inside && equals != std::string::npos)
      out[std::string(strip(line.substr(0, equals)))] = std::string(strip(line.substr(equals + 1)));
  }
  return out;
}

class Accounts {
 public:
  Accounts(Reader& reader, Provider& provider, const LoadOptions& options, const Environment& environment)
      : reader_(reader), provider_(provider), options_(options), environment_(environment) {}

  void read() {
    region_ = reader_.text("region").value_or("");
    switch (provider_.cloud) {
      case Cloud::kBedrock:
        return read_bedrock();
      case Cloud::kVertex:
        return read_vertex();
      case Cloud::kAzure:
        return read_azure();
      case Cloud::kNone:
        return;
    }
  }

 private:
  // The first of these variables that is set.
  [[nodiscard]] std::string setting(std::initializer_list<const char*> names) const {
    const Environment& read = options_.settings ? options_.settings : environment_;
    for (const char* name : names) {
      if (const auto value = read(name); value && !value->empty()) return *value;
    }
    return {};
  }
  [[nodiscard]] std::string secret(const char* name) const {
    return std::string(strip(environment_(name).value_or("")));
  }
  [[nodiscard]] std::string path_of(const std::string& name) const {
    return name.starts_with('/') ? name : options_.folder + "/" + name;
  }
  void add(std::string label, std::shared_ptr<Credentials> credentials, std::string root = "") {
    ProviderKey key;
    key.label = std::move(label);
    key.credentials = std::move(credentials);
    key.base_url = std::move(root);
    provider_.keys.push_back(std::move(key));
  }
  [[nodiscard]] std::string next_label() const {
    return provider_.name + "-" + std::to_string(provider_.keys.size() + 1);
  }

  void read_bedrock() {
    if (provider_.models.empty()) provider_.models = {"*anthropic.claude-*", "claude-*"};
    std::vector<std::string> profiles =
        reader_.texts("profiles", kMaxKeys).value_or(std::vector<std::string>{});
    const bool named = !profiles.empty();
    const std::string home = setting({"HOME"});
    std::string credentials = setting({"AWS_SHARED_CREDENTIALS_FILE"}), config = setting({"AWS_CONFIG_FILE"});
    if (credentials.empty()) credentials = home + "/.aws/credentials";
    if (config.empty()) config = home + "/.aws/config";
    if (!named) {
      const std::string own = setting({"AWS_PROFILE"});
      profiles.push_back(own.empty() ? "default" : own);
    }
    if (region_.empty()) region_ = setting({"AWS_REGION", "AWS_DEFAULT_REGION"});
    if (region_.empty()) region_ = read_section(config, profiles.front())["region"];
    AwsKey direct{secret("AWS_ACCESS_KEY_ID"), secret("AWS_SECRET_ACCESS_KEY"), secret("AWS_SESSION_TOKEN")};
    const std::string bearer = secret("AWS_BEARER_TOKEN_BEDROCK");
    std::vector<std::pair<std::string, AwsKey>> keys;
    if (!named && !direct.id.empty() && !direct.secret.empty()) {
      keys.emplace_back(next_label(), std::move(direct));
    } else if (bearer.empty() || named) {
      for (const std::string& profile : profiles) {
        auto section = read_section(credentials, profile);
        if (!section.contains("aws_access_key_id")) section = read_section(config, profile);
        AwsKey key{section["aws_access_key_id"], section["aws_secret_access_key"],
                   section["aws_session_token"]};
        if (key.id.empty() || key.secret.empty()) {
          if (named) reader_.fail("profiles", "there is no access key in the profile " + profile);
          continue;
        }
        keys.emplace_back(provider_.name + "-" + profile, std::move(key));
      }
    }
    const bool any = !keys.empty() || !bearer.empty() || !provider_.keys.empty();
    if (any && region_.empty()) return reader_.fail("region", "is missing; AWS_REGION is not set either");
    if (provider_.base_url.empty())
      provider_.base_url = "https://bedrock-runtime." + region_ + ".amazonaws.com";
    const bool mantle = provider_.base_url.find("//bedrock-mantle.") != std::string::npos;
    for (auto& [label, key] : keys)
      add(label, aws_credentials(std::move(key), {region_, mantle ? "bedrock-mantle" : "bedrock"}));
    if (keys.empty() && provider_.keys.empty() && !bearer.empty())
      provider_.keys.push_back({next_label(), bearer, nullptr, ""});
    provider_.region = region_;
  }

  void read_vertex() {
    if (provider_.models.empty()) provider_.models = {"claude-*", "gemini-*"};
    if (region_.empty()) region_ = setting({"GOOGLE_CLOUD_LOCATION", "CLOUD_ML_REGION"});
    if (region_.empty()) region_ = "global";
    const std::string given = reader_.text("project").value_or(setting({"GOOGLE_CLOUD_PROJECT"}));
    std::vector<std::string> files =
        reader_.texts("credentials", kMaxKeys).value_or(std::vector<std::string>{});
    const bool named = !files.empty();
    if (!named) {
      std::string own = setting({"GOOGLE_APPLICATION_CREDENTIALS"});
      if (own.empty()) own = setting({"HOME"}) + "/.config/gcloud/application_default_credentials.json";
      files.push_back(std::move(own));
    }
    if (provider_.base_url.empty()) {
      provider_.base_url = region_ == "global" ? "https://aiplatform.googleapis.com"
                           : region_ == "us" || region_ == "eu"
                               ? "https://aiplatform." + region_ + ".rep.googleapis.com"
                               : "https://" + region_ + "-aiplatform.googleapis.com";
    }
    for (const std::string& file : files) {
      const std::optional<std::string> text = read_whole(path_of(file));
      if (!text) {
        if (named) reader_.fail("credentials", "there is no " + path_of(file));
        continue;
      }
      auto credentials = google_credentials(*text);
      if (!credentials.ok()) return reader_.fail("credentials", credentials.error().message());
      const std::string project = given.empty() ? google_project(*text) : given;
      if (project.empty())
        return reader_.fail("project", "is missing; GOOGLE_CLOUD_PROJECT is not set either");
      add(next_label(), std::move(credentials).value(),
          provider_.base_url + "/v1/projects/" + project + "/locations/" + region_);
    }
    provider_.region = region_;
  }

  void read_azure() {
    if (provider_.models.empty()) provider_.models = {"gpt-*", "claude-*"};
    if (provider_.base_url.empty()) provider_.base_url = setting({"AZURE_OPENAI_ENDPOINT"});
    while (provider_.base_url.ends_with('/')) provider_.base_url.pop_back();
    EntraApplication application{setting({"AZURE_AUTHORITY_HOST"}), setting({"AZURE_TENANT_ID"}),
                                 setting({"AZURE_CLIENT_ID"}), secret("AZURE_CLIENT_SECRET"),
                                 setting({"AZURE_FEDERATED_TOKEN_FILE"})};
    while (application.authority.ends_with('/')) application.authority.pop_back();
    if (application.authority.empty()) application.authority = "https://login.microsoftonline.com";
    const bool signs_in = !application.tenant.empty() && !application.client.empty() &&
                          !(application.secret.empty() && application.token_file.empty());
    if (provider_.keys.empty()) {
      if (const std::string key = secret("AZURE_OPENAI_API_KEY"); !key.empty()) {
        provider_.keys.push_back({next_label(), key, nullptr, ""});
      } else if (signs_in) {
        add(next_label(), entra_credentials(std::move(application)));
      }
    }
    if (!provider_.keys.empty() && provider_.base_url.empty())
      reader_.fail("base_url", "is missing; AZURE_OPENAI_ENDPOINT is not set either");
  }

  Reader& reader_;
  Provider& provider_;
  const LoadOptions& options_;
  const Environment& environment_;
  std::string region_;
};

}  // namespace

void read_cloud_accounts(Reader& reader, Provider& provider, const LoadOptions& options,
                         const Environment& environment) {
  Accounts(reader, provider, options, environment).read();
}

}  // namespace ez::models
