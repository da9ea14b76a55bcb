ez_module(config DEPS base LIBS yaml)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
