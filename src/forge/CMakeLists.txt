ez_module(forge TIER 5 DEPS base config telemetry security http)
