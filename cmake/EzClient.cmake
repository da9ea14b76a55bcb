# The client: `ez` without server and worker, made of what needs nothing but POSIX (ADR 151).
# EZ_PORTABLE is defined, and sources *_portable.cc stand in for *_linux.cc; on Linux too, where tests run it.

# ez_client_part(<module> <glob>... [BUT <glob>...]): the sources of a module that the client has.
function(ez_client_part module)
  cmake_parse_arguments(P "" "" "BUT" ${ARGN})
  list(APPEND P_BUT *_test.cc *_linux.cc)
  list(TRANSFORM P_UNPARSED_ARGUMENTS PREPEND ${CMAKE_SOURCE_DIR}/src/*/${module}/)
  list(TRANSFORM P_BUT PREPEND ${CMAKE_SOURCE_DIR}/src/*/${module}/)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${P_UNPARSED_ARGUMENTS})
  file(GLOB_RECURSE others ${P_BUT})
  list(REMOVE_ITEM sources ${others})
  ez_unity(units ez_${module} ${sources})
  file(MAKE_DIRECTORY ${EZ_ROOTS}/${module}.gen/${module})
  add_library(ez_${module} OBJECT ${units})
  target_link_libraries(ez_${module} PRIVATE client_libraries)
  target_precompile_headers(ez_${module} REUSE_FROM headers_client)
  target_link_libraries(ez PRIVATE ez_${module})
  add_dependencies(objects ez_${module})
endfunction()

add_library(client_libraries INTERFACE)
target_include_directories(client_libraries INTERFACE src/foundation src/engine src/work src/integrations src/server src/program)
target_compile_definitions(client_libraries INTERFACE EZ_PORTABLE)
find_package(Boost 1.81 CONFIG REQUIRED)
find_package(CLI11 REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_path(TOML_HEADERS toml++/toml.h REQUIRED)
target_include_directories(client_libraries SYSTEM INTERFACE ${TOML_HEADERS})
find_package(PkgConfig REQUIRED)
pkg_check_modules(OTHERS REQUIRED IMPORTED_TARGET libcurl>=7.88 re2 yaml-0.1 libzstd)
target_link_libraries(client_libraries INTERFACE Boost::headers CLI11::CLI11 OpenSSL::SSL PkgConfig::OTHERS Threads::Threads)
if(EZ_MACOS_FLAGS)  # of scripts/macos-headers: `objects` are then compiled for macOS, on Linux
  target_compile_options(client_libraries INTERFACE ${EZ_MACOS_FLAGS})
endif()

ez_precompiled(headers_client "" ${EZ_STANDARD_HEADERS})
target_link_libraries(headers_client PRIVATE client_libraries)

add_custom_target(objects)
add_executable(ez)
target_link_libraries(ez PRIVATE client_libraries)
set_target_properties(ez PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
install(TARGETS ez)

ez_client_part(base *.cc BUT own_program.cc thread_turns.cc)
ez_client_part(config *.cc)
ez_client_part(expression *.cc)
ez_client_part(protocol *.cc)
ez_client_part(verdict *.cc)
ez_client_part(prompts *.cc)
ez_client_part(orchestration *.cc BUT cadence.cc time_zone.cc)  # macOS has no std::chrono::time_zone
ez_client_part(security *.cc BUT audit_log.cc)
ez_client_part(storage zstd_stream.cc)
ez_client_part(http chunked.cc client.cc curl_handle.cc endpoint.cc markup.cc message.cc parser.cc problem.cc proxy.cc sse_client.cc
               tls.cc tls_files.cc transfers.cc upgrade.cc url.cc wire.cc)
ez_client_part(models glob.cc ready_made.cc)
ez_client_part(personal *.cc)
ez_client_part(jobs applied.cc stored_workflow.cc)
ez_client_part(mcp *.cc)
ez_client_part(project product_guess.cc project.cc trees.cc)
ez_client_part(sandbox files.cc machine.cc process.cc process_portable.cc system_program.cc
               tool_*.cc)
ez_client_part(git file_lock.cc git.cc git_locks.cc git_lookup.cc spool.cc)
ez_client_part(languages syntax.cc
               dependencies.cc ecosystem.cc installer.cc packages.cc products.cc runners.cc toolchain.cc  # of each folder that has them
               commands.cc foreign_yaml.cc make.cc recipes.cc scripts.cc sessions.cc
               checkout.cc installed*.cc registries.cc settings_source.cc version_range.cc
               file_tree.cc manifests.cc projects.cc step_tools.cc test_results.cc text.cc)
ez_client_part(checks check_text.cc protected_paths.cc)
# Each command that is left out here has its line in cli/needs_linux_portable.cc.
ez_client_part(cli *.cc BUT apply.cc local_models.cc run_checks.cc compare_history.cc history/*.cc hook_run.cc hook_turn.cc
               agent.cc bench*.cc clean.cc do.cc do_*.cc doctor*.cc down.cc environment*.cc flaky.cc goal_start.cc goal_files.cc mcp.cc new.cc new_*.cc operator.cc own_secrets.cc prices.cc
               forge_watch.cc pull_request_target.cc queue_bench.cc rollback.cc test.cc up.cc upgrade.cc validate.cc)
ez_client_part(app main_portable.cc)
target_compile_definitions(ez_app PRIVATE EZ_VERSION="${EZ_VERSION}")
include(src/foundation/config/embedded.cmake)
include(src/engine/prompts/embedded.cmake)
include(src/engine/orchestration/embedded.cmake)
include(src/server/mcp/embedded.cmake)
include(src/program/cli/embedded.cmake)
