// One call of `ez`: the ports, where output goes, and how the server is found.
//
// Server: --server, EZ_SERVER, else <data>/server.json. Token: --token-file, EZ_TOKEN, else <data>/token.
// After `ez login`, its server and session count too (cli/logins.h).
// Namespace: --namespace, EZ_NAMESPACE, else the only one in which the account has roles, else default.
// Data directory: --data, EZ_DATA, else $XDG_STATE_HOME/ez or ~/.local/state/ez.
#pragma once

#include <memory>
#include <ostream>
#include <string>
#include <utility>

#include "base/result.h"
#include "base/value.h"
#include "cli/arguments.h"
#include "cli/embedded_server.h"
#include "cli/own_shell.h"
#include "cli/ports.h"

namespace ez::cli {

// What connect() does when no server is named and none runs on the data directory.
enum class WhenIdle {
  kRefuse,
  kRead,    // reads the data directory itself; nothing changes
  kStart,   // starts a server there; end_started() stops it unless runs need it
  kCreate,  // the same, also where none has ever run
};

class Session {
 public:
  Session(const Ports& given, std::ostream& output, std::ostream& errors, WhenIdle idle = WhenIdle::kRefuse)
      : ports(given), out(output), err(errors), when_idle(idle) {}

  const Ports& ports;
  std::ostream& out;
  std::ostream& err;
  WhenIdle when_idle;  // of the command that runs

  // Absolute. INVALID_ARGUMENT when there is no home directory either.
  [[nodiscard]] static Result<std::string> data_dir(const Arguments& arguments);
  // --namespace, else what a workflow file says, else EZ_NAMESPACE, else empty.
  [[nodiscard]] static std::string name_space(const Arguments& arguments, std::string_view of_file = "");
  // SERVER_UNREACHABLE when no server is named and none runs on the data directory.
  [[nodiscard]] static Result<config::Endpoint> endpoint(const Arguments& arguments);
  [[nodiscard]] Result<std::unique_ptr<Api>> connect(const Arguments& arguments);
  // The same; a server that it starts serves these agent types, and shows these paths to its tasks.
  [[nodiscard]] Result<std::unique_ptr<Api>> connect(const Arguments& arguments,
                                                     const std::vector<std::string>& agent_types,
                                                     const std::vector<std::string>& shown);
  // Null when no server is named and none runs on the data directory.
  [[nodiscard]] Result<std::unique_ptr<Api>> connect_if_running(const Arguments& arguments) const;
  // All requests are in the endpoint's namespace.
  [[nodiscard]] Result<std::unique_ptr<Api>> connect(const config::Endpoint& endpoint,
                                                     const WorkerNeeds& needs = {}) const;

  // For --json: each writes one line and gives kExitOk.
  int print_json(const Value& value);
  int print_items(const Value::List& items);  // as {"items": […]}
  // The answer with --json, otherwise the text.
  int print_answer(const Arguments& arguments, const Value& answer, const std::string& text);

  // No server runs: connect() reads the data directory, and nothing in it moves.
  [[nodiscard]] bool reads_data() const { return reads_data_; }
  // Says on standard error that a live run stands still for that reason, once.
  void say_nothing_moves();
  // After the command: the server that connect() started goes on only while runs need it.
  void end_started(const Arguments& arguments);
  void keep_started() { keeps_started_ = true; }  // whatever runs need

 private:
  bool reads_data_ = false;
  bool said_nothing_moves_ = false;
  bool keeps_started_ = false;
  StartedServer started_;
};

// A command: data, and the function that does it. The function gives the exit status; an Error is printed and
// gives the one of the catalogue.
struct Command {
  std::string_view path;      // "run", "workflow validate"
  std::string_view summary;   // one line
  std::string_view examples;  // lines
  std::vector<OptionSpec> options;
  std::vector<OperandSpec> operands;
  bool remote = false;  // talks to a server: gets --server, --token-file and --data
  Result<int> (*run)(Session&, const Arguments&) = nullptr;  // none: it needs Linux, and this is the client
  WhenIdle when_idle = WhenIdle::kRefuse;
};

// NEEDS_LINUX, of the client: "`what` needs Linux".
[[nodiscard]] Error needs_linux(std::string_view what);

inline constexpr int kExitOk = 0;
inline constexpr int kExitNegative = 1;
inline constexpr int kExitInterrupted = 130;

// Every page of a list endpoint, at most `most` items. `target` may have a query.
[[nodiscard]] Result<Value::List> list_all(Api& api, const std::string& target, std::size_t most);

// One part of a path or a query value.
[[nodiscard]] std::string encode(std::string_view text);
[[nodiscard]] std::string run_target(std::string_view run, std::string_view rest = "");
[[nodiscard]] std::string task_target(std::string_view run, std::string_view task,
                                      std::string_view rest = "");

}  // namespace ez::cli
