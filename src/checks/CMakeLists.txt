ez_module(checks TIER 6 DEPS base protocol orchestration environments sandbox git workplace LIBS re2)
