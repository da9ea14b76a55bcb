set(test_python ${CMAKE_SOURCE_DIR}/scripts/python)

# Python tests (unittest) of one folder, as one ctest test that leaves a report beside those of googletest. ctest begins
# with those that take longest (COST, in seconds), so that none is left to run alone at the end.
function(ez_python_tests name folder pattern cost)
  add_test(NAME ${name} COMMAND ${test_python} ${CMAKE_SOURCE_DIR}/tests/run_python.py
           ${CMAKE_SOURCE_DIR}/${folder} ${pattern} ${CMAKE_BINARY_DIR}/reports/${name}.xml)
  set_tests_properties(${name} PROPERTIES TIMEOUT 1500 COST ${cost} ENVIRONMENT
    "EZ_BINARY=${CMAKE_BINARY_DIR}/bin/ez;EZ_SOURCE_DIR=${CMAKE_SOURCE_DIR}")
endfunction()

foreach(dir sim cluster tidy fuzz mcp brokers)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${dir}/CMakeLists.txt")
    add_subdirectory(${dir})
  endif()
endforeach()
# A program for each group of main.txt. They start first. A group that has the name of a folder takes its tests from there.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS main.txt)
file(STRINGS main.txt groups REGEX "^\\[.*\\]$")
foreach(group ${groups})
  string(REGEX REPLACE "^.(.*).$" "\\1" group ${group})
  set(folder tests/e2e)
  if(IS_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/${group})
    set(folder tests/${group})
  endif()
  ez_python_tests(main.${group} ${folder} @${group} 2000)
endforeach()
ez_python_tests(example_tests tests/examples test_*.py 500)
set_tests_properties(example_tests PROPERTIES TIMEOUT 3000)  # a product is built and changed twice
ez_python_tests(server_tests tests/servers test_*.py 10)
ez_python_tests(provider_tests tests/provider test_*.py 10)
# A test for each file: they wait more than they work, and run beside one another.
file(GLOB files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/e2e CONFIGURE_DEPENDS e2e/test_*.py)
foreach(file ${files})
  string(REGEX REPLACE "test_(.*)\\.py" "\\1" name ${file})
  ez_python_tests(e2e_tests.${name} tests/e2e ${file} 15)
endforeach()
foreach(name addresses cheating_agents cluster cluster_stores conversations crash do environment_inputs environments
             far_workers final_check forge_faults healing judged_work knowledge_neo4j operator pull_requests sessions
             starter_django starter_products starters)
  set_tests_properties(e2e_tests.${name} PROPERTIES COST 50)
endforeach()
set_tests_properties(e2e_tests.gitea e2e_tests.judgement e2e_tests.packages PROPERTIES COST 60)
# The official SDKs of model vendors as clients of the gateway.
ez_python_tests(conformance_tests tests/conformance test_*.py 60)
# The console in a browser, and its assets.
ez_python_tests(console_tests tests/console test_*.py 1000)
set_tests_properties(console_tests PROPERTIES TIMEOUT 3000)  # it can exceed its COST by far on a slow or busy machine
# Signing in at real OpenID providers, and with passkeys in a browser.
ez_python_tests(signin_tests tests/signin test_*.py 60)
# Real command-line agents over the real binary.
ez_python_tests(cli_agent_tests tests/cli_agents test_*.py 90)

# The tests that the examples bring along.
add_test(NAME workflow_tests COMMAND ez test ${CMAKE_SOURCE_DIR}/examples
         --junit ${CMAKE_BINARY_DIR}/reports/workflow_tests.xml)
set_tests_properties(workflow_tests PROPERTIES TIMEOUT 60)
