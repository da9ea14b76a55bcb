ez_module(api DEPS base prompts languages config expression protocol orchestration core fleet telemetry security log
          storage http queue identity secrets models engine project planning cluster messaging observability knowledge
          healing forge teamwork previews environments sandbox git checks mcp jobs verdict)

ez_embed(api openapi_files openapi)
# The console as it was built: web/dist belongs to the sources, so that a build of ez needs no npm.
ez_embed(api console_files --gzip ${CMAKE_SOURCE_DIR}/web/dist)
