// The changes to a library's public functions that break their callers, by each language's query
// `signatures`. The captures are listed in docs/contributing/languages.md. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ez::languages {

struct BrokenSignature {
  std::string name;  // with its class
  std::string bare_name;
  std::string before;        // its parameters, and its result where callers depend on that
  std::string after;         // empty: it is gone from this file
  std::string effect;        // "`upper` has moved, so callers that pass it by position break"
  std::int64_t line = 0;     // in the new text
  bool needs_entry = false;  // it is public only if the package's entry file has it
};

// A function with a syntax error in or around its signature is left out.
[[nodiscard]] std::vector<BrokenSignature> broken_signatures(std::string_view path, std::string_view before,
                                                             std::string_view after);

}  // namespace ez::languages
