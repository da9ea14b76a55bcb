ez_module(prompts DEPS base)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
