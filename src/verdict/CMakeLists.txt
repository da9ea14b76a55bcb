ez_module(verdict TIER 1 DEPS base)
