#include "checks/probes/example_script.h"

#include <charconv>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/sha256.h"
#include "base/split.h"
#include "expression/expression.h"

namespace ez::agents::checks {
namespace {

constexpr std::string_view kExampleWord = "@example";
constexpr std::size_t kMaxExampleName = 240;

}  // namespace

Result<ExampleScript> split_examples(std::string_view script) {
  ExampleScript out;
  for (std::string_view rest = strip(script); !rest.empty();) {
    const std::string_view line = take_until(rest, '\n');
    if (line.substr(0, line.find_first_of(" \t\r:")) == kExampleWord) {
      const std::string_view name = strip(line.substr(kExampleWord.size()), " \t\r:");
      out.examples.push_back({clipped(printable(name), kMaxExampleName), ""});
    } else {
      (out.examples.empty() ? out.setup : out.examples.back().body).append(line) += '\n';
    }
  }
  for (auto& [name, body] : out.examples) {
    body = std::string(strip(body));
    if (name.empty() || body.empty())
      return Error(Code::InvalidArgument, "`@example " + name + "` needs a name, and commands below it");
    if (out.setup.size() + body.size() > kMaxProbeBytes)
      return Error(Code::InvalidArgument, "`@example " + name + "` and its setup are longer than 16 KiB");
  }
  return out;
}

ExampleBatch::ExampleBatch(std::string_view setup, const std::vector<std::string_view>& bodies)
    : count_(bodies.size()), script_("exec 2>&1 < /dev/null\neval ") {
  std::string all(setup);
  for (const std::string_view body : bodies) all += body;
  mark_ = "[ez-" + sha256_hex(all).substr(0, 12) + "-";
  // The number is an argument, so a trace of the command is no mark.
  const std::string print = "printf '\\n" + mark_ + "%d %d]\\n' ";
  append_shell_word(script_, setup);
  script_ += "\nset +e\n" + print + "0 0\n";
  for (std::size_t i = 0; i < count_; ++i) {
    append_shell_word(script_ += "(set -e; eval ", bodies[i]);
    script_ += ")\n" + print + std::to_string(i + 1) + " $?\n";
  }
}

std::vector<ExampleBatch::Ended> ExampleBatch::read(std::string_view output) const {
  std::vector<Ended> all;
  for (std::size_t i = 0; i <= count_; ++i) {
    const std::string mark = mark_ + std::to_string(i) + " ";
    const std::size_t at = output.find(mark);
    if (i > 0) all.push_back({std::nullopt, strip(output.substr(0, at), "\n")});
    if (at == output.npos) break;
    output.remove_prefix(at + mark.size());
    const std::string_view digits = take_until(output, ']');
    int status = 1;
    std::from_chars(digits.data(), digits.data() + digits.size(), status);
    if (i > 0) all.back().status = status;
  }
  return all;
}

}  // namespace ez::agents::checks
