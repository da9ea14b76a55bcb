#include "models/cloud/cloud.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "models/cloud/aws_signature.h"
#include "models/config/config.h"

namespace ez::models {
namespace {

constexpr char kSecret[] = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";  // of Amazon's examples

// docs.aws.amazon.com: the request to IAM that the description of the signature works through.
TEST(AwsSignature, IsThatOfThePublishedExample) {
  const http::HeaderList added = sign_for_aws(
      {"AKIDEXAMPLE", kSecret, ""}, {"us-east-1", "iam"}, "GET",
      "https://iam.amazonaws.com/?Version=2010-05-08&Action=ListUsers",
      {{"Content-Type", "application/x-www-form-urlencoded; charset=utf-8"}}, "", 1'440'938'160'000);
  EXPECT_EQ(http::find_header(added, "x-amz-date"), "20150830T123600Z");
  EXPECT_EQ(http::find_header(added, "authorization"),
            "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/iam/aws4_request, "
            "SignedHeaders=content-type;host;x-amz-date, "
            "Signature=5d672d79c15b13162d9279b0855cfba6789a8edb4c82c400e06b5924a6f2b5d7");
}

// The same documentation's request for a part of an object.
TEST(AwsSignature, SignsAllHeadersThatItIsGiven) {
  const http::HeaderList added = sign_for_aws(
      {"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""}, {"us-east-1", "s3"}, "GET",
      "https://examplebucket.s3.amazonaws.com/test.txt",
      {{"Range", "bytes=0-9"},
       {"x-amz-content-sha256", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"}},
      "", 1'369'353'600'000);
  EXPECT_TRUE(http::find_header(added, "authorization")
                  ->ends_with("f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"))
      << *http::find_header(added, "authorization");
}

TEST(Cloud, ModelsHaveTheirVendorsNameOrTheClouds) {
  EXPECT_EQ(name_at_vendor("eu.anthropic.claude-sonnet-4-5-20250929-v1:0"), "claude-sonnet-4-5-20250929");
  EXPECT_EQ(name_at_vendor("openai.gpt-5.5"), "gpt-5.5");
  EXPECT_EQ(name_at_vendor("google/gemini-3.8-flash"), "gemini-3.8-flash");
  EXPECT_EQ(vendor_at_cloud("global.anthropic.claude-opus-5-5"), "anthropic");
  EXPECT_EQ(vendor_at_cloud("amazon.nova-pro-v1:0"), "");
  const auto named = [](Cloud cloud, const char* region, const char* model) {
    return name_at_cloud(cloud, region, model);
  };
  EXPECT_EQ(named(Cloud::kBedrock, "eu-central-1", "claude-opus-5-5"), "eu.anthropic.claude-opus-5-5");
  EXPECT_EQ(named(Cloud::kBedrock, "sa-east-1", "claude-opus-5-5"), "global.anthropic.claude-opus-5-5");
  EXPECT_EQ(named(Cloud::kBedrock, "eu-central-1", "us.anthropic.claude-x"), "us.anthropic.claude-x");
  EXPECT_EQ(named(Cloud::kVertex, "global", "gemini-3.8-flash"), "google/gemini-3.8-flash");
  EXPECT_EQ(named(Cloud::kVertex, "global", "claude-opus-5-5"), "claude-opus-5-5");
  EXPECT_EQ(name_at_cloud(Cloud::kBedrock, "us-east-1", "claude-haiku-4-5", "https://bedrock-mantle.example"),
            "anthropic.claude-haiku-4-5");
  EXPECT_EQ(named(Cloud::kAzure, "", "our-deployment"), "our-deployment");
}

TEST(Cloud, RequestsGoWhereTheCloudWantsThem) {
  using enum Dialect;
  EXPECT_EQ(cloud_url(Cloud::kBedrock, "https://b", {kAnthropicMessages, "m", true, false}),
            "https://b/anthropic/v1/messages");
  EXPECT_EQ(cloud_url(Cloud::kAzure, "https://a", {kOpenAiResponses, "m", true, false}),
            "https://a/openai/v1/responses");
  EXPECT_EQ(cloud_url(Cloud::kVertex, "https://v/l", {kAnthropicMessages, "claude-x", true, false}),
            "https://v/l/publishers/anthropic/models/claude-x:streamRawPredict");
  EXPECT_EQ(cloud_url(Cloud::kVertex, "https://v/l", {kAnthropicMessages, "claude-x", false, false}),
            "https://v/l/publishers/anthropic/models/claude-x:rawPredict");
  EXPECT_EQ(cloud_url(Cloud::kVertex, "https://v/l", {kOpenAiChat, "google/gemini-x", true, false}),
            "https://v/l/endpoints/openapi/chat/completions");
  EXPECT_TRUE(cloud_edits(Cloud::kBedrock, {kAnthropicMessages, "m", true, false}).empty());
  EXPECT_EQ(cloud_edits(Cloud::kVertex, {kAnthropicMessages, "m", true, false}).size(), 2U);
}

class CloudAccounts : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string pattern = (std::filesystem::temp_directory_path() / "ez-clouds-XXXXXX").string();
    ASSERT_NE(::mkdtemp(pattern.data()), nullptr);
    folder = pattern;
    variables["HOME"] = folder;
  }
  void TearDown() override { std::filesystem::remove_all(folder); }
  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(folder + "/" + name).parent_path());
    std::ofstream(folder + "/" + name) << text;
  }
  Result<ModelsConfig> load(const std::string& yaml) const {
    LoadOptions options;
    options.folder = folder;
    return load_models(yaml, options, [&](const std::string& name) -> std::optional<std::string> {
      const auto found = variables.find(name);
      return found == variables.end() ? std::nullopt : std::optional<std::string>(found->second);
    });
  }
  std::string folder;
  std::map<std::string, std::string> variables;
};

TEST_F(CloudAccounts, OfAmazonComeFromTheEnvironmentOrFromProfiles) {
  const std::string plain = "providers: {bedrock: {cloud: bedrock}}";
  EXPECT_EQ(load(plain)->find("bedrock"), nullptr) << "no account, no provider";
  write(".aws/credentials",
        "[default]\naws_access_key_id = A\naws_secret_access_key=s\n\n# two\n[work]\n"
        "aws_access_key_id=B\naws_secret_access_key=t\naws_session_token=u\n");
  write(".aws/config", "[default]\nregion = eu-west-1\n[profile work]\nregion=us-east-1\n");
  const auto found = load(plain);
  ASSERT_TRUE(found.ok()) << found.error().to_string();
  const Provider* bedrock = found->find("bedrock");
  ASSERT_NE(bedrock, nullptr);
  EXPECT_EQ(bedrock->base_url, "https://bedrock-runtime.eu-west-1.amazonaws.com");
  EXPECT_EQ(bedrock->keys.front().label, "bedrock-default");
  const auto both = load("providers: {b: {cloud: bedrock, region: us-west-2, profiles: [default, work]}}");
  ASSERT_TRUE(both.ok()) << both.error().to_string();
  EXPECT_EQ(both->find("b")->keys.size(), 2U);
  EXPECT_EQ(both->find("b")->keys.at(1).label, "b-work");
  EXPECT_FALSE(load("providers: {b: {cloud: bedrock, profiles: [nobody]}}").ok());
  variables["AWS_BEARER_TOKEN_BEDROCK"] = "key";
  variables["AWS_REGION"] = "us-east-2";
  EXPECT_EQ(load(plain)->find("bedrock")->keys.front().secret.value(), "key");
  // A price is its vendor's, and a tenth more where the data stays in a region.
  const auto priced = load(plain);
  const auto vendors = priced->prices_now()->find("anthropic", "claude-opus-5-5");
  const auto regional = priced->price_of(*priced->find("bedrock"), "claude-opus-5-5");
  const auto global = priced->price_of(*priced->find("bedrock"), "global.anthropic.claude-opus-5-5");
  ASSERT_TRUE(regional.ok() && global.ok() && vendors.ok());
  EXPECT_EQ(global->rates.input, vendors->rates.input);
  EXPECT_EQ(regional->rates.output, vendors->rates.output * 11 / 10);
}

TEST_F(CloudAccounts, OfGoogleAndMicrosoft) {
  write("me.json", R"({"type":"authorized_user","client_id":"c","client_secret":"s","refresh_token":"r",)"
                   R"("quota_project_id":"p"})");
  const auto vertex = load("providers: {v: {cloud: vertex, credentials: me.json}}");
  ASSERT_TRUE(vertex.ok()) << vertex.error().to_string();
  EXPECT_EQ(vertex->find("v")->keys.front().base_url,
            "https://aiplatform.googleapis.com/v1/projects/p/locations/global");
  write("other.json", R"({"type":"external_account","credential_source":{"url":"http://x"}})");
  const auto other = load("providers: {v: {cloud: vertex, credentials: other.json}}");
  ASSERT_FALSE(other.ok());
  EXPECT_NE(other.error().message().find("external_account"), std::string::npos);

  variables["AZURE_OPENAI_ENDPOINT"] = "https://r.openai.azure.com/";
  EXPECT_EQ(load("providers: {a: {cloud: azure}}")->find("a"), nullptr);
  variables["AZURE_OPENAI_API_KEY"] = "k";
  const auto azure = load("providers: {a: {cloud: azure}}");
  ASSERT_TRUE(azure.ok()) << azure.error().to_string();
  EXPECT_EQ(azure->find("a")->base_url, "https://r.openai.azure.com");
  EXPECT_EQ(azure->find("a")->keys.front().secret.value(), "k");
  EXPECT_FALSE(load("providers: {a: {cloud: other}}").ok());
}

}  // namespace
}  // namespace ez::models
