ez_module(forge TIER 4 DEPS base config telemetry security http)
