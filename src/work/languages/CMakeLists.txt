ez_module(languages DEPS base config LIBS re2)
include(${CMAKE_SOURCE_DIR}/cmake/EzGrammars.cmake)
