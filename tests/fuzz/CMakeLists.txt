# Fuzzers: <name>_fuzz.cc with its seeds in corpus/<name>/. scripts/fuzz builds and runs them.
# Other builds can only compile them, which CI does, so that a changed interface is noticed.
add_custom_target(fuzzer_objects)

# ez_fuzzer(<name> [<module>...] [PARTS <glob>...] [LIBS <lib>...])
# PARTS are sources below a wing of src/, for a parser whose module would bring much of the program with it.
function(ez_fuzzer name)
  cmake_parse_arguments(F "" "" "PARTS;LIBS" ${ARGN})
  file(GLOB roots ${EZ_ROOTS}/*)
  if(NOT EZ_SANITIZE MATCHES "fuzzer")
    add_library(${name}_fuzz OBJECT EXCLUDE_FROM_ALL ${name}_fuzz.cc)
    ez_level(${name}_fuzz test)
    ez_use_modules(${name}_fuzz base ${F_UNPARSED_ARGUMENTS})
    target_include_directories(${name}_fuzz PRIVATE ${roots})
    add_dependencies(fuzzer_objects ${name}_fuzz)
    return()
  endif()
  ez_sources_matching(parts ${F_PARTS})
  list(FILTER parts EXCLUDE REGEX "_test\\.cc$")
  ez_suite(${name}_fuzz NO_TEST MODULES base ${F_UNPARSED_ARGUMENTS} LIBS ${F_LIBS} SOURCES ${name}_fuzz.cc)
  if(parts)
    ez_unity(units ${name}_parts ${parts})
    target_sources(${name}_fuzz PRIVATE ${units})
    target_include_directories(${name}_fuzz PRIVATE ${roots})
  endif()
  target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
endfunction()

ez_fuzzer(json)
ez_fuzzer(expression expression)
ez_fuzzer(workflow expression orchestration)
ez_fuzzer(log log)
ez_fuzzer(http security http)
ez_fuzzer(dialect security http telemetry models)
ez_fuzzer(snapshot expression orchestration core)
ez_fuzzer(commands expression orchestration core)
ez_fuzzer(time orchestration)
ez_fuzzer(shell languages)
ez_fuzzer(git_wire git)
ez_fuzzer(settings PARTS cli/mcp_install/outline.cc)
ez_fuzzer(specs orchestration PARTS planning/specs/*.cc)
ez_fuzzer(ci languages PARTS project/ci/expressions.cc project/ci/git*.cc project/ci/jobs.cc)
ez_fuzzer(check_output languages LIBS expat
  PARTS checks/results/*_reader.cc checks/compare/diagnostics.cc checks/reading/coverage.cc)
ez_fuzzer(queries config telemetry
  PARTS knowledge/cypher/lexer.cc knowledge/cypher/parser*.cc knowledge/cypher/printer.cc
        knowledge/cypher/functions.cc knowledge/cypher/values.cc knowledge/similarity/vectors.cc
        observability/alerts/query*.cc)
ez_fuzzer(agent_events sandbox
  PARTS runners/cli_events.cc runners/claude_events.cc runners/codex_events.cc runners/gemini_events.cc
        runners/attempt_log.cc runners/logged_input.cc runners/transcript.cc
        workplace/log_spool.cc workplace/secret_mask.cc workplace/secret_forms.cc)
