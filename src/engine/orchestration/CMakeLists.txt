ez_module(orchestration DEPS base prompts config expression)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
