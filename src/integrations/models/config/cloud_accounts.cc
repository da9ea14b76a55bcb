#include "models/config/cloud_accounts.h"

#include "base/ascii.h"
#include "models/cloud/aws_account.h"
#include "models/cloud/entra_account.h"
#include "models/cloud/google_account.h"
#include "telemetry/log.h"

namespace ez::models {
namespace {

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
  [[nodiscard]] CloudVariables settings() const {
    return [this](const char* name) { return setting({name}); };
  }
  [[nodiscard]] std::string secret(const char* name) const {
    return std::string(strip(environment_(name).value_or("")));
  }
  [[nodiscard]] std::string path_of(const std::string& name) const {
    return name.starts_with('/') ? name : options_.folder + "/" + name;
  }
  void add(std::string label, CloudSource source, std::string root = "") {
    ProviderKey key;
    key.label = std::move(label);
    key.credentials = std::make_shared<Credentials>(std::move(source));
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
    if (!named) profiles.emplace_back();
    const std::string bearer = secret("AWS_BEARER_TOKEN_BEDROCK");
    for (const std::string& profile : profiles) {
      const AwsAccount account(profile, settings(), [this](const char* name) { return secret(name); });
      if (region_.empty()) region_ = account.region();
      const bool direct = account.uses_key_of_environment();
      if (!named && !direct && !bearer.empty()) break;
      if (auto source = account.source(region_); source.ok()) {
        add(direct ? next_label() : provider_.name + "-" + account.profile(), std::move(*source));
      } else if (named) {
        reader_.fail("profiles", source.error().message());
      } else if (provider_.keys.empty()) {
        EZ_LOG(kWarning, "models", "a provider has no account", {"provider", provider_.name},
               {"reason", source.error().message()});
      }
    }
    if (provider_.keys.empty() && !bearer.empty())
      provider_.keys.push_back({next_label(), bearer, nullptr, ""});
    if (!provider_.keys.empty() && region_.empty())
      return reader_.fail("region", "is missing; AWS_REGION is not set either");
    if (provider_.base_url.empty())
      provider_.base_url = "https://bedrock-runtime." + region_ + "." + aws_domain(region_);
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
    if (!named) files.push_back(google_default_file(settings()));
    if (provider_.base_url.empty()) {
      provider_.base_url = region_ == "global" ? "https://aiplatform.googleapis.com"
                           : region_ == "us" || region_ == "eu"
                               ? "https://aiplatform." + region_ + ".rep.googleapis.com"
                               : "https://" + region_ + "-aiplatform.googleapis.com";
    }
    for (const std::string& file : files) {
      auto account = open_google_account(path_of(file));
      if (!account.ok() && !named && account.error().code() == Code::IoFailed) continue;
      if (!account.ok()) return reader_.fail("credentials", account.error().message());
      const std::string project = given.empty() ? account->project : given;
      if (project.empty())
        return reader_.fail("project", "is missing; GOOGLE_CLOUD_PROJECT is not set either");
      add(next_label(), std::move(account->source),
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
        add(next_label(), entra_source(application));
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
