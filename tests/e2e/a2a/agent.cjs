// Two agents on the official A2A server: one delivers, the other is cheaper and delivers wrong work. Prints its address.
const express = require("express");
const { AgentCard, Message, Task, TaskArtifactUpdateEvent, TaskStatusUpdateEvent } = require("@a2a-js/sdk");
const { AgentEvent, DefaultRequestHandler, InMemoryTaskStore } = require("@a2a-js/sdk/server");
const { UserBuilder, agentCardHandler, jsonRpcHandler } = require("@a2a-js/sdk/server/express");

function executor(price, word) {
  let call;
  return {
    async execute({ userMessage, taskId, contextId }, bus) {
      const { offer, order } = userMessage.parts[1].content.value;
      if (offer) {
        call = userMessage.parts[0].content.value;
        const data = { price_microusd: price, time_ms: 600000, chance_percent: 90 };
        bus.publish(AgentEvent.message(Message.fromJSON({ messageId: taskId, role: "ROLE_AGENT", parts: [{ data }] })));
      } else {
        const patch = { text: `--- /dev/null\n+++ b/word\n@@ -0,0 +1 @@\n+${word}\n`, mediaType: "text/x-diff" };
        const artifact = { artifactId: "work", parts: [patch, { data: { told: order.findings, call } }] };
        const status = { state: "TASK_STATE_COMPLETED" };
        // A prompt "TASK_STATE_... words" says how to end.
        const [, state, text] = userMessage.parts[0].content.value.match(/^(TASK_STATE_\w+) (.*)/s) ?? [];
        if (state) Object.assign(status, { state, message: { messageId: taskId, role: "ROLE_AGENT", parts: [{ text }] } });
        bus.publish(AgentEvent.task(Task.fromJSON({ id: taskId, contextId, status: { state: "TASK_STATE_WORKING" } })));
        bus.publish(AgentEvent.artifactUpdate(TaskArtifactUpdateEvent.fromJSON({ taskId, contextId, artifact })));
        bus.publish(AgentEvent.statusUpdate(TaskStatusUpdateEvent.fromJSON({ taskId, contextId, status })));
      }
      bus.finished();
    },
  };
}

const app = express();
app.use("/solid", (request, response, next) => (request.headers.authorization === "Bearer open" ? next() : response.sendStatus(401)));
const server = app.listen(0, "127.0.0.1", () => {
  const url = `http://127.0.0.1:${server.address().port}`;
  for (const [name, price, word] of [["solid", 300000, "good"], ["cheap", 1000, "bad"]]) {
    const supportedInterfaces = [{ url: `${url}/${name}/rpc`, protocolBinding: "JSONRPC", protocolVersion: "1.0" }];
    const card = AgentCard.fromJSON({ name, version: "1", capabilities: {}, supportedInterfaces });
    const requestHandler = new DefaultRequestHandler(card, new InMemoryTaskStore(), executor(price, word));
    app.use(`/${name}/.well-known/agent-card.json`, agentCardHandler({ agentCardProvider: requestHandler }));
    app.use(`/${name}/rpc`, jsonRpcHandler({ requestHandler, userBuilder: UserBuilder.noAuthentication }));
  }
  console.log(url);
});
