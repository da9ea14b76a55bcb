#include "http/preview_host.h"

#include "base/ascii.h"

namespace ez::http {

std::string preview_name_of(const Headers& headers) {
  const std::string_view host = headers.find("host").value_or("");
  const std::size_t dot = host.find('.'), dash = host.find('-');
  if (dot == host.npos || dash > dot || dash < 2 || dot - dash - 1 != kPreviewTagDigits) return "";
  std::string name = lower(host.substr(0, dot));
  const bool fits = name.front() == 'r' && name.find_first_not_of("0123456789", 1) == dash &&
                    name.find_first_not_of("0123456789abcdef", dash + 1) == name.npos;
  return fits ? name : "";
}

}  // namespace ez::http
