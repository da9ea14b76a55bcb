ez_module(secrets TIER 5 DEPS base expression orchestration telemetry security storage http LIBS argon2)
