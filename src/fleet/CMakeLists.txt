ez_module(fleet TIER 3 DEPS base)
