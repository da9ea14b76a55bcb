#include "base/name_list.h"

#include "base/shortened.h"

namespace ez {

std::string name_list(const std::vector<std::string>& names) {
  std::string out;
  for (std::size_t i = 0; i < names.size() && i < kMaxListedNames; ++i)
    out += (i == 0 ? "" : ", ") + shortened(names[i], 300);
  if (names.size() > kMaxListedNames)
    out += " and " + std::to_string(names.size() - kMaxListedNames) + " more";
  return out;
}

Value name_values(const std::vector<std::string>& names) {
  constexpr std::size_t kRoom = 1'500;
  Value::List out;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < names.size() && i < kMaxListedNames; ++i) {
    std::string name = shortened(names[i], 300);
    bytes += name.size();
    if (bytes > kRoom) break;
    out.emplace_back(std::move(name));
  }
  return out;
}

}  // namespace ez
