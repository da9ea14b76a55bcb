// ez open: the console in the browser, signed in.
//
// The token goes into the fragment of the address, which browsers send to nobody. It must not stand in the
// arguments of a program either, where every user of the machine can read it: so the browser is given a page
// of the data directory, readable for its owner only, that leads on to the address.
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <fstream>

#include "base/environment_text.h"
#include "cli/background_child.h"
#include "cli/commands/commands.h"
#include "cli/server_file.h"
#include "http/markup.h"
#include "sandbox/process.h"

namespace ez::cli {
namespace {

constexpr std::string_view kConsoleFile = "/console.html";

// The port has checked the file when it connected.
std::string token_of(const config::Endpoint& endpoint) {
  std::string token = endpoint.token;
  if (token.empty()) {
    std::ifstream file(endpoint.token_file);
    std::getline(file, token);
  }
  return token;
}

std::string address_of(const config::Endpoint& endpoint, const std::string& run) {
  std::string address = endpoint.url;
  while (address.ends_with('/')) address.pop_back();
  address += run.empty() ? "/" : "/runs/" + encode(run);
  if (!endpoint.name_space.empty()) address += "?namespace=" + encode(endpoint.name_space);
  return address;
}

std::string page_to(const std::string& address) {
  return "<!doctype html>\n<meta charset=\"utf-8\">\n<meta name=\"referrer\" content=\"no-referrer\">\n"
         "<meta http-equiv=\"refresh\" content=\"0;url=" +
         http::escape_attribute(address) + "\">\n<title>Ez Aigent</title>\n<a href=\"" +
         http::escape_attribute(address) + "\">Open the console</a>\n";
}

// The program that shows a page to the person who typed this; empty where there is no screen.
std::string browser() {
  const char* path = std::getenv("PATH");
  const std::string_view where = path == nullptr ? "/usr/local/bin:/usr/bin:/bin" : path;
  if (const std::string wanted = environment_text("BROWSER"); !wanted.empty()) {
    return wanted.starts_with('/') ? wanted : agents::find_program(wanted, where);
  }
#ifdef __APPLE__
  if (environment_text("SSH_CONNECTION").empty()) return "/usr/bin/open";
#endif
  if (environment_text("DISPLAY").empty() && environment_text("WAYLAND_DISPLAY").empty()) return "";
  for (const std::string_view name : {"xdg-open", "wslview", "x-www-browser", "firefox", "chromium"}) {
    if (std::string found = agents::find_program(name, where); !found.empty()) return found;
  }
  return "";
}

Status start(std::string program, std::string page) {
  char* argv[] = {program.data(), page.data(), nullptr};
  const pid_t child = ::fork();
  if (child < 0) return system_error(Code::IoFailed, Code::IoFailed, "fork", errno);
  if (child == 0) {
    leave_terminal();
    ::execv(argv[0], argv);
    ::_exit(127);
  }
  return {};
}

Result<int> run_open(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));  // may renew the token
  EZ_ASSIGN(const config::Endpoint endpoint, Session::endpoint(arguments));
  const std::string run = arguments.text("RUN");
  // Whether the server answers, lets the caller in and knows the run is said here, not in the browser.
  EZ_ASSIGN(const Value found, api->get(run.empty() ? "/v1/status" : run_target(run, "?tasks=false")));
  const std::string address =
      address_of(endpoint, run.empty() ? "" : std::string(found.string_or("id", run)));
  const std::string signed_in = address + "#token=" + encode(token_of(endpoint));
  session.keep_started();
  if (arguments.has("print")) {
    session.out << signed_in << "\n";
    return kExitOk;
  }
  const std::string program = browser();
  if (program.empty()) {
    session.out
        << "There is no browser here. This address signs in whoever has it, so keep it to yourself:\n\n  "
        << signed_in << "\n\n";
    return kExitOk;
  }
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  const std::string page = data + std::string(kConsoleFile);
  EZ_TRY(write_private_file(page, page_to(signed_in)));
  EZ_TRY(start(program, "file://" + page));
  session.out << "opened " << address << "\n";
  return kExitOk;
}

}  // namespace

Command open_command() {
  return {"open",
          "Open the console in the browser, signed in",
          "  ez open\n  ez open r12\n  ez open --print      # the address, for another machine\n",
          {{"--print", "", "print the address that signs in, and open nothing"}},
          {{"RUN", "the run to show; without it, everything", false}},
          true,
          run_open,
          WhenIdle::kCreate};
}

}  // namespace ez::cli
