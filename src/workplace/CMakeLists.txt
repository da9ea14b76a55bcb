ez_module(workplace TIER 5 DEPS base protocol orchestration environments sandbox git config)
ez_embed(workplace acceptance_files product/acceptance)
