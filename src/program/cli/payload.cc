#include "cli/payload.h"

#include "cli/saved_text.h"
#include "cli/typed_value.h"

namespace ez::cli {

Result<Value> read_json_option(const std::string& option, const std::string& text, std::ostream& warnings) {
  EZ_ASSIGN(const GivenText given, read_given(text, 4 * 1024 * 1024));
  auto value = read_typed_json(given.text, option, warnings);
  if (value.ok()) return value;
  return Error(Code::InvalidArgument, option + " is no JSON: " + value.error().message(),
               "A text stands in double quotes of its own: " + option + " '\"yes\"'.");
}

}  // namespace ez::cli
