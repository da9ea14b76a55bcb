ez_module(loadgen TIER 5 DEPS base config security http)
