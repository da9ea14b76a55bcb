# What is decided about a run, as pure functions and a state machine on the log.
add_subdirectory(verdict)
add_subdirectory(prompts)
add_subdirectory(fleet)
add_subdirectory(orchestration)
add_subdirectory(core)
add_subdirectory(engine)
add_subdirectory(rehearsal)
