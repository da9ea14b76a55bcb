ez_module(log TIER 1 DEPS base)
