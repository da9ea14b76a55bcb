ez_module(checks DEPS base prompts languages config protocol orchestration environments sandbox git workplace LIBS re2 expat)
ez_embed(checks baseline_script baseline.sh)
file(GLOB language_hooks CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/../languages/*/hooks)
ez_embed(checks test_hook_files results/hooks ${language_hooks})
