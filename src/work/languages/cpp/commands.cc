// The tools of C and C++. A CI's own CMake commands depend on its compilers, so the detected ones are used.
#include "languages/commands.h"

namespace ez::languages::cpp {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"cpp", "*.c *.cc *.cpp *.cxx *.h *.hpp *.cmake CMakeLists.txt"};
  out.tools = {
      {kFormat, R"(clang-format\S*.* --dry-run)"}, {kLint, "cppcheck|cpplint"}, {kLeftOut, "conan|vcpkg"}};
  return out;
}

}  // namespace ez::languages::cpp
