// The exec relay: whatever an agent's program starts runs in another sandbox (second_sandbox.h, ADR 360).
// It is a static program, so it runs in any image and no variable makes it load a library. ez carries it.
//
//   relay launch MARK PROGRAM ARGUMENT...    in the program's sandbox
//   relay serve NAME...                      in that of its commands; NAME: a variable of the program alone
#include "sandbox/exec_relay/forwarder.h"
#include "sandbox/exec_relay/launcher.h"
#include "sandbox/exec_relay/server.h"

int main(int count, char** words) {
  namespace relay = ez::exec_relay;
  asm volatile("" : : "r"(relay::forwarded_path.data()) : "memory");  // another process writes it
  if (relay::forwarded_path[0] != '\0') relay::forward(relay::forwarded_path.data(), words);
  const std::string_view role = count > 1 ? words[1] : "";
  if (role == "launch" && count > 3) relay::Launcher(words[2]).run(words + 3);
  if (role != "serve") return 2;
  relay::serve({words + 2, words + count});
}
