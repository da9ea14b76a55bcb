ez_module(secrets DEPS base config telemetry security storage http LIBS argon2)
