ez_module(api TIER 7 DEPS base expression fleet healing forge teamwork protocol orchestration core telemetry
          security log storage http models queue planning identity secrets engine cluster messaging
          observability knowledge sandbox git)

ez_embed(api openapi_files openapi)
# The console as it was built: web/dist belongs to the sources, so that a build of ez needs no npm.
ez_embed(api console_files --gzip ${CMAKE_SOURCE_DIR}/web/dist)
