#include "http/header_list.h"

#include "http/message.h"

namespace ez::http {

std::optional<std::string_view> find_header(const HeaderList& headers, std::string_view name) {
  for (const auto& [field, value] : headers) {
    if (same_name(field, name)) return std::string_view(value);
  }
  return std::nullopt;
}

}  // namespace ez::http
