# The command line, and the binary itself.
add_subdirectory(loadgen)
add_subdirectory(evaluation)
add_subdirectory(cli)
add_subdirectory(app)
