// The tools of C and C++.
#include "languages/commands.h"

namespace ez::languages::cpp {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"cpp", "*.c *.cc *.cpp *.cxx *.h *.hpp *.cmake CMakeLists.txt"};
  out.tools = {{kFormat, R"(clang-format\S*.* --dry-run)"},
               {kLint, R"(cppcheck|cpplint|(?:run-)?clang-tidy\S*)"},
               {kTest, "ctest|meson test|(?:ninja|cmake --build).* (?:test|check)|cmake --workflow"},
               {kLeftOut,
                "conan|vcpkg|cpack|ccache -.*|lcov|gcov|gcovr|genhtml|ldconfig|cmake --install"
                "|(?:ninja|meson|cmake --build).* install"},
               {kCompile, R"(cmake|meson|ninja|configure|autoreconf|autoconf|automake|autogen\.sh|ar|ranlib)"
                          R"(|(?:g?cc|[cg]\+\+|clang(?:\+\+)?)(?:-\d+)?)"}};
  return out;
}

}  // namespace ez::languages::cpp
