# Ez Aigent: the build of the one binary `ez`, its tests and its benchmarks.
# Every module declares its dependencies with ez_module(); see cmake/EzModule.cmake.
cmake_minimum_required(VERSION 4.4)
file(READ "${CMAKE_CURRENT_SOURCE_DIR}/VERSION" EZ_VERSION)
string(STRIP "${EZ_VERSION}" EZ_VERSION)
project(ez_aigent VERSION ${EZ_VERSION} LANGUAGES C CXX)

if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
   OR (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "ez needs GCC 16 or Clang 22, and ${CMAKE_CXX_COMPILER} is version "
                      "${CMAKE_CXX_COMPILER_VERSION}; scripts/toolchain installs GCC 16.")
endif()
set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the scan reads each source once more
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
add_compile_options(-fPIE)  # libraries too: they are all linked into programs

set(EZ_SANITIZE "" CACHE STRING "Sanitizers: empty, 'address,undefined' or 'thread'")
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  option(EZ_CLIENT "Build only the command line of a client, as on other systems" OFF)
else()
  set(EZ_CLIENT ON)
endif()
option(EZ_PACKAGE "Optimise all sources and keep their line tables, as packages have them" OFF)
option(EZ_TESTS "Build unit tests, suites and benchmarks" ON)
# Several sources of a program are compiled as one unit (ez_unity in cmake/EzModule.cmake): headers are read and
# templates instantiated once, which makes a clean build about three times faster.
option(EZ_UNITY "Compile several sources as one unit" ON)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()
# Assertions of the house (EZ_CHECK) stay on in every build; NDEBUG only silences third-party ones.
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1 -DNDEBUG")
# GCC collects its garbage from 128 MB on, and finds little in a unit of ours.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
# Not optimised: that halves the build, and the unit tests take a minute longer only.
set(CMAKE_CXX_FLAGS_SANITIZE "-O0 -g1 -fno-omit-frame-pointer")

# For the demo, daily work and `make test`, and for what is only compiled to see that it compiles.
set(CMAKE_CXX_FLAGS_QUICK "-O0 -g0")

find_program(CCACHE ccache)
if(CCACHE)
  # Clones and worktrees share what is compiled, and a miss does not run the preprocessor twice.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
      CCACHE_PCH_EXTSUM=1 CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()
# Debian 13's mold cannot read the linker scripts that GCC 16 adds, so it may serve Clang only. Our C needs none of them.
list(FILTER CMAKE_C_IMPLICIT_LINK_LIBRARIES EXCLUDE REGEX "_asneeded$")
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=mold EZ_MOLD_LINKS)
if(EZ_MOLD_LINKS AND NOT APPLE)
  add_link_options($<$<LINK_LANGUAGE:CXX>:-fuse-ld=mold>)
endif()

# Builds on other machines must not depend on where the clone lives, and no machine path enters the binary.
add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}/= -ffile-prefix-map=../../=)
# Warnings are errors with the compilers that the tests use; what a newer one finds must not keep anybody from ez,
# nor a newer library from the demo.
if((EZ_CLIENT OR NOT CMAKE_BUILD_TYPE STREQUAL "Quick")
   AND "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU 16|Clang 22)\\.")
  set(EZ_WERROR -Werror)
endif()
add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-Wall> $<$<COMPILE_LANGUAGE:CXX>:-Wextra>
  $<$<CXX_COMPILER_ID:GNU>:-Wshadow=local> $<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor>
  $<$<COMPILE_LANGUAGE:CXX>:-Woverloaded-virtual> $<$<COMPILE_LANGUAGE:CXX>:${EZ_WERROR}>)
if(EZ_PACKAGE)
  # libstdc++ asks to unroll loops, and Clang warns where it cannot.
  add_compile_options($<$<CXX_COMPILER_ID:Clang>:-Wno-pass-failed>)
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  # Bytes and sums as on x86-64: a log is replayed on either.
  add_compile_options(-fsigned-char -ffp-contract=off)
endif()
if(EZ_UNITY)
  include_directories(${CMAKE_SOURCE_DIR})  # for the units only; the tidy test refuses includes that begin with src/
  # A source that is included looks like a header to GCC, where anonymous types of members would be a mistake.
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endif()
if(EZ_SANITIZE)
  add_compile_options(-fsanitize=${EZ_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${EZ_SANITIZE})
  if(EZ_SANITIZE MATCHES "undefined")
    # A third of the build for what the address sanitizer, the compiler's warnings or the processor report as well.
    add_compile_options(-fno-sanitize=null,alignment,vptr,object-size,nonnull-attribute,returns-nonnull-attribute)
  endif()
endif()
include(cmake/EzHardening.cmake)
include(cmake/EzRuntime.cmake)

find_package(Threads REQUIRED)
include(cmake/EzModule.cmake)
include(cmake/EzPrecompiled.cmake)
if(EZ_CLIENT)
  include(cmake/EzClient.cmake)
  return()
endif()

find_package(Boost 1.81 REQUIRED)
find_package(Protobuf CONFIG QUIET)  # from version 22 on, only its own files name the Abseil libraries that it needs
if(NOT Protobuf_FOUND)
  find_package(Protobuf REQUIRED)
endif()
find_package(OpenSSL REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(CURL 7.88 REQUIRED)
find_package(PkgConfig REQUIRED)
if(EZ_TESTS)
  find_package(GTest REQUIRED)
  enable_testing()
endif()

include(cmake/EzCost.cmake)
include(cmake/EzSbom.cmake)
add_subdirectory(src)
# The linker keeps the first copy of an inline function or template that it meets: that must be a fully optimised one.
get_property(hot_objects GLOBAL PROPERTY EZ_HOT_OBJECTS)
target_sources(ez PRIVATE ${hot_objects})
ez_level(ez hot)
if(EZ_TESTS)
  foreach(dir tests bench)
    if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${dir}/CMakeLists.txt")
      add_subdirectory(${dir})
    endif()
  endforeach()
endif()
