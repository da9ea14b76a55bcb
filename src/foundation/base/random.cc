#include "base/random.h"

#include <sys/random.h>

#include "base/check.h"

namespace ez {
namespace {

class SystemRandom final : public Random {
 public:
  std::uint64_t next() override {
    std::uint64_t value = 0;
    EZ_CHECK(::getentropy(&value, sizeof value) == 0, "getentropy gave no bytes");
    return value;
  }
};

}  // namespace

Random& system_random() {
  static SystemRandom random;
  return random;
}

}  // namespace ez
