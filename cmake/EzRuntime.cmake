# Every program carries the runtime of the GCC that it was compiled against, and runs where the system's is older (ADR 350).
if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux" OR EZ_MACOS_FLAGS)
  return()
endif()
set(runtime_folders ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES})

# Clang looks for GCC in /usr only. Where that one is too old, it takes the library of the g++ on PATH.
set(GCC_16_FOLDER "/gcc/[^/;]+/(1[6-9]|[2-9][0-9])[.0-9]*(;|$)")
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT runtime_folders MATCHES "${GCC_16_FOLDER}")
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc OUTPUT_STRIP_TRAILING_WHITESPACE)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  if(NOT gcc_folder MATCHES "${GCC_16_FOLDER}")
    message(FATAL_ERROR "Clang needs the standard library of GCC 16: put its g++ on PATH, or run scripts/toolchain.")
  endif()
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:--gcc-install-dir=${gcc_folder}>)
  add_link_options($<$<LINK_LANGUAGE:CXX>:--gcc-install-dir=${gcc_folder}>)
  execute_process(COMMAND g++ -print-file-name=libstdc++.a OUTPUT_VARIABLE libstdcxx OUTPUT_STRIP_TRAILING_WHITESPACE)
  cmake_path(GET libstdcxx PARENT_PATH library_folder)
  set(runtime_folders ${gcc_folder} ${library_folder})
endif()

# A GCC that was configured for glibc before 2.30, such as conda-forge's, times every wait by the wall clock. Setting that
# clock back would then stop the server for as long.
add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1 _GLIBCXX_USE_PTHREAD_MUTEX_CLOCKLOCK=1
                        _GLIBCXX_USE_PTHREAD_RWLOCK_CLOCKLOCK=1)

set(EZ_RUNTIME)  # the two archives, for the bill of materials
foreach(name libstdc++.a libgcc.a)
  unset(archive)
  find_file(archive ${name} PATHS ${runtime_folders} NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH NO_CACHE)
  if(NOT archive)
    message(FATAL_ERROR "${CMAKE_CXX_COMPILER} has no ${name}: install GCC's static libraries, or run scripts/toolchain.")
  endif()
  list(APPEND EZ_RUNTIME ${archive})
  # Before the libgcc_s that the compiler adds, so that only the unwinder comes from there. A second unwinder, as
  # -static-libgcc links it, aborts when an exception passes through a shared library.
  string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " \"${archive}\"")
endforeach()

# protobuf and RE2 load the system's libstdc++. Neither it nor they may bind to a part of ours.
add_link_options($<$<LINK_LANGUAGE:CXX>:-static-libstdc++> LINKER:--exclude-libs,libstdc++.a
                 LINKER:--version-script=${CMAKE_CURRENT_LIST_DIR}/runtime.map)
