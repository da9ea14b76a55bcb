ez_module(mcp DEPS base config security http verdict)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
