ez_module(checks TIER 7 DEPS base protocol orchestration environments sandbox git workplace LIBS re2)
