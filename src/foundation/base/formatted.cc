#include "base/formatted.h"

namespace ez {

std::string formatted_arguments(std::string_view format, std::format_args arguments) {
  return std::vformat(format, arguments);
}

}  // namespace ez
