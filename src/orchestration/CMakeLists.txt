ez_module(orchestration TIER 2 DEPS base config expression)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
