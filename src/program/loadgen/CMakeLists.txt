ez_module(loadgen DEPS base config security http)
