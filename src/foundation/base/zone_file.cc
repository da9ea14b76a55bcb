#include "base/zone_file.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>

namespace ez {

Result<std::string> read_zone_file(const std::string& name, std::size_t most) {
  const char* given = std::getenv("TZDIR");  // NOLINT(concurrency-mt-unsafe): nobody sets it while ez runs
  const std::string directory = given != nullptr && *given != '\0' ? given : "/usr/share/zoneinfo";
  std::ifstream file(directory + "/" + name, std::ios::binary);
  std::string bytes(most + 1, '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(std::max<std::streamsize>(file.gcount(), 0)));
  if (!bytes.empty()) return bytes;
  return Error(Code::InvalidArgument, "there is no time zone " + name + " in " + directory,
               "Names are those of tzdata, for example Europe/Berlin or UTC; the package tzdata holds them.");
}

}  // namespace ez
