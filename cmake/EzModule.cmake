# ez_module(<name> [DEPS <module>...] [LIBS <lib>...] [TEST_LIBS <lib>...] [PROTO <file.proto>...])
#
# A folder of a wing becomes one static library `ez_<name>`. Its sources are all *.cc of the folder, its tests all
# *_test.cc (one program `<name>_tests`). Each module has an include root of its own that holds only its own folder,
# and a module compiles with its own root and those of the DEPS it lists, nothing else: an include that is not
# declared, or that points upwards, does not compile. A module may list only those before it (src/CMakeLists.txt).
#
# ez_suite(<name> [MODULES <module>...] [LIBS <lib>...] SOURCES <file>...) is the same for programs in tests/ and bench/.
set(EZ_ROOTS "${CMAKE_BINARY_DIR}/roots")

function(ez_include_root out module)
  set(${out} "${EZ_ROOTS}/${module}" "${EZ_ROOTS}/${module}.gen" PARENT_SCOPE)
endfunction()

function(ez_use_modules target)
  foreach(module ${ARGN})
    ez_include_root(root ${module})
    target_include_directories(${target} PRIVATE ${root})
    target_link_libraries(${target} PRIVATE ez_${module})
  endforeach()
endfunction()

# Sets `out` to what a target compiles instead of its sources: files that include several of them each (the groups of
# cmake/unity_groups.py), so that headers are read and templates instantiated once. A name that is defined twice in a
# group, although it was not when the build was configured, is reported by the compiler: `cmake build/quick` groups
# anew. EZ_UNITY=OFF compiles every source alone, as scripts/mutate's builds do.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
function(ez_unity out target)
  set(${out} ${ARGN} PARENT_SCOPE)
  if(NOT EZ_UNITY OR NOT ARGN)
    return()
  endif()
  execute_process(
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_SOURCE_DIR}/cmake/unity_groups.py ${CMAKE_SOURCE_DIR}
            ${CMAKE_CURRENT_BINARY_DIR}/unity/${target} ${ARGN}
    OUTPUT_VARIABLE units OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set(${out} ${units} PARENT_SCOPE)
endfunction()

function(ez_module name)
  cmake_parse_arguments(M "" "" "DEPS;LIBS;TEST_LIBS;PROTO" ${ARGN})
  foreach(dep ${M_DEPS})
    if(NOT TARGET ez_${dep})
      message(FATAL_ERROR "ez_module(${name}): ${dep} is not a module of a lower wing, or an earlier one of this wing")
    endif()
  endforeach()

  file(MAKE_DIRECTORY "${EZ_ROOTS}/${name}" "${EZ_ROOTS}/${name}.gen/${name}")
  file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}" "${EZ_ROOTS}/${name}/${name}" SYMBOLIC)

  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cc")
  set(tests ${sources})
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
  list(FILTER sources EXCLUDE REGEX "(/main|_portable)\\.cc$")  # the latter are the client's (EzClient.cmake)

  set(generated)
  set(messages)
  foreach(proto ${M_PROTO})
    get_filename_component(stem ${proto} NAME_WE)
    set(out "${EZ_ROOTS}/${name}.gen/${name}/${stem}.pb")
    add_custom_command(OUTPUT ${out}.cc ${out}.h
      COMMAND protobuf::protoc --cpp_out=${EZ_ROOTS}/${name}.gen -I ${EZ_ROOTS}/${name}
              ${EZ_ROOTS}/${name}/${name}/${proto}
      DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${proto} VERBATIM)
    list(APPEND generated ${out}.cc ${out}.h)
    set_source_files_properties(${out}.cc PROPERTIES HEADER_FILE_ONLY ON)
    string(APPEND messages "#include \"${name}/${stem}.pb.cc\"\n")
  endforeach()
  if(M_PROTO)  # one unit for all of them
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/messages.pb.cc)
    file(CONFIGURE OUTPUT ${unit} CONTENT "${messages}")
    set_source_files_properties(${unit} PROPERTIES COMPILE_OPTIONS "-w")
    list(APPEND generated ${unit})
  endif()

  # The hot sources (EzCost.cmake) need other options, and so a target of their own, whose objects join the library.
  set(cold ${sources})
  list(REMOVE_ITEM cold "" ${EZ_HOT_SOURCES})
  set(hot ${sources})
  list(REMOVE_ITEM hot "" ${cold})
  set(targets ez_${name})
  if(hot)
    ez_unity(units ez_${name}_hot ${hot})
    add_library(ez_${name}_hot OBJECT ${units} ${generated})
    list(APPEND targets ez_${name}_hot)
    set(generated $<TARGET_OBJECTS:ez_${name}_hot>)
    set_property(GLOBAL APPEND PROPERTY EZ_HOT_OBJECTS ${generated})
    if(name IN_LIST EZ_HOTTEST)
      ez_level(ez_${name}_hot hottest)
    else()
      ez_level(ez_${name}_hot hot)
    endif()
  endif()
  ez_unity(units ez_${name} ${cold})
  add_library(ez_${name} STATIC ${generated} ${units})
  ez_level(ez_${name} cold)

  foreach(target ${targets})
    ez_include_root(own ${name})
    target_include_directories(${target} PRIVATE ${own})
    foreach(dep ${M_DEPS})
      ez_include_root(root ${dep})
      target_include_directories(${target} PRIVATE ${root})
      target_link_libraries(${target} PUBLIC ez_${dep})
    endforeach()
    target_link_libraries(${target} PUBLIC ${M_LIBS} Threads::Threads)
  endforeach()
  set_property(GLOBAL APPEND PROPERTY EZ_LIBRARIES ${M_LIBS})

  if(EZ_TESTS AND tests)
    ez_unity(units ${name}_tests ${tests})
    add_executable(${name}_tests ${units})
    ez_use_modules(${name}_tests ${name} ${M_DEPS})
    target_link_libraries(${name}_tests PRIVATE GTest::gmock GTest::gtest_main ${M_TEST_LIBS})
    ez_level(${name}_tests test)
    ez_add_test(${name}_tests)
    add_dependencies(unit_tests ${name}_tests)
    set_tests_properties(${name}_tests PROPERTIES LABELS unit)  # CI runs these under the sanitizers
  endif()
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/EzEmbed.cmake)

add_custom_target(unit_tests)

# Registers a googletest program with ctest; scripts/test sums the XML reports that each run leaves behind.
function(ez_add_test target)
  add_test(NAME ${target} COMMAND ${target}
           --gtest_output=xml:${CMAKE_BINARY_DIR}/reports/${target}.xml
           WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set(limit 900)
  if(EZ_SANITIZE STREQUAL "thread")
    set(limit 3600)  # the soak part `threads` also runs the long tests that CI leaves out
  endif()
  # Frames stay on the stack, as with GCC: without optimisation nearly every call would allocate one.
  set_tests_properties(${target} PROPERTIES TIMEOUT ${limit} ENVIRONMENT
    "EZ_BINARY=${CMAKE_BINARY_DIR}/bin/ez;EZ_SOURCE_DIR=${CMAKE_SOURCE_DIR};UBSAN_OPTIONS=print_stacktrace=1;ASAN_OPTIONS=detect_leaks=1:detect_stack_use_after_return=0")
endfunction()

function(ez_suite name)
  cmake_parse_arguments(S "NO_TEST" "" "MODULES;LIBS;SOURCES" ${ARGN})
  ez_unity(units ${name} ${S_SOURCES})
  add_executable(${name} ${units})
  ez_level(${name} hot)
  ez_use_modules(${name} ${S_MODULES})
  target_link_libraries(${name} PRIVATE ${S_LIBS})
  if(NOT S_NO_TEST)
    target_link_libraries(${name} PRIVATE GTest::gmock GTest::gtest_main)
    ez_add_test(${name})
  endif()
endfunction()
