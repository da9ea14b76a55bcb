ez_module(sandbox DEPS base config languages protocol environments LIBS seccomp)

# A static program at a fixed address, which ez carries for use inside sandboxes.
add_executable(exec_relay exec_relay/main.cc)
ez_include_root(own sandbox)
target_include_directories(exec_relay PRIVATE ${own})
get_target_property(link_options exec_relay LINK_OPTIONS)
list(FILTER link_options EXCLUDE REGEX "^-pie$|^-fsanitize|version-script")
set_target_properties(exec_relay PROPERTIES LINK_OPTIONS "${link_options};-static;-s;LINKER:--gc-sections"
                      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
target_compile_options(exec_relay PRIVATE -fno-sanitize=all)
ez_embed(sandbox exec_relay_program ${CMAKE_CURRENT_BINARY_DIR}/exec_relay)
add_dependencies(ez_sandbox exec_relay)
