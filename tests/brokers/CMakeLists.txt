# The broker backends against real brokers. One program, run once for each broker, so that they run side by side.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
ez_unity(units broker_tests ${sources})
add_executable(broker_tests ${units})
ez_use_modules(broker_tests queue base telemetry log)
ez_level(broker_tests test)  # its templates compile long and run for moments
target_link_libraries(broker_tests PRIVATE GTest::gmock GTest::gtest)
foreach(broker redis rabbitmq kafka)
  add_test(NAME broker_tests_${broker} COMMAND broker_tests --broker=${broker}
           --gtest_output=xml:${CMAKE_BINARY_DIR}/reports/broker_tests_${broker}.xml
           WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties(broker_tests_${broker} PROPERTIES TIMEOUT 1800 COST 80 ENVIRONMENT "EZ_SOURCE_DIR=${CMAKE_SOURCE_DIR}")
endforeach()
