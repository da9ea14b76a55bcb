ez_module(worker DEPS base prompts languages expression protocol verdict orchestration environments http sandbox git workplace
          checks runners project config telemetry security LIBS re2 expat yaml)

ez_embed(worker starter_files ${CMAKE_SOURCE_DIR}/starters)
