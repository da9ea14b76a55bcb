// All services of the SDK in one program. docs/sdk/clients.md says what each needs.
import { KnowledgeGraph, OrchestrationEngine, QueueManager, VaultClient } from 'ez-aigent';
import { TelemetryService } from 'ez-aigent/telemetry';

const enhancementId = 'security';
const agentType = 'claude';
const enhancementTask = { id: enhancementId };
const taskId = process.argv[2] ?? 'r1/orchestration';

// Credentials that end by themselves.
const vault = new VaultClient({
  endpoint: process.env.VAULT_ADDR,
  token: process.env.VAULT_TOKEN
});

const dbCreds = await vault.getDatabaseCredentials('postgres');
const apiKey = await vault.generateApiKey('openai', { ttl: '1h' });

// A span around what follows.
const telemetry = new TelemetryService({
  serviceName: 'ez-aigent-orchestrator',
  exporters: ['jaeger', 'prometheus'],
  samplingRate: 0.1
});

const span = telemetry.startSpan('process-enhancement-task');
span.setAttributes({
  'enhancement.id': enhancementId,
  'agent.type': agentType
});

// A job on a topic.
const queueManager = new QueueManager({
  primary: 'kafka',
  fallback: 'redis',
  deadLetterQueue: true
});

await queueManager.publish('enhancement-tasks', {
  task: enhancementTask,
  priority: 'high',
  routing: 'agent.claude'
});

// A workflow whose agents ez chooses, within a budget and a deadline.
const orchestrator = new OrchestrationEngine();

const workflow = orchestrator.createWorkflow({
  name: 'enhancement-implementation',
  tasks: [
    { id: 'security', dependencies: [] },
    { id: 'observability', dependencies: [] },
    { id: 'queues', dependencies: ['security'] },
    { id: 'orchestration', dependencies: ['queues', 'observability'] }
  ]
});

await orchestrator.execute(workflow, {
  optimizer: 'ml-agent-selector',
  costBudget: 100,
  deadline: '24h'
});

// Who solved tasks like this one.
const knowledgeGraph = new KnowledgeGraph({
  uri: 'bolt://localhost:7687',
  auth: { user: 'neo4j', password: 'password' }
});

const similarSolutions = await knowledgeGraph.query(`
  MATCH (a:Agent)-[:SOLVED]->(t:Task)-[:SIMILAR_TO]->(target:Task {id: $taskId})
  RETURN a, t, similarity(t, target) as score
  ORDER BY score DESC
  LIMIT 5
`, { taskId });

span.end();
await telemetry.shutdown();
console.log(JSON.stringify({ databaseUser: dbCreds.username, keyId: apiKey.id, similarSolutions }));
