#include "orchestration/file/environment.h"

#include <algorithm>
#include <cctype>

#include "base/ascii.h"
#include "base/fields.h"
#include "base/read_integer.h"
#include "config/network_list.h"
#include "config/text.h"
#include "orchestration/file/environment_parts.h"
#include "orchestration/file/services.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxPathBytes = 1024;

Result<Product> parse_product(const Value& value) {
  constexpr std::int64_t kLongestStartMs = 30 * 60'000;
  const std::string hint = "Write `product: {run: npm start, port: 3000, ready: /health}`.";
  if (!value.is_map()) return Error(Code::RequestInvalid, "environment.product has to be a map", hint);
  ez::Fields fields(value, "environment.product");
  Product out;
  out.run = fields.text("run", kMaxSetupBytes);
  out.port = static_cast<std::uint16_t>(fields.number("port", 0, 1024, 65'535));
  out.ready = fields.line("ready", kMaxPathBytes);
  out.seed = fields.text("seed", kMaxSetupBytes);
  if (out.run.empty()) fields.fail("run", "is missing: the command that starts the product");
  if (!out.ready.empty() && (out.ready[0] != '/' || out.ready.find(' ') != std::string::npos))
    fields.fail("ready", "must be a path without spaces, such as /health");
  if (const std::string timeout = fields.line("timeout", kMaxPathBytes); !timeout.empty()) {
    out.timeout_ms = config::parse_duration_ms(timeout).value_or(0);
    if (out.timeout_ms < 1'000 || out.timeout_ms > kLongestStartMs)
      fields.fail("timeout", "must be a duration from 1s to 30m");
  }
  if (const Status read = fields.done(); !read.ok())
    return Error(Code::RequestInvalid, read.error().message(), hint);
  return out;
}

void read_image_fields(ez::Fields& fields, Environment& out) {
  out.image = fields.line("image", kMaxPathBytes);
  out.devcontainer = fields.line("devcontainer", kMaxPathBytes);
  if (!out.devcontainer.empty() && !is_below_top(out.devcontainer))
    fields.fail("devcontainer", "must be a path below the repository's top");
  const std::string user = fields.line("setup_as", kMaxPathBytes);
  out.setup_as_root = user == "root";
  if (!user.empty() && user != "root" && user != "user") fields.fail("setup_as", "must be user or root");
  if (out.setup_as_root && out.image.empty() && out.devcontainer.empty())
    fields.fail("setup_as", "needs an `image`: the machine's own programs are read-only");
}

Result<SetupSecret> parse_setup_secret(const Value& value) {
  SetupSecret out;
  if (value.is_map()) {
    ez::Fields fields(value, "environment.secrets");
    out.name = fields.line("name", kMaxPathBytes);
    out.variable = fields.line("env", kMaxPathBytes);
    out.as_file = fields.flag("file", false);
    EZ_TRY(fields.done());
  } else if (value.is_string()) {
    out.name = value.as_string();
  }
  if (!config::is_name(out.name)) {
    return Error(Code::RequestInvalid,
                 "environment.secrets: a secret needs a name of small letters, digits, `-` and `_`",
                 "Write `secrets: [npm-token]`; `ez secrets set npm-token` gives it its value.");
  }
  if (out.variable.empty()) out.variable = variable_of_secret(out.name);
  if (!is_secret_variable(out.variable)) {
    return Error(Code::RequestInvalid,
                 "environment.secrets: the variable of a secret cannot be " + out.variable,
                 "Write `{name: " + out.name + ", env: OTHER_NAME}`.");
  }
  return out;
}

}  // namespace

std::string variable_of_secret(std::string name) {
  for (char& c : name) c = c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return name;
}

bool is_secret_variable(std::string_view variable) {
  return config::is_identifier(variable) && !variable.starts_with("EZ_") && variable != "HOME" &&
         variable != "PATH";
}

std::vector<SetupSecret> setup_secrets_of(const Value* environment) {
  if (environment == nullptr || !environment->is_map() || environment->find("secrets") == nullptr) return {};
  auto parsed = parse_environment(*environment);
  return parsed.ok() ? std::move(parsed->secrets) : std::vector<SetupSecret>();
}

Result<Environment> parse_environment(const Value& value) {
  Environment out;
  if (value.is_string() && value.as_string() == "none") {
    out.none = true;
    return out;
  }
  if (!value.is_map()) {
    return Error(Code::RequestInvalid, "`environment` has to be a map or `none`",
                 "Write `environment: {setup: npm ci}`.");
  }
  ez::Fields fields(value, "environment");
  out.setup = fields.text("setup", kMaxSetupBytes);
  out.warm = fields.text("warm", kMaxSetupBytes);
  out.key = fields.lines("key", kMaxEnvironmentKeys, kMaxPathBytes);
  out.network = fields.lines("network", kMaxEnvironmentKeys, kMaxPathBytes);
  const Value variables = fields.map("env");
  const Value services = fields.map("services");
  const Value secrets = fields.any("secrets");
  const Value product = fields.any("product");
  read_image_fields(fields, out);
  read_project_members(fields, out);
  EZ_TRY(fields.done());
  if (!product.is_null()) {
    EZ_ASSIGN(out.product, parse_product(product));
  }
  out.setup_optional = !value.as_map().empty() && std::ranges::all_of(value.as_map(), [](const auto& member) {
    const std::string& key = member.first;
    return key == "product" || key == "parts" || key == "not_run" || key == "limits" || key == "from" ||
           key == "found_check" || key == "agent_time";
  });
  if (!secrets.is_null()) {
    if (!secrets.is_list() || secrets.as_list().size() > kMaxSetupSecrets) {
      return Error(Code::RequestInvalid,
                   "environment.secrets has to be a list of at most " + std::to_string(kMaxSetupSecrets),
                   "Write `secrets: [npm-token]`.");
    }
    for (const Value& given : secrets.as_list()) {
      EZ_ASSIGN(SetupSecret secret, parse_setup_secret(given));
      out.secrets.push_back(std::move(secret));
    }
  }
  for (const std::string& path : out.key) {
    if (!is_below_top(path))
      return Error(Code::RequestInvalid,
                   "environment.key: " + path + " is no path below the repository's top");
  }
  for (const std::string& entry : out.network) {
    if (const std::string problem = config::network_entry_problem(entry); !problem.empty())
      return Error(Code::RequestInvalid, "environment.network: " + problem);
  }
  EZ_ASSIGN(out.env, parse_variables(variables, "environment.env"));
  EZ_ASSIGN(out.services, parse_services(services));
  const auto postgres = std::ranges::find(out.services, "postgres", &Service::name);
  for (const auto& [name, text] : out.env) {  // the server reads this variable like its clients
    if (name == "PGPORT" && postgres != out.services.end() && postgres->run.empty() && postgres->port == 0)
      postgres->port = leading_integer<std::uint16_t>(text);
  }
  return out;
}

}  // namespace ez::orchestration
