// The server that `ez run` starts for itself: `ez up` in the background, on the data directory of the call.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/ports.h"

namespace ez::cli {

struct StartedServer {
  std::string url;
  std::int64_t pid = 0;
  bool ours = false;        // this call started it; otherwise another one did meanwhile
  std::string notice = {};  // lines for the person
};

// Starts it on a free port and returns when it is ready. It is a session of its own, so the terminal's
// signals do not reach it; its log is <data>/ez.log. Errors: what `ez up` says (DATA_DIR_UNUSABLE,
// LOG_DAMAGED …), IO_FAILED. When another process holds the directory its server is waited for, at most
// kStartWait.
// `agent_types`, `shown`: what its worker serves and its tasks see; a server that another process started
// stays as it is.
[[nodiscard]] Result<StartedServer> start_server(const std::string& data,
                                                 const std::vector<std::string>& agent_types,
                                                 const std::vector<std::string>& shown = {});

// The same on a temporary data directory, with the models of that file (empty: those of the environment). It
// stops when the calling thread ends.
[[nodiscard]] Result<StartedServer> start_private_server(const std::string& data,
                                                         const std::string& agent_type,
                                                         const std::string& models_file);

// What becomes of a server that this call started: it stops, unless runs need it. `standing`: a run that
// waits for a person and needs none meanwhile; empty: none. `keep`: without a look. `say` tells the person
// when it goes on, and what went wrong.
struct EndOfServer {
  std::string data;
  std::string standing;
  bool keep = false;
  std::function<void(const std::string&)> say;
};
void end_own_server(const StartedServer& server, Api* api, const EndOfServer& end);

// Asks the process to stop and waits until it is gone. SERVER_BUSY when it is not gone in time.
[[nodiscard]] Status stop_server(std::int64_t pid);

// A server holds the directory's lock for a while before and after it can be found. Waits until the lock is
// free or a server is found. DATA_DIR_LOCKED when neither happens in time.
[[nodiscard]] Status await_data_directory(const std::string& data);

}  // namespace ez::cli
