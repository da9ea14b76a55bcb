# Precompiled headers that ccache can share between clones.

# Parsed once for each level instead of once for each unit. Headers of the tree do not belong here.
set(EZ_STANDARD_HEADERS <algorithm> <array> <atomic> <charconv> <chrono> <cmath> <condition_variable> <deque>
  <expected> <filesystem> <format> <fstream> <functional> <map> <memory> <mutex> <optional> <ranges> <set> <span> <sstream>
  <string> <string_view> <thread> <unordered_map> <variant> <vector>)

# Defines the target `name`, which precompiles the headers given after the compiler's `options`.
function(ez_precompiled name options)
  file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_compile_options(${name} PRIVATE ${options})
  target_link_libraries(${name} PRIVATE Threads::Threads)
  target_precompile_headers(${name} PRIVATE ${ARGN})
  # The result holds the path of the clone and differs each time, so ccache does not store it, and hashes this text in
  # its place. The headers inside it are still among the dependencies of each unit.
  set_target_properties(${name} PROPERTIES CXX_COMPILER_LAUNCHER "")
  foreach(suffix gch pch)
    file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${name}.dir/cmake_pch.hxx.${suffix}.sum CONTENT "${ARGN}\n")
  endforeach()
endfunction()

if(EZ_UNITY)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # Beside -MD, so that it stays out of compile_commands.json: Clang's tools do not know it.
    string(APPEND CMAKE_DEPFILE_FLAGS_CXX " -fpch-deps")
    add_compile_options(-Wno-error=invalid-pch)  # GCC then reads the headers themselves
  elseif(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # CMake also names the header itself, in a form in which ccache does not take the clone's path out.
    set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
  endif()
endif()
