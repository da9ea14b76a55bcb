// Something that is wrong with a data directory, and what `ez recover` does about it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::datadir {

struct Fault {
  enum class Weight : std::uint8_t {
    kNotice,  // nothing of value is lost
    kBad,     // something is lost, but a start loses no more
    kBlocks,  // a start would lose or reuse something
  };
  Weight weight = Weight::kBad;
  std::string subject;
  std::string text;
  std::string loss{};                   // what going on costs
  std::vector<std::string> aside{};     // what is moved away for that, below the data directory
  std::vector<std::string> accepted{};  // the blobs and commits that are not asked for again
  std::string only_way{};               // not empty: `ez recover` cannot help, and this is what to do
};

using Faults = std::vector<Fault>;

[[nodiscard]] inline std::string named_message(const Error& error) {
  return std::string(error.name()) + ": " + error.message();
}

}  // namespace ez::datadir
