# ez_sbom(<module> <function>): the bill of materials as a part of the program (cmake/sbom.py). It lists the LIBS of
# all modules declared so far, the libraries that are only headers, the allocator and GCC's runtime.
function(ez_sbom module function)
  find_file(CLI11_HEADER CLI/CLI.hpp REQUIRED)
  find_file(TOML_HEADER toml++/toml.h REQUIRED)
  set(parts ${EZ_RUNTIME} ${CLI11_HEADER} ${TOML_HEADER} ${Boost_INCLUDE_DIRS}/boost/beast.hpp)
  if(NOT EZ_SANITIZE)
    list(APPEND parts jemalloc)
  endif()
  get_property(libraries GLOBAL PROPERTY EZ_LIBRARIES)
  list(REMOVE_DUPLICATES libraries)
  foreach(library ${libraries})
    if(TARGET ${library})
      list(APPEND parts $<TARGET_FILE:${library}>)
    else()
      list(APPEND parts ${library})
    endif()
  endforeach()
  get_property(pins GLOBAL PROPERTY EZ_GRAMMAR_PINS)
  set(out ${CMAKE_BINARY_DIR}/sbom.cdx.json)
  add_custom_command(OUTPUT ${out}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_SOURCE_DIR}/cmake/sbom.py ${out} ${CMAKE_SOURCE_DIR} ${CMAKE_C_COMPILER}
            --sysroot=${CMAKE_SYSROOT} ${parts}
    DEPENDS ${CMAKE_SOURCE_DIR}/cmake/sbom.py ${CMAKE_SOURCE_DIR}/VERSION ${CMAKE_SOURCE_DIR}/web/package.json ${pins}
    DEPFILE ${out}.d VERBATIM)
  ez_embed(${module} ${function} ${out})
  add_custom_command(OUTPUT ${EZ_ROOTS}/${module}.gen/${module}/${function}.cc APPEND DEPENDS ${out})
endfunction()
