ez_module(checks TIER 6 DEPS base config protocol orchestration environments sandbox git workplace LIBS re2 expat)
ez_embed(checks test_hook_files results/hooks)
