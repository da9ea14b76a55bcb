ez_module(kube TIER 5 DEPS base expression orchestration fleet telemetry security http)
