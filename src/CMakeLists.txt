# The wings, from the ground up. A module can depend only on modules that come before it, here and in its wing.
add_subdirectory(foundation)
add_subdirectory(engine)
add_subdirectory(work)
add_subdirectory(integrations)
add_subdirectory(server)
add_subdirectory(program)
