# Gives the module `languages` tree-sitter, and the grammars and queries of its folders (ADR 231).
set(generated ${EZ_ROOTS}/languages.gen/languages)
file(GLOB pins CONFIGURE_DEPENDS */grammars.json)
execute_process(COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_SOURCE_DIR}/cmake/grammars.py ${generated}/grammars.cc ${pins}
  OUTPUT_VARIABLE grammars OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
list(POP_FRONT grammars runtime)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${pins} ${CMAKE_SOURCE_DIR}/cmake/grammars.py ${runtime}/src/lib.c)
set_property(GLOBAL PROPERTY EZ_GRAMMAR_PINS ${pins})

# The same options in every kind of build, and no sanitizers, so that ccache compiles each file once for a machine.
string(TOUPPER ${CMAKE_BUILD_TYPE} kind)
set(CMAKE_C_FLAGS_${kind} "")
add_library(tree_sitter STATIC ${runtime}/src/lib.c)
set_target_properties(tree_sitter PROPERTIES INCLUDE_DIRECTORIES ""
  COMPILE_OPTIONS "-O2;-fPIE;-w;-DNDEBUG;${EZ_HARDENING};SHELL:${EZ_FORTIFY}")
if(CCACHE)
  set_target_properties(tree_sitter PROPERTIES C_COMPILER_LAUNCHER "env;CCACHE_DEPEND=1;${CCACHE}")
endif()
set_source_files_properties(${runtime}/src/lib.c PROPERTIES INCLUDE_DIRECTORIES "${runtime}/include;${runtime}/src")
foreach(grammar ${grammars})
  file(GLOB sources ${grammar}/parser.c ${grammar}/scanner.c)
  target_sources(tree_sitter PRIVATE ${sources})
  set_source_files_properties(${sources} PROPERTIES INCLUDE_DIRECTORIES ${grammar})
  if(NOT EZ_PACKAGE)
    set_source_files_properties(${grammar}/parser.c PROPERTIES COMPILE_OPTIONS -O0)  # mostly tables
  endif()
endforeach()
file(CREATE_LINK ${runtime}/include/tree_sitter ${EZ_ROOTS}/languages.gen/tree_sitter SYMBOLIC)
target_sources(ez_languages PRIVATE ${generated}/grammars.cc)
target_link_libraries(ez_languages PRIVATE tree_sitter)

file(GLOB queries CONFIGURE_DEPENDS */*.scm)
ez_embed(languages query_files ${queries})
