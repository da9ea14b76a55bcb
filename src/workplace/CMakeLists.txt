ez_module(workplace TIER 6 DEPS base protocol orchestration environments sandbox git)
