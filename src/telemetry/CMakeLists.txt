ez_module(telemetry TIER 1 DEPS base)
