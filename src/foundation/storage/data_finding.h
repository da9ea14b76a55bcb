// What `ez doctor` and `ez recover` say of a data directory.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace ez::storage {

enum class DataVerdict : std::uint8_t { kGood, kNotice, kBad };

struct DataFinding {
  DataVerdict verdict = DataVerdict::kGood;
  std::string subject;
  std::string text;
  std::string advice;
};

struct Recovery {
  struct Loss {
    std::string subject;
    std::string text;
    std::string consequence;
  };
  std::vector<Loss> losses;
  std::string set_aside;  // the folder with what was in the way; empty: nothing was
};

}  // namespace ez::storage
