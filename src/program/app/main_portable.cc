// The client: the command line without server and worker, for systems other than Linux.
#include "cli/api_over_http.h"
#include "cli/command_line.h"

int main(int argc, char** argv) {
  ez::cli::Ports ports;
  ports.connect = ez::cli::api_over_http;
  ports.version = EZ_VERSION;
  return ez::cli::run_command_line(argc, argv, ports);
}
