#include "base/read_double.h"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <string>

namespace ez {

std::from_chars_result read_double(const char* first, const char* last, double& number) {
#ifdef EZ_PORTABLE
  return read_double_by_strtod(first, last, number);
#else
  return std::from_chars(first, last, number);
#endif
}

std::from_chars_result read_double_by_strtod(const char* first, const char* last, double& number) {
  // strtod takes more: blanks and a plus in front, and hexadecimal numbers.
  if (first == last || *first == '+' || static_cast<unsigned char>(*first) <= ' ')
    return {first, std::errc::invalid_argument};
  const std::string text(first, std::find_if(first, last, [](char c) { return c == 'x' || c == 'X'; }));
  char* end = nullptr;
  errno = 0;
  const double read = std::strtod(text.c_str(), &end);
  const char* rest = first + (end - text.c_str());
  if (rest == first) return {first, std::errc::invalid_argument};
  if (errno == ERANGE && (read == 0 || std::isinf(read))) return {rest, std::errc::result_out_of_range};
  number = read;
  return {rest, std::errc()};
}

}  // namespace ez
