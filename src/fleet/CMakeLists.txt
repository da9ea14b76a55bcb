ez_module(fleet TIER 1 DEPS base)
