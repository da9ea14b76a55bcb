ez_module(secrets TIER 5 DEPS base config telemetry security storage http LIBS argon2)
