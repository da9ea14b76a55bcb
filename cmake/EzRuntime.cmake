# Every program carries the runtime of the GCC that it was compiled against, and runs where the system's is older (ADR 350).
if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  return()
endif()

set(EZ_RUNTIME)
foreach(name libstdc++.a libgcc.a)
  unset(archive)
  find_file(archive ${name} PATHS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES} NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH NO_CACHE)
  if(NOT archive)
    message(FATAL_ERROR "${CMAKE_CXX_COMPILER} has no ${name}: install GCC's static libraries, or run scripts/toolchain.")
  endif()
  list(APPEND EZ_RUNTIME ${archive})
  # Before the libgcc_s that the compiler adds, so that only the unwinder comes from there. A second unwinder, as
  # -static-libgcc links it, aborts when an exception passes through a shared library.
  string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " \"${archive}\"")
endforeach()

# protobuf and RE2 load the system's libstdc++. Neither it nor they may bind to a part of ours.
add_link_options("$<$<LINK_LANGUAGE:CXX>:-static-libstdc++>" LINKER:--exclude-libs,libstdc++.a
                 LINKER:--version-script=${CMAKE_CURRENT_LIST_DIR}/runtime.map)
