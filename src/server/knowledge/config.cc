#include "knowledge/config.h"

#include "http/tls.h"
#include "secrets/credential_setting.h"
#include "security/crypto/private_file.h"

namespace ez::knowledge {
namespace {

void read_bolt_address(security::Section& section, bolt::Options& options) {
  const std::string url = section.need_text("url");
  const std::size_t end = url.find("://");
  std::string scheme = url.substr(0, end);
  std::string server = end == std::string::npos ? "" : url.substr(end + 3);
  const bool secure = scheme.ends_with("+s");
  if (secure) scheme.resize(scheme.size() - 2);
  if (server.ends_with('/')) server.pop_back();
  if (server.ends_with(']') || server.find(':') == std::string::npos) server += ":7687";
  const auto address = http::parse_server_address((secure ? "https://" : "http://") + server);
  if ((scheme != "bolt" && scheme != "neo4j") || !address.ok() || server.find('@') != std::string::npos)
    return section.fail("url",
                        "must be bolt://, bolt+s://, neo4j:// or neo4j+s:// with HOST[:PORT] and no more");
  options.address = *address;
  options.routes = scheme == "neo4j";
}

Result<bolt::Options> read_neo4j(security::Section section) {
  bolt::Options options;
  read_bolt_address(section, options);
  options.database = section.text("database").value_or(options.database);
  options.user = section.text("user").value_or(options.user);
  if (const auto password = secrets::CredentialSetting::named(section, "password"); password.given()) {
    EZ_ASSIGN(options.password, password.read(Code::InvalidArgument));
    if (!password.file.empty()) options.password = password.file;
  }
  http::TlsTrust trust;
  if (const auto file = section.path("ca_file")) {
    if (!options.address.secure) section.fail("ca_file", "needs a url with bolt+s:// or neo4j+s://");
    EZ_ASSIGN(const std::string pem, security::read_private_file(*file));
    EZ_ASSIGN(trust.authorities, security::Certificate::from_pem(pem));
    trust.system = false;
  }
  if (options.address.secure) options.tls = http::TlsContext::for_client(trust);
  return options;
}

Result<Config> read_knowledge_file(const std::string& path) {
  Config config;
  if (security::is_absent(path)) return config;
  EZ_ASSIGN(const std::string text, security::read_private_file(path));
  EZ_ASSIGN(auto file,
            security::Section::of_file(text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0), path));
  config.enabled = file.flag("enabled");
  config.max_tokens = file.number("max_tokens", 0, 8'000).value_or(config.max_tokens);
  config.max_tasks = file.number("max_tasks", 1, 2'000'000).value_or(config.max_tasks);
  config.embedding_model = file.text("embedding_model").value_or("");
  if (file.has("neo4j")) {
    EZ_ASSIGN(config.neo4j, read_neo4j(file.map("neo4j")));
  }
  EZ_TRY(file.done());
  return config;
}

}  // namespace

Result<Config> load_config(const std::string& path) {
  Result<Config> config = read_knowledge_file(path);
  if (config.ok()) return config;
  return Error(Code::InvalidArgument, config.error().message(),
               "Mend knowledge.yaml and start again; docs/formats/knowledge.md lists the fields.");
}

}  // namespace ez::knowledge
