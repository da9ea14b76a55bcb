// prices list, prices set, prices update: what models cost (docs/formats/prices.md). With a server its prices
// change at once; without one those of the data directory do, for the next that starts on it.
#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "base/clock.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "config/text.h"
#include "models/price_store.h"
#include "models/upstream/fetch.h"

namespace ez::cli {
namespace {

constexpr std::chrono::seconds kDownloadPatience{30};

// The server's prices; null when none runs on the data directory and none was named.
Result<std::unique_ptr<Api>> server_of(Session& session, const Arguments& arguments) {
  Result<std::unique_ptr<Api>> api = session.connect(arguments);
  const bool named = arguments.has("server") || std::getenv("EZ_SERVER") != nullptr;
  if (!api.ok() && api.error().code() == Code::ServerUnreachable && !named) return std::unique_ptr<Api>();
  return api;
}

Result<std::shared_ptr<models::PriceStore>> store_of(const Arguments& arguments, bool writes) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  std::error_code failed;
  if (writes && std::filesystem::exists(data + "/cluster.json", failed)) {
    return Error(Code::ServerUnreachable, "the cluster keeps the prices, and this member does not run",
                 "Start it, or name another member with --server.");
  }
  if (writes) std::filesystem::create_directories(data, failed);
  return models::PriceStore::open(data, nullptr);
}

// Dollars for a million tokens.
std::string rate_text(const Value& price, std::string_view key) { return money_text(price.int_or(key, 0)); }

Result<int> list_prices(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, server_of(session, arguments));
  Value table;
  if (api) {
    EZ_ASSIGN(table, api->get("/v1/prices"));
  } else {
    EZ_ASSIGN(const auto store, store_of(arguments, false));
    table = store->current()->to_value();
  }
  if (arguments.has("json")) return session.print_json(table);
  std::vector<std::vector<std::string>> rows{{"MODEL", "INPUT", "FROM CACHE", "OUTPUT", "DATED"}};
  for (const Value& price : list_at(table, "models")) {
    rows.push_back(
        {printable(price.string_or("provider", "")) + "/" + printable(price.string_or("model", "")),
         rate_text(price, "input"), rate_text(price, "cache_read"), rate_text(price, "output"),
         printable(price.string_or("dated", ""))});
  }
  session.out << table_text(rows) << "In dollars for a million tokens.\n";
  return kExitOk;
}

Result<std::string> download(const Session& session, const std::string& url) {
  http::StreamClientOptions options;
  options.user_agent = "ez/" + session.ports.version;
  EZ_ASSIGN(const auto http, http::StreamClient::start(options));
  http::StreamCall call;
  call.method = "GET";
  call.url = url;
  call.timeouts = {kDownloadPatience, kDownloadPatience, kDownloadPatience};
  std::vector<http::StreamCall> calls;
  calls.push_back(std::move(call));
  models::Fetched answer =
      std::move(models::fetch_all(*http, std::move(calls), models::kMaxPriceBytes).front());
  if (answer.good()) return std::move(answer.body);
  return Error(
      Code::IoFailed,
      url + ": " +
          (answer.status > 0 && answer.detail.empty() ? "the server answered " + std::to_string(answer.status)
                                                      : answer.detail),
      "Nothing was changed. Open the address in a browser, or give the table as a file.");
}

Result<std::string> read_table(const Session& session, const std::string& source) {
  if (source.starts_with("https://") || source.starts_with("http://")) return download(session, source);
  return read_input_file(source, models::kMaxPriceBytes, Code::PricesInvalid);
}

Result<int> update(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::string text, read_table(session, arguments.text("SOURCE")));
  EZ_ASSIGN(const models::PriceTable table, models::PriceTable::parse(text));
  EZ_ASSIGN(const auto api, server_of(session, arguments));
  const bool force = arguments.has("force");
  if (api) {
    EZ_ASSIGN(const Value document, parse_json(text));
    EZ_ASSIGN(const Value taken, api->post(force ? "/v1/prices?older=true" : "/v1/prices", document));
  } else {
    EZ_ASSIGN(const auto store, store_of(arguments, true));
    EZ_TRY(store->update(text, force));
  }
  session.out << "Prices of " << printable(table.dated()) << " for " << table.all().size() << " models are "
              << (api ? "in force.\n" : "kept for the next server on this data directory.\n");
  return kExitOk;
}

Result<int> set(Session& session, const Arguments& arguments) {
  const std::string name = arguments.text("MODEL");
  const std::size_t slash = name.find('/');
  if (slash == 0 || slash == std::string::npos || slash + 1 == name.size()) {
    return Error(Code::InvalidArgument, "a model is named PROVIDER/MODEL, not " + name,
                 "`ez models` shows the providers; PROVIDER/* is for all of its models without a price.");
  }
  Value price(
      Value::Map{{"provider", Value(name.substr(0, slash))}, {"model", Value(name.substr(slash + 1))}});
  for (const std::string_view option : {"input", "output", "cache-read", "cache-write"}) {
    if (!arguments.has(option)) {
      if (option != "input" && option != "output") continue;
      return Error(
          Code::InvalidArgument, "--" + std::string(option) + " is missing",
          "Dollars for a million tokens, as the vendor's price page has them; 0 when it costs nothing.");
    }
    const auto amount = config::parse_microusd(arguments.text(option));
    if (!amount) {
      return Error(Code::InvalidArgument, "--" + std::string(option) + " cannot be " + arguments.text(option),
                   "Dollars for a million tokens, for example 2.50.");
    }
    std::string member(option);
    for (char& c : member) c = c == '-' ? '_' : c;
    price.set(member, *amount);
  }
  const Value table(Value::Map{{"dated", Value(format_time(system_clock().now_ms()).substr(0, 10))},
                               {"models", Value(Value::List{price})}});
  EZ_ASSIGN(const auto api, server_of(session, arguments));
  if (api) {
    EZ_ASSIGN(const Value taken, api->post("/v1/prices?entries=true", table));
  } else {
    EZ_ASSIGN(const auto store, store_of(arguments, true));
    EZ_TRY(store->tell(to_json(table)));
  }
  session.out << printable(name) << " costs " << rate_text(price, "input") << " for a million tokens in, "
              << rate_text(price, "output") << " out.\n";
  return kExitOk;
}

}  // namespace

Command prices_list_command() {
  return {"prices list",
          "Show what models cost",
          "  ez prices list\n",
          {{"--json", "", "the table as JSON, in the form that `ez prices update` takes"}},
          {},
          true,
          list_prices};
}

Command prices_update_command() {
  return {"prices update",
          "Take a newer table of prices",
          "  ez prices update prices.json\n  ez prices update https://example.com/prices.json\n",
          {{"--force", "", "also when it is older than the one in force"}},
          {{"SOURCE", "a file or an address; docs/formats/prices.md has the form"}},
          true,
          update};
}

Command prices_set_command() {
  return {"prices set",
          "Tell what one model costs",
          "  ez prices set openrouter/qwen/qwen4-coder --input 0.30 --output 1.20\n"
          "  ez prices set local/* --input 0 --output 0\n",
          {{"--input", "USD", "a million tokens of input"},
           {"--output", "USD", "a million tokens of output"},
           {"--cache-read", "USD", "a million tokens that the vendor's cache served"},
           {"--cache-write", "USD", "a million tokens that its cache took in"}},
          {{"MODEL", "PROVIDER/MODEL"}},
          true,
          set};
}

}  // namespace ez::cli
