ez_module(orchestration TIER 2 DEPS base expression LIBS yaml)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
