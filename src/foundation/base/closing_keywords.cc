#include "base/closing_keywords.h"

#include <re2/re2.h>

namespace ez {

std::string without_closing_keywords(std::string_view text) {
  static const RE2 closing(R"(((?:\b|_)(?i:(?:clos|resolv)(?:e[sd]?|ing)|fix(?:e[sd]|ing)?|)"
                           R"((?:implement|reopen)(?:s|ed|ing)?)[*_:]*))"
                           R"((\s+(?i:issues?\s+)?(?:\S*?(?:[#!]|(?i:g[hl]-|issue:)|)"
                           R"(/(?:issues|incident|work_items|pulls?)/))\d))");
  std::string out(text);
  RE2::GlobalReplace(&out, closing, R"(\1 ref.\2)");
  return out;
}

}  // namespace ez
