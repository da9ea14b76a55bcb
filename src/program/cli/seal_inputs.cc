#include "cli/seal_inputs.h"

#include <algorithm>
#include <set>

#include "base/clock.h"
#include "config/text.h"
#include "security/sealed_input.h"

namespace ez::cli {

Status seal_inputs(const Arguments& arguments, const orchestration::Workflow& workflow,
                   const Value& registered, Value& inputs) {
  if (!arguments.has("seal") && !arguments.has("seal-for") && !arguments.has("sign-with") &&
      !arguments.has("seal-ttl"))
    return {};
  const std::vector<std::string> names = arguments.list("seal");
  if (names.empty() || !arguments.has("seal-for") || !arguments.has("sign-with"))
    return Error(Code::InvalidArgument, "--seal, --seal-for and --sign-with go together");
  const std::int64_t life_ms = config::parse_duration_ms(arguments.text("seal-ttl", "7d")).value_or(0);
  if (life_ms <= 0 || life_ms > security::kMaxSealedLifeMs)
    return Error(Code::InvalidArgument, "--seal-ttl is a time of at most 30d");
  EZ_ASSIGN(const security::Jwk worker, security::read_key_file(arguments.text("seal-for")));
  EZ_ASSIGN(const security::Jwk signer, security::read_key_file(arguments.text("sign-with")));
  for (const std::string& name : std::set(names.begin(), names.end())) {
    const bool is_text =
        std::any_of(workflow.inputs.begin(), workflow.inputs.end(), [&name](const auto& input) {
          return input.name == name && input.type == orchestration::InputType::kString;
        });
    const Value* given = inputs.find(name);
    if (!is_text || given == nullptr || !given->is_string())
      return Error(Code::InputInvalid, "--seal names inputs of the type string that --input gives");
    const security::InputPlace place{std::string(registered.string_or("namespace", "default")), workflow.name,
                                     registered.int_or("version", 0), name};
    EZ_ASSIGN(std::string sealed, security::seal_input(given->as_string(), place,
                                                       system_clock().now_ms() + life_ms, signer, worker));
    inputs.set(name, std::move(sealed));
  }
  return {};
}

}  // namespace ez::cli
