ez_module(orchestration DEPS base config expression)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
