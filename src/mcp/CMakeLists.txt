ez_module(mcp TIER 4 DEPS base config security http verdict)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
