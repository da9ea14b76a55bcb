ez_module(forge TIER 5 DEPS base expression orchestration telemetry security http)
