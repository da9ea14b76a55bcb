ez_module(app DEPS base languages config expression protocol orchestration core fleet telemetry security log
          storage http queue environments identity secrets models engine project planning cluster messaging
          observability rehearsal kube healing forge teamwork previews datadir api cli serving sandbox personal git workplace
          checks verdict runners worker backup)

add_executable(ez main.cc)
ez_use_modules(ez app base config expression orchestration storage http models languages project planning datadir api cli backup telemetry sandbox)
target_compile_definitions(ez PRIVATE EZ_VERSION="${EZ_VERSION}")
set_target_properties(ez PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
# The sanitizers bring allocators of their own (ADR 54).
if(NOT EZ_SANITIZE)
  find_library(JEMALLOC jemalloc REQUIRED)
  target_link_libraries(ez PRIVATE -Wl,--push-state,--no-as-needed ${JEMALLOC} -Wl,--pop-state)
endif()
