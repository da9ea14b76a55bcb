ez_module(app TIER 10 DEPS base expression fleet kube healing forge teamwork protocol orchestration core
          telemetry security log storage http queue models environments identity secrets engine planning
          cluster messaging observability knowledge rehearsal api cli sandbox git workplace runners worker)

add_executable(ez main.cc)
ez_use_modules(ez app base expression protocol orchestration environments sandbox models planning http cli)
target_compile_definitions(ez PRIVATE EZ_VERSION="${EZ_VERSION}")
set_target_properties(ez PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
# The sanitizers bring allocators of their own (docs/adr/0054-jemalloc.md).
if(NOT EZ_SANITIZE)
  find_library(JEMALLOC jemalloc REQUIRED)
  target_link_libraries(ez PRIVATE -Wl,--push-state,--no-as-needed ${JEMALLOC} -Wl,--pop-state)
endif()
