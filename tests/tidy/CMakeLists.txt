# The rules of the house and the tests of the program that checks them.
add_test(NAME tidy_rules COMMAND ${test_python} ${CMAKE_CURRENT_SOURCE_DIR}/tidy.py ${CMAKE_SOURCE_DIR})
add_test(NAME tidy_tests COMMAND ${test_python} ${CMAKE_CURRENT_SOURCE_DIR}/tidy_test.py)
# What the manual says of commands, fields, settings and errors is what the product has.
add_test(NAME tidy_reference COMMAND ${test_python} ${CMAKE_SOURCE_DIR}/scripts/reference --check $<TARGET_FILE:ez>)
# The lists of tests name what exists, and the suites stay within their caps.
add_test(NAME tidy_growth COMMAND ${test_python} ${CMAKE_CURRENT_SOURCE_DIR}/growth.py)
set_tests_properties(tidy_rules tidy_tests tidy_reference tidy_growth PROPERTIES TIMEOUT 120)
# The scripts that choose what is tested and linted.
ez_python_tests(script_tests tests/scripts test_*.py 15)
# All linters; the slow ones for the sources that changed.
add_test(NAME lint COMMAND ${CMAKE_SOURCE_DIR}/scripts/lint)
set_tests_properties(lint PROPERTIES TIMEOUT 3000 COST 600 PROCESSORS 2)
