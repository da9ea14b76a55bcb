#include "core/commands/command.h"
#include "core/migration.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxMigrations = 100;  // the newest are remembered

}  // namespace

Status apply_migrate_run(Context& context, const pb::MigrateRun& command) {
  Reply& reply = context.effects.reply;
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  if (command.from_version() != 0 && command.from_version() != run->workflow->version)
    return Error(Code::WrongState, to_text(run->id) + " has version " +
                                       std::to_string(run->workflow->version) + ", not " +
                                       std::to_string(command.from_version()));
  EZ_ASSIGN(const MigrationPlan plan,
            plan_migration(context.state, *run, command.to_version(), command.compare_all()));
  auto migrations = run->migrations ? std::make_shared<std::vector<Migration>>(*run->migrations)
                                    : std::make_shared<std::vector<Migration>>();
  if (migrations->size() == kMaxMigrations) migrations->erase(migrations->begin());
  migrations->push_back({run->workflow->version, plan.to->version, context.now_ms, command.principal()});
  move_run(context, *run, plan);
  run->migrations = std::move(migrations);
  reply.version = run->workflow->version;
  announce(context, *run, RunNotice::kMigrated);
  settle(context, *run);
  return {};
}

}  // namespace ez::core
