export { FinalError } from "./attempt.js";
export { Client, paginate } from "./client.js";
export { EzError } from "./errors.js";
export { OrchestrationEngine } from "./orchestration.js";
export { QueueManager } from "./queue-manager.js";
export { VaultClient } from "./vault.js";
