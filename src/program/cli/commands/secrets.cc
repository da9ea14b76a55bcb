// ez secrets set, list, show, rotate, remove, rekey and transit.
#include <unistd.h>

#include <iostream>

#include "base/base64.h"
#include "base/input_file.h"
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/first_use.h"
#include "cli/prompt.h"
#include "cli/saved_text.h"
#include "cli/text.h"
#include "cli/workflow_file.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxSecretInput = 32 * 1024;
constexpr std::size_t kMaxTransitInput = 60 * 1024;
constexpr std::size_t kMaxListedSecrets = 100'000;
constexpr OptionSpec kSecretJson{"--json", "", "as JSON"};
constexpr OptionSpec kSecretFile{"--from-file", "FILE", "read this file instead of standard input"};
constexpr OptionSpec kSecretRandom{"--random", "", "256 random bits, which only tasks will see"};
constexpr OperandSpec kSecretName{"NAME", "name of the secret"};

std::string secret_target(const Arguments& arguments) {
  return "/v1/secrets/" + encode(arguments.text("NAME"));
}

Result<std::string> read_secret_input(const Arguments& arguments, std::size_t most) {
  if (arguments.has("from-file"))
    return read_input_file(arguments.text("from-file"), most, Code::PayloadTooLarge);
  std::string bytes(most + 1, '\0');
  std::cin.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(std::cin.gcount()));
  if (bytes.size() > most) return Error(Code::PayloadTooLarge, "the input has more than " + size_text(most));
  return bytes;
}

// Never from the command line, which others can see.
Result<Value> read_secret_value(Session& session, const Arguments& arguments) {
  if (arguments.has("random") && arguments.has("from-file"))
    return Error(Code::InvalidArgument, "--random and --from-file exclude each other");
  if (arguments.has("random")) return Value(Value::Map{{"random", true}});
  std::string text;
  if (!arguments.has("from-file") && ::isatty(STDIN_FILENO) == 1) {
    EZ_ASSIGN(text, prompt_secret(session.err, "Value"));
  } else {
    EZ_ASSIGN(text, read_secret_input(arguments, kMaxSecretInput));
  }
  text = as_text(std::move(text));
  // One line loses its end; several, such as a key in PEM, keep it.
  if (const std::size_t end = text.find_last_not_of('\n') + 1; text.find('\n') >= end) text.erase(end);
  if (text.empty())
    return Error(Code::InvalidArgument, "no value was given", "Pipe it in, or use --from-file or --random.");
  const Value body = Value::Map{{"value", text}};
  const auto sent = parse_json(to_json(body));
  if (!sent.ok() || *sent != body || text.find('\0') != std::string::npos)
    return Error(Code::InvalidArgument, "the value is not text", "Keep a binary file in base64.");
  return body;
}

std::string secrets_table(const Value::List& items) {
  std::vector<std::vector<std::string>> rows{{"NAME", "SOURCE", "VERSION", "UPDATED"}};
  for (const Value& item : items) {
    const std::int64_t version = item.int_or("version", 0);
    rows.push_back({printable(item.string_or("name", "")), printable(item.string_or("source", "")),
                    version > 0 ? std::to_string(version) : "-",
                    printable(item.string_or("updated_at", "-"))});
  }
  return table_text(rows);
}

template <bool rotates>
Result<int> write_secret(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Value body, read_secret_value(session, arguments));
  if (!rotates) EZ_TRY(create_data_directory(session, arguments));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->post(secret_target(arguments) + (rotates ? "/rotate" : ""), body));
  return session.print_answer(
      arguments, answer,
      arguments.text("NAME") + " is set (version " + std::to_string(answer.int_or("version", 0)) + ").\n");
}

Result<int> list_secrets(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value::List items, list_all(*api, "/v1/secrets", kMaxListedSecrets));
  return session.print_answer(
      arguments, Value::Map{{"items", items}},
      items.empty() ? "No secrets. `ez secrets set NAME` adds one.\n" : secrets_table(items));
}

Result<int> show_secret(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->get(secret_target(arguments)));
  return session.print_answer(arguments, answer, secrets_table(Value::List(1, answer)));
}

Result<int> remove_secret(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->remove(secret_target(arguments)));
  return session.print_answer(arguments, answer, arguments.text("NAME") + " is removed.\n");
}

Result<int> rekey_secrets(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer, api->post("/v1/secret-store/rekey", Value::Map{}));
  return session.print_answer(
      arguments, answer,
      "The store is sealed with key " + std::to_string(answer.int_or("key_version", 0)) + ".\n");
}

Result<int> use_transit_key(Session& session, const Arguments& arguments) {
  const std::string operation = arguments.text("OPERATION");
  const bool takes_bytes = operation == "encrypt" || operation == "sign";
  if (!takes_bytes && operation != "decrypt" && operation != "rewrap")
    return Error(Code::InvalidArgument, "OPERATION is encrypt, decrypt, rewrap or sign");
  EZ_ASSIGN(const std::string input,
            read_secret_input(arguments, takes_bytes ? kMaxSecretInput : kMaxTransitInput));
  Value body;
  body.set(takes_bytes ? "plaintext" : "ciphertext",
           takes_bytes ? to_base64(input) : trimmed(as_text(input)));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value answer,
            api->post("/v1/transit/" + encode(arguments.text("KEY")) + "/" + operation, body));
  const std::string text =
      operation == "decrypt"
          ? from_base64(answer.string_or("plaintext", "")).value_or("")
          : printable(answer.string_or("ciphertext", answer.string_or("signature", ""))) + "\n";
  return session.print_answer(arguments, answer, text);
}

}  // namespace

std::vector<Command> secrets_commands() {
  return {
      {"secrets set",
       "Set a secret: typed, piped in, or from a file",
       "  ez secrets set npm-token\n  ez secrets set deploy-key --from-file id_ed25519\n",
       {kSecretFile, kSecretRandom, kSecretJson},
       {kSecretName},
       true,
       write_secret<false>,
       WhenIdle::kStart},
      {"secrets list",
       "List the secrets of a namespace",
       "  ez secrets list\n",
       {kSecretJson},
       {},
       true,
       list_secrets,
       WhenIdle::kStart},
      {"secrets show",
       "Show source, version and time of a secret, never its value",
       "  ez secrets show npm-token\n",
       {kSecretJson},
       {kSecretName},
       true,
       show_secret,
       WhenIdle::kStart},
      {"secrets rotate",
       "Replace the value of a secret for attempts to come",
       "  ez secrets rotate npm-token\n  ez secrets rotate cookie-key --random\n",
       {kSecretFile, kSecretRandom, kSecretJson},
       {kSecretName},
       true,
       write_secret<true>,
       WhenIdle::kStart},
      {"secrets remove",
       "Remove a secret",
       "  ez secrets remove npm-token\n",
       {kSecretJson},
       {kSecretName},
       true,
       remove_secret,
       WhenIdle::kStart},
      {"secrets rekey",
       "Seal the store with a new key, under the present master key",
       "  ez secrets rekey\n",
       {kSecretJson},
       {},
       true,
       rekey_secrets,
       WhenIdle::kStart},
      {"secrets transit",
       "Encrypt, decrypt, rewrap or sign with a key that stays in Vault",
       "  ez secrets transit sign releases --from-file SHA256SUMS\n",
       {kSecretFile, kSecretJson},
       {{"OPERATION", "encrypt, decrypt, rewrap or sign"},
        {"KEY", "one of secrets.transit in security.yaml"}},
       true,
       use_transit_key,
       WhenIdle::kStart},
  };
}

}  // namespace ez::cli
