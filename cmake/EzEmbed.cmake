# ez_embed(<module> <function> [--gzip] <path>...): files as a part of the program, by the function of that name in the
# module's namespace. One file is a text; folders are EmbeddedFile entries (cmake/embed.py).
function(ez_embed module function)
  set(out "${EZ_ROOTS}/${module}.gen/${module}/${function}.cc")
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embed.py)
  set(paths)
  set(inputs ${script})
  foreach(path ${ARGN})
    if(path STREQUAL "--gzip")
      list(APPEND paths ${path})
    else()
      get_filename_component(path ${path} ABSOLUTE)
      list(APPEND paths ${path})
      if(IS_DIRECTORY ${path})
        # CMake does not escape a dollar sign in the depfile that it hands to Ninja, so embed.py leaves these out.
        file(GLOB_RECURSE with_dollar CONFIGURE_DEPENDS "${path}/*$*")
        list(APPEND inputs ${with_dollar})
      endif()
    endif()
  endforeach()
  add_custom_command(OUTPUT ${out}
    COMMAND ${Python3_EXECUTABLE} -B ${script} ${out} ez::${module} ${function} ${paths}
    DEPENDS ${inputs} DEPFILE ${out}.d VERBATIM)
  target_sources(ez_${module} PRIVATE ${out})
endfunction()
