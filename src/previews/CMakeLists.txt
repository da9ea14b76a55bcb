ez_module(previews TIER 5 DEPS base config expression orchestration core security log storage http engine)
