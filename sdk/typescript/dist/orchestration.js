import { Client } from "./client.js";
const ACTIONS = ["run", "prompt", "approval", "wait", "workflow"];
/** Workflows as objects: define one, execute it, get the finished run. */
export class OrchestrationEngine {
    client;
    constructor(client = new Client()) {
        this.client = client;
    }
    /** A task that says nothing else asks an agent to implement what its id names. */
    createWorkflow(definition) {
        const tasks = definition.tasks.map((task) => ACTIONS.some((key) => key in task)
            ? task
            : { agent: { type: "auto" }, ...task, prompt: `Implement the part "${task.id}" of ${definition.name}.` });
        return { ...definition, tasks };
    }
    async execute(workflow, options = {}) {
        const { inputs, costBudget, signal, ...terms } = options;
        const { name, version } = await this.client.register(workflow);
        const run = await this.client.start(name, inputs, { ...terms, version, cost_budget: costBudget });
        return this.client.result(run, { signal });
    }
}
