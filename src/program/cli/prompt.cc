#include "cli/prompt.h"

#include <termios.h>
#include <unistd.h>

#include <iostream>

#include "cli/saved_text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kLongestAnswer = 4096;
constexpr char kControlC = 3;

bool person_types() { return ::isatty(STDIN_FILENO) == 1; }

}  // namespace

Result<std::string> prompt_line(std::ostream& err, const std::string& what) {
  if (person_types()) err << what << ": " << std::flush;
  std::string line;
  for (char c = 0; line.size() < kLongestAnswer && ::read(STDIN_FILENO, &c, 1) == 1 && c != '\n';) {
    if (c == kControlC) return Error(Code::CallCancelled, "interrupted");
    line += c;
  }
  if (line.ends_with('\r')) line.pop_back();
  if (line.empty())
    return Error(Code::InvalidArgument, what + ": nothing was given",
                 "Type it at a terminal, or give it as a line of standard input.");
  return as_text(std::move(line));
}

bool prompt_yes(std::ostream& out, const std::string& question) {
  out << question << " [y/N] " << std::flush;
  std::string line;
  std::getline(std::cin, line);
  return line == "y" || line == "yes";
}

Result<std::string> prompt_secret(std::ostream& err, const std::string& what) {
  termios before{};
  if (::tcgetattr(STDIN_FILENO, &before) != 0) return prompt_line(err, what);
  // Ctrl-C ends the line instead of the process, which would leave the terminal silent.
  termios silent = before;
  silent.c_lflag &= ~static_cast<tcflag_t>(ECHO | ISIG);
  silent.c_cc[VEOL] = kControlC;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &silent);
  auto line = prompt_line(err, what);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &before);
  err << "\n";
  return line;
}

Result<std::string> prompt_new_password(std::ostream& err) {
  EZ_ASSIGN(std::string password, prompt_secret(err, "New password"));
  if (!person_types()) return password;
  EZ_ASSIGN(const std::string again, prompt_secret(err, "The same again"));
  if (again != password)
    return Error(Code::InvalidArgument, "the two passwords differ", "Nothing was changed; try again.");
  return password;
}

}  // namespace ez::cli
