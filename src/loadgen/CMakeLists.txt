ez_module(loadgen TIER 4 DEPS base config security http)
