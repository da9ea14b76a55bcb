# What the compiler spends its time on (docs/adr/build.md).
#
# The release build optimises fully only the sources named here: those that run for every task, message or model call,
# or that loop over much data. All others mostly wait for I/O and get -Og, which compiles in half the time.
# With EZ_PACKAGE they get -O2 too, and ccache shares the hot objects between the two builds.
# An entry is a glob below a wing of src/; its last part matches in all subfolders.
set(EZ_HOT
  base/*.cc expression/*.cc protocol/*.cc core/*.cc telemetry/*.cc log/*.cc storage/*.cc http/*.cc engine/*.cc
  security/*.cc
  orchestration/dag.cc orchestration/graph.cc orchestration/rank.cc orchestration/labels.cc orchestration/vote.cc
  orchestration/selection/*.cc orchestration/inputs.cc orchestration/definition.cc orchestration/check_rules.cc
  orchestration/goal/goal.cc orchestration/goal/edits.cc orchestration/goal/course.cc orchestration/goal/expansion.cc
  orchestration/goal/stored_goal.cc orchestration/goal/bookkeeping.cc orchestration/goal/verification.cc
  orchestration/conversation_rules.cc source_tree.cc source_yaml.cc tree_builder.cc
  queue/embedded/*.cc queue/message.cc queue/topic.cc queue/manager_bus.cc
  models/gateway/answer.cc models/gateway/call.cc models/gateway/gateway.cc models/gateway/gatherer.cc
  models/gateway/reservation.cc models/gateway/conversations.cc models/gateway/cost_bound.cc
  models/gateway/plan.cc models/ledger/*.cc models/stream_*.cc models/edit_object.cc models/glob.cc
  cluster/log/*.cc cluster/relay/*.cc
  observability/observer.cc observability/run_*.cc observability/tracer.cc observability/otlp_writer.cc
  knowledge/follower.cc knowledge/similarity/*.cc
  api/api.cc api/context.cc api/follower.cc api/http_metrics.cc api/long_poll.cc api/permit.cc api/run_starts.cc
  api/runs.cc api/timers.cc api/work.cc api/work_request.cc
  languages/file_tree.cc project/trees.cc
  languages/syntax/tree.cc languages/syntax/query.cc line_edits.cc
  test_code.cc test_outline.cc test_cases.cc word_set.cc retired_tests.cc protected_paths.cc
  test_results.cc junit_reader.cc languages/*/runners.cc output_reader.cc
  encrypted_log.cc secret_mask.cc known_secrets.cc flow_load.cc load_client.cc)
# Exceptions inside the entries above.
set(EZ_NOT_HOT
  core/*view.cc core/why*.cc
  security/jose/*.cc security/tls/*.cc security/report*.cc security/read_policy.cc security/trial.cc
  security/security_file.cc)
# Every request passes through these modules, and they are small: more inlining pays here, and costs the build little.
set(EZ_HOTTEST base protocol http)

# The compiler's options for each level, in the release build.
set(EZ_LEVEL_cold -Og -g0)  # a backtrace still names every function, since few are inlined
set(EZ_LEVEL_hot -O2)
set(EZ_LEVEL_hottest -O3)
set(EZ_LEVEL_test -O0 -g0 -U_FORTIFY_SOURCE)  # unit tests run under the sanitizers; here they only have to be built quickly
if(EZ_PACKAGE)
  set(EZ_LEVEL_cold -O2)
endif()

# Sets `out` to the files of the entries. An entry that matches nothing is an error: a renamed file would lose its speed.
function(ez_sources_matching out)
  set(all)
  foreach(entry ${ARGN})
    file(GLOB_RECURSE found ${CMAKE_SOURCE_DIR}/src/*/${entry})
    if(NOT found)
      message(FATAL_ERROR "cmake/EzCost.cmake: no source matches ${entry}; correct or remove that entry")
    endif()
    list(APPEND all ${found})
  endforeach()
  set(${out} ${all} PARENT_SCOPE)
endfunction()

# Stays empty in the other kinds of build, which compile all sources alike.
set(EZ_HOT_SOURCES)
if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
  ez_sources_matching(EZ_HOT_SOURCES ${EZ_HOT})
  ez_sources_matching(ez_exceptions ${EZ_NOT_HOT})
  list(REMOVE_ITEM EZ_HOT_SOURCES ${ez_exceptions})
endif()

# Without units nothing is precompiled, so that such a build shows a forgotten include.
if(EZ_UNITY)
  if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
    foreach(level cold hot hottest)
      ez_precompiled(headers_${level} "${EZ_LEVEL_${level}}" ${EZ_STANDARD_HEADERS})
    endforeach()
  else()
    ez_precompiled(headers_cold "" ${EZ_STANDARD_HEADERS})
  endif()
  if(EZ_TESTS)
    ez_precompiled(headers_test "$<$<CONFIG:RelWithDebInfo>:${EZ_LEVEL_test}>" ${EZ_STANDARD_HEADERS} <gmock/gmock.h>)
    target_link_libraries(headers_test PRIVATE GTest::gmock)
  endif()
endif()

# ez_level(<target> cold|hot|hottest|test): how much the target is optimised, and the precompiled headers that fit.
function(ez_level target level)
  target_compile_options(${target} PRIVATE "$<$<CONFIG:RelWithDebInfo>:${EZ_LEVEL_${level}}>")
  if(TARGET headers_${level})
    target_precompile_headers(${target} REUSE_FROM headers_${level})
  elseif(TARGET headers_cold)
    target_precompile_headers(${target} REUSE_FROM headers_cold)
  endif()
endfunction()
