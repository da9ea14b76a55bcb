ez_module(telemetry DEPS base)
