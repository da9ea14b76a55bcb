// Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit.
import { segment } from "../transport.js";
export class Api {
    transport;
    constructor(transport) {
        this.transport = transport;
    }
    /** Whether the process answers. */
    getHealth(options) {
        return this.transport.call("GET", `/healthz`, { ...options });
    }
    /** Show the authority and its workers. */
    getTls(query = {}, options) {
        return this.transport.call("GET", `/v1/tls`, { query, ...options });
    }
    /** Invite a worker. */
    inviteWorker(body, query = {}, options) {
        return this.transport.call("POST", `/v1/tls/workers`, { body, query, ...options });
    }
    /** Revoke a worker. */
    revokeWorker(name, query = {}, options) {
        return this.transport.call("DELETE", `/v1/tls/workers/${segment(name)}`, { query, ...options });
    }
    /** Renew the certificate of a worker. */
    renewWorker(body, query = {}, options) {
        return this.transport.call("POST", `/v1/tls/renew`, { body, query, ...options });
    }
    /** Join as a worker. */
    joinWorker(body, options) {
        return this.transport.call("POST", `/v1/join`, { body, ...options });
    }
    /** Show the keys of encryption at rest. */
    getEncryption(query = {}, options) {
        return this.transport.call("GET", `/v1/encryption`, { query, ...options });
    }
    /** Encrypt with a new key from now on. */
    rotateDataKey(query = {}, options) {
        return this.transport.call("POST", `/v1/encryption/rotate`, { query, ...options });
    }
    /** Whether work is accepted. */
    getReadiness(options) {
        return this.transport.call("GET", `/readyz`, { ...options });
    }
    /** Metrics for Prometheus. */
    getMetrics(options) {
        return this.transport.call("GET", `/metrics`, { raw: true, ...options });
    }
    /** This document. */
    getOpenapi(options) {
        return this.transport.call("GET", `/openapi.json`, { ...options });
    }
    /** The server's state in figures. */
    getStatus(options) {
        return this.transport.call("GET", `/v1/status`, { ...options });
    }
    /** Register a workflow. */
    registerWorkflow(body, query = {}, options) {
        return this.transport.call("POST", `/v1/workflows`, { body, query, ...options });
    }
    /** List workflows. */
    listWorkflows(query = {}, options) {
        return this.transport.call("GET", `/v1/workflows`, { query, ...options });
    }
    /** Check a workflow without registering it. */
    validateWorkflow(body, query = {}, options) {
        return this.transport.call("POST", `/v1/workflows/validate`, { body, query, ...options });
    }
    /** Show a workflow. */
    getWorkflow(name, query = {}, options) {
        return this.transport.call("GET", `/v1/workflows/${segment(name)}`, { query, ...options });
    }
    /** Start a run. */
    startRun(body, query = {}, options) {
        return this.transport.call("POST", `/v1/runs`, { body, query, ...options });
    }
    /** List runs. */
    listRuns(query = {}, options) {
        return this.transport.call("GET", `/v1/runs`, { query, ...options });
    }
    /** Show a run. */
    getRun(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}`, { query, ...options });
    }
    /** Cancel a run. */
    cancelRun(run, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/cancel`, { body, query, ...options });
    }
    /** Pause a run. */
    pauseRun(run, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/pause`, { body, query, ...options });
    }
    /** Resume a paused run. */
    resumeRun(run, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/resume`, { body, query, ...options });
    }
    /** The whole record of a run. */
    exportRun(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/export`, { query, ...options });
    }
    /** Take over a run of another server. */
    importRun(body, query = {}, options) {
        return this.transport.call("POST", `/v1/imports`, { body, query, ...options });
    }
    /** Take over what an attempt of an imported run printed. */
    importLog(body, query = {}, options) {
        return this.transport.call("POST", `/v1/imports/logs`, { body, query, ...options });
    }
    /** Do something to every live run that a filter matches. */
    startBatch(body, query = {}, options) {
        return this.transport.call("POST", `/v1/batches`, { body, query, ...options });
    }
    /** List batches. */
    listBatches(query = {}, options) {
        return this.transport.call("GET", `/v1/batches`, { query, ...options });
    }
    /** Show a batch. */
    showBatch(batch, query = {}, options) {
        return this.transport.call("GET", `/v1/batches/${segment(batch)}`, { query, ...options });
    }
    /** List the queries of a run. */
    listQueries(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/queries`, { query, ...options });
    }
    /** Ask a query of a run. */
    askQuery(run, name, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/queries/${segment(name)}`, { query, ...options });
    }
    /** Send a signal to a live run. */
    sendSignal(run, name, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/signals/${segment(name)}`, { body, query, ...options });
    }
    /** Plan a workflow from a description. */
    createPlan(body, query = {}, options) {
        return this.transport.call("POST", `/v1/plans`, { body, query, ...options });
    }
    /** Raise the budget of a run. */
    raiseBudget(run, body, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/budget`, { body, query, ...options });
    }
    /** Move a live run to another version of its workflow. */
    migrateRun(run, body, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/migrate`, { body, query, ...options });
    }
    /** The signed proof of a finished run. */
    getRunProof(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/proof`, { query, ...options });
    }
    /** What a run cost, by task, agent, model and key. */
    getRunCosts(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/costs`, { query, ...options });
    }
    /** The trace of a run, with its critical path. */
    getRunTrace(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/trace`, { query, ...options });
    }
    /** Alerts and silences. */
    listAlerts(query = {}, options) {
        return this.transport.call("GET", `/v1/alerts`, { query, ...options });
    }
    /** Silence alerts for a time. */
    addSilence(body, query = {}, options) {
        return this.transport.call("POST", `/v1/silences`, { body, query, ...options });
    }
    /** End a silence. */
    removeSilence(silence, query = {}, options) {
        return this.transport.call("DELETE", `/v1/silences/${segment(silence)}`, { query, ...options });
    }
    /** Search the server's log. */
    searchServerLog(query = {}, options) {
        return this.transport.call("GET", `/v1/server-log`, { query, ...options });
    }
    /** Change the level of the server's log. */
    setLogLevel(body, query = {}, options) {
        return this.transport.call("POST", `/v1/server-log/level`, { body, query, ...options });
    }
    /** Figures over finished runs. */
    getReport(query = {}, options) {
        return this.transport.call("GET", `/v1/report`, { query, ...options });
    }
    /** What a run will cost and how long it will take. */
    getRunForecast(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/forecast`, { query, ...options });
    }
    /** What a namespace has learned about agents. */
    getScores(query = {}, options) {
        return this.transport.call("GET", `/v1/scores`, { query, ...options });
    }
    /** What all runs of a namespace cost, by model and key. */
    getCosts(query = {}, options) {
        return this.transport.call("GET", `/v1/costs`, { query, ...options });
    }
    /** List the accounts at vendors of models, with their limits. */
    listProviders(query = {}, options) {
        return this.transport.call("GET", `/v1/providers`, { query, ...options });
    }
    /** Compare models with their vendors' lists and prices. */
    checkModels(body, query = {}, options) {
        return this.transport.call("POST", `/v1/providers/check`, { body, query, ...options });
    }
    /** Show what models cost. */
    showPrices(query = {}, options) {
        return this.transport.call("GET", `/v1/prices`, { query, ...options });
    }
    /** Take a newer table of prices, or single ones. */
    takePrices(body, query = {}, options) {
        return this.transport.call("POST", `/v1/prices`, { body, query, ...options });
    }
    /** Retry the paused tasks of a live run, or take up a finished one. */
    retryRun(run, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/retry`, { body, query, ...options });
    }
    /** List the artifacts of a run. */
    listArtifacts(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/artifacts`, { query, ...options });
    }
    /** List the checks of a run's merged tasks. */
    listChecks(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/checks`, { query, ...options });
    }
    /** What a run or a task changed in its repository. */
    showChanges(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/changes`, { query, ...options });
    }
    /** Start many runs. */
    startRuns(body, query = {}, options) {
        return this.transport.call("POST", `/v1/run-starts`, { body, query, ...options });
    }
    /** List the tasks of a run. */
    listTasks(run, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks`, { query, ...options });
    }
    /** Show a task. */
    getTask(run, task, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}`, { query, ...options });
    }
    /** Why a task waits, runs or ended. */
    whyTask(run, task, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/why`, { query, ...options });
    }
    /** List the attempts of a task. */
    listAttempts(run, task, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/attempts`, { query, ...options });
    }
    /** Retry a task. */
    retryTask(run, task, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/retry`, { body, query, ...options });
    }
    /** Cancel a task. */
    cancelTask(run, task, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/cancel`, { body, query, ...options });
    }
    /** List what waits for a person. */
    listApprovals(query = {}, options) {
        return this.transport.call("GET", `/v1/approvals`, { query, ...options });
    }
    /** Approve a task. */
    approveTask(run, task, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/approve`, { body, query, ...options });
    }
    /** Reject a task. */
    rejectTask(run, task, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/reject`, { body, query, ...options });
    }
    /** Read or follow the log of an attempt. */
    getLog(run, task, attempt, query = {}, options) {
        return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/attempts/${segment(attempt)}/logs`, { query, raw: true, ...options });
    }
    /** Append to the log of an attempt. */
    appendLog(run, task, attempt, body, query, options) {
        return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/attempts/${segment(attempt)}/logs`, { body, query, ...options });
    }
    /** List schedules. */
    listSchedules(query = {}, options) {
        return this.transport.call("GET", `/v1/schedules`, { query, ...options });
    }
    /** Show a schedule. */
    getSchedule(name, query = {}, options) {
        return this.transport.call("GET", `/v1/schedules/${segment(name)}`, { query, ...options });
    }
    /** Make or change a schedule. */
    setSchedule(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/schedules/${segment(name)}`, { body, query, ...options });
    }
    /** Delete a schedule. */
    deleteSchedule(name, query = {}, options) {
        return this.transport.call("DELETE", `/v1/schedules/${segment(name)}`, { query, ...options });
    }
    /** Pause a schedule. */
    pauseSchedule(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/schedules/${segment(name)}/pause`, { body, query, ...options });
    }
    /** Resume a schedule. */
    resumeSchedule(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/schedules/${segment(name)}/resume`, { body, query, ...options });
    }
    /** Start a run of a schedule now. */
    triggerSchedule(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/schedules/${segment(name)}/trigger`, { body, query, ...options });
    }
    /** Start the runs of a schedule for a time that has passed. */
    backfillSchedule(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/schedules/${segment(name)}/backfill`, { body, query, ...options });
    }
    /** List topics. */
    listQueues(query = {}, options) {
        return this.transport.call("GET", `/v1/queues`, { query, ...options });
    }
    /** Show a topic. */
    getQueue(topic, query = {}, options) {
        return this.transport.call("GET", `/v1/queues/${segment(topic)}`, { query, ...options });
    }
    /** Publish messages. */
    publishMessages(topic, body, query = {}, options) {
        return this.transport.call("POST", `/v1/queues/${segment(topic)}/messages`, { body, query, ...options });
    }
    /** Look at messages that wait. */
    peekMessages(topic, query = {}, options) {
        return this.transport.call("GET", `/v1/queues/${segment(topic)}/messages`, { query, ...options });
    }
    /** Take deliveries. */
    takeDeliveries(topic, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/queues/${segment(topic)}/take`, { body, query, ...options });
    }
    /** Pause deliveries of a topic. */
    pauseQueue(topic, query = {}, options) {
        return this.transport.call("POST", `/v1/queues/${segment(topic)}/pause`, { query, ...options });
    }
    /** Resume deliveries of a topic. */
    resumeQueue(topic, query = {}, options) {
        return this.transport.call("POST", `/v1/queues/${segment(topic)}/resume`, { query, ...options });
    }
    /** Remove all messages that wait. */
    purgeQueue(topic, body, query = {}, options) {
        return this.transport.call("POST", `/v1/queues/${segment(topic)}/purge`, { body, query, ...options });
    }
    /** Acknowledge, give back, bury or extend deliveries. */
    settleDeliveries(body, query = {}, options) {
        return this.transport.call("POST", `/v1/deliveries/settle`, { body, query, ...options });
    }
    /** Brokers, routes and switches. */
    getQueueBackends(options) {
        return this.transport.call("GET", `/v1/queue-backends`, { ...options });
    }
    /** Show the newest migration of queues. */
    getQueueMigration(options) {
        return this.transport.call("GET", `/v1/queue-migration`, { ...options });
    }
    /** Move messages from one backend to another. */
    migrateQueues(body, options) {
        return this.transport.call("POST", `/v1/queue-migration`, { body, ...options });
    }
    /** Give up an unfinished migration of queues. */
    giveUpQueueMigration(body, options) {
        return this.transport.call("POST", `/v1/queue-migration/give-up`, { body, ...options });
    }
    /** List dead letters. */
    listDeadLetters(query = {}, options) {
        return this.transport.call("GET", `/v1/dead-letters`, { query, ...options });
    }
    /** Show a dead letter. */
    getDeadLetter(number, query = {}, options) {
        return this.transport.call("GET", `/v1/dead-letters/${segment(number)}`, { query, ...options });
    }
    /** Give dead letters back to their group. */
    redriveDeadLetters(body, query = {}, options) {
        return this.transport.call("POST", `/v1/dead-letters/redrive`, { body, query, ...options });
    }
    /** Discard dead letters. */
    discardDeadLetters(body, query = {}, options) {
        return this.transport.call("POST", `/v1/dead-letters/discard`, { body, query, ...options });
    }
    /** List triggers. */
    listTriggers(query = {}, options) {
        return this.transport.call("GET", `/v1/triggers`, { query, ...options });
    }
    /** Show a trigger. */
    getTrigger(name, query = {}, options) {
        return this.transport.call("GET", `/v1/triggers/${segment(name)}`, { query, ...options });
    }
    /** Make or replace a trigger. */
    setTrigger(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/triggers/${segment(name)}`, { body, query, ...options });
    }
    /** Remove a trigger. */
    removeTrigger(name, query = {}, options) {
        return this.transport.call("POST", `/v1/triggers/${segment(name)}/remove`, { query, ...options });
    }
    /** List secrets. */
    listSecrets(query = {}, options) {
        return this.transport.call("GET", `/v1/secrets`, { query, ...options });
    }
    /** Show a secret without its value. */
    getSecret(name, query = {}, options) {
        return this.transport.call("GET", `/v1/secrets/${segment(name)}`, { query, ...options });
    }
    /** Set a secret. */
    setSecret(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/secrets/${segment(name)}`, { body, query, ...options });
    }
    /** Remove a secret. */
    removeSecret(name, query = {}, options) {
        return this.transport.call("DELETE", `/v1/secrets/${segment(name)}`, { query, ...options });
    }
    /** Replace the value of a secret. */
    rotateSecret(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/secrets/${segment(name)}/rotate`, { body, query, ...options });
    }
    /** Seal all secrets with a new key. */
    rekeySecrets(query = {}, options) {
        return this.transport.call("POST", `/v1/secret-store/rekey`, { query, ...options });
    }
    /** Get the secrets of an attempt. */
    getAttemptSecrets(body, query = {}, options) {
        return this.transport.call("POST", `/v1/work/secrets`, { body, query, ...options });
    }
    /** Encrypt with a key of Vault. */
    transitEncrypt(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/transit/${segment(name)}/encrypt`, { body, query, ...options });
    }
    /** Decrypt with a key of Vault. */
    transitDecrypt(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/transit/${segment(name)}/decrypt`, { body, query, ...options });
    }
    /** Rewrap with a key of Vault. */
    transitRewrap(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/transit/${segment(name)}/rewrap`, { body, query, ...options });
    }
    /** Sign with a key of Vault. */
    transitSign(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/transit/${segment(name)}/sign`, { body, query, ...options });
    }
    /** Generate a key of the model gateway. */
    generateGatewayKey(body, query = {}, options) {
        return this.transport.call("POST", `/v1/gateway-keys`, { body, query, ...options });
    }
    /** List keys of the model gateway. */
    listGatewayKeys(query = {}, options) {
        return this.transport.call("GET", `/v1/gateway-keys`, { query, ...options });
    }
    /** Revoke a key of the model gateway. */
    revokeGatewayKey(id, query = {}, options) {
        return this.transport.call("DELETE", `/v1/gateway-keys/${segment(id)}`, { query, ...options });
    }
    /** List namespaces. */
    listNamespaces(query = {}, options) {
        return this.transport.call("GET", `/v1/namespaces`, { query, ...options });
    }
    /** Show a namespace. */
    getNamespace(name, query = {}, options) {
        return this.transport.call("GET", `/v1/namespaces/${segment(name)}`, { query, ...options });
    }
    /** Set the share and the limit of a namespace. */
    setNamespace(name, body, query = {}, options) {
        return this.transport.call("POST", `/v1/namespaces/${segment(name)}`, { body, query, ...options });
    }
    /** Who is calling, and what they may. */
    showCaller(query = {}, options) {
        return this.transport.call("GET", `/v1/auth/whoami`, { query, ...options });
    }
    /** Explain a decision. */
    explainDecision(body, query = {}, options) {
        return this.transport.call("POST", `/v1/auth/why`, { body, query, ...options });
    }
    /** Try a policy against recorded requests. */
    checkPolicy(body, query = {}, options) {
        return this.transport.call("POST", `/v1/auth/check`, { body, query, ...options });
    }
    /** Read the policy again. */
    reloadPolicy(query = {}, options) {
        return this.transport.call("POST", `/v1/auth/reload`, { query, ...options });
    }
    /** Search the audit record. */
    searchAudit(query = {}, options) {
        return this.transport.call("GET", `/v1/audit`, { query, ...options });
    }
    /** Verify the audit record. */
    verifyAudit(query = {}, options) {
        return this.transport.call("GET", `/v1/audit/verification`, { query, ...options });
    }
    /** Export the audit record. */
    exportAudit(query = {}, options) {
        return this.transport.call("GET", `/v1/audit/export`, { query, raw: true, ...options });
    }
    /** Report on a period. */
    reportAudit(query = {}, options) {
        return this.transport.call("GET", `/v1/audit/report`, { query, ...options });
    }
    /** List accounts. */
    listAccounts(options) {
        return this.transport.call("GET", `/v1/accounts`, { ...options });
    }
    /** Add a person or a service. */
    addAccount(body, options) {
        return this.transport.call("POST", `/v1/accounts`, { body, ...options });
    }
    /** Set an account's roles, or disable it. */
    setAccount(name, body = undefined, options) {
        return this.transport.call("POST", `/v1/accounts/${segment(name)}`, { body, ...options });
    }
    /** Remove an account. */
    removeAccount(name, options) {
        return this.transport.call("DELETE", `/v1/accounts/${segment(name)}`, { ...options });
    }
    /** Invite a person anew. */
    resetAccount(name, options) {
        return this.transport.call("POST", `/v1/accounts/${segment(name)}/reset`, { ...options });
    }
    /** End a person's sessions. */
    signAccountOut(name, options) {
        return this.transport.call("POST", `/v1/accounts/${segment(name)}/signout`, { ...options });
    }
    /** List API keys. */
    listApiKeys(options) {
        return this.transport.call("GET", `/v1/keys`, { ...options });
    }
    /** Make an API key. */
    createApiKey(body, options) {
        return this.transport.call("POST", `/v1/keys`, { body, ...options });
    }
    /** Replace an API key. */
    rotateApiKey(id, body = undefined, options) {
        return this.transport.call("POST", `/v1/keys/${segment(id)}/rotate`, { body, ...options });
    }
    /** Revoke an API key. */
    revokeApiKey(id, options) {
        return this.transport.call("DELETE", `/v1/keys/${segment(id)}`, { ...options });
    }
    /** List the ways to sign in. */
    showSignInWays(options) {
        return this.transport.call("GET", `/v1/signin`, { ...options });
    }
    /** Sign in with a password. */
    signInByPassword(body, options) {
        return this.transport.call("POST", `/v1/signin/password`, { body, ...options });
    }
    /** Accept an invitation. */
    signInByInvitation(body, options) {
        return this.transport.call("POST", `/v1/signin/invitation`, { body, ...options });
    }
    /** Get a challenge for a passkey. */
    challengePasskey(options) {
        return this.transport.call("POST", `/v1/signin/passkey/options`, { ...options });
    }
    /** Sign in with a passkey. */
    signInByPasskey(body, options) {
        return this.transport.call("POST", `/v1/signin/passkey`, { body, ...options });
    }
    /** Send a browser to a provider. */
    beginAtProvider(body, options) {
        return this.transport.call("POST", `/v1/signin/oidc`, { body, ...options });
    }
    /** Sign in with a provider's code. */
    finishAtProvider(body, options) {
        return this.transport.call("POST", `/v1/signin/oidc/finish`, { body, ...options });
    }
    /** Get a provider's code for a terminal. */
    beginForDevice(body, options) {
        return this.transport.call("POST", `/v1/signin/device`, { body, ...options });
    }
    /** Ask whether the person has agreed. */
    finishForDevice(body, options) {
        return this.transport.call("POST", `/v1/signin/device/finish`, { body, ...options });
    }
    /** Renew the tokens of a session. */
    refreshSession(body, options) {
        return this.transport.call("POST", `/v1/signin/refresh`, { body, ...options });
    }
    /** Show your account. */
    showOwnAccount(options) {
        return this.transport.call("GET", `/v1/me`, { ...options });
    }
    /** Sign out, here or everywhere. */
    signSelfOut(body = undefined, options) {
        return this.transport.call("POST", `/v1/me/signout`, { body, ...options });
    }
    /** End one of your sessions. */
    endOwnSession(id, options) {
        return this.transport.call("DELETE", `/v1/me/sessions/${segment(id)}`, { ...options });
    }
    /** Change your password. */
    changeOwnPassword(body, options) {
        return this.transport.call("POST", `/v1/me/password`, { body, ...options });
    }
    /** Get a secret for an authenticator app. */
    offerTotp(options) {
        return this.transport.call("POST", `/v1/me/totp/options`, { ...options });
    }
    /** Set up an authenticator app. */
    confirmTotp(body, options) {
        return this.transport.call("POST", `/v1/me/totp`, { body, ...options });
    }
    /** Remove your authenticator app. */
    removeTotp(options) {
        return this.transport.call("DELETE", `/v1/me/totp`, { ...options });
    }
    /** Get a challenge for a new passkey. */
    offerPasskey(options) {
        return this.transport.call("POST", `/v1/me/passkeys/options`, { ...options });
    }
    /** Add a passkey. */
    addPasskey(body, options) {
        return this.transport.call("POST", `/v1/me/passkeys`, { body, ...options });
    }
    /** Remove a passkey. */
    removePasskey(id, options) {
        return this.transport.call("DELETE", `/v1/me/passkeys/${segment(id)}`, { ...options });
    }
    /** Show a code as a second factor. */
    stepUpByCode(body, options) {
        return this.transport.call("POST", `/v1/me/mfa/code`, { body, ...options });
    }
    /** Show a passkey as a second factor. */
    stepUpByPasskey(body, options) {
        return this.transport.call("POST", `/v1/me/mfa/passkey`, { body, ...options });
    }
    /** List what is paused. */
    listPauses(query = {}, options) {
        return this.transport.call("GET", `/v1/pauses`, { query, ...options });
    }
    /** Pause a workflow, an agent type or a namespace. */
    pause(body, query = {}, options) {
        return this.transport.call("POST", `/v1/pause`, { body, query, ...options });
    }
    /** Resume a workflow, an agent type or a namespace. */
    resume(body, query = {}, options) {
        return this.transport.call("POST", `/v1/resume`, { body, query, ...options });
    }
    /** Register an agent. */
    registerAgent(body, query = {}, options) {
        return this.transport.call("POST", `/v1/agents`, { body, query, ...options });
    }
    /** List agents. */
    listAgents(query = {}, options) {
        return this.transport.call("GET", `/v1/agents`, { query, ...options });
    }
    /** Show an agent. */
    getAgent(agent, query = {}, options) {
        return this.transport.call("GET", `/v1/agents/${segment(agent)}`, { query, ...options });
    }
    /** Remove an agent. */
    removeAgent(agent, query = {}, options) {
        return this.transport.call("DELETE", `/v1/agents/${segment(agent)}`, { query, ...options });
    }
    /** Keep leases alive and learn what to stop. */
    heartbeat(agent, body = undefined, query = {}, options) {
        return this.transport.call("POST", `/v1/agents/${segment(agent)}/heartbeat`, { body, query, ...options });
    }
    /** Report results and take work. */
    work(body, query = {}, options) {
        return this.transport.call("POST", `/v1/work`, { body, query, ...options });
    }
    /** Store an artifact. */
    putArtifact(sha256, body, query = {}, options) {
        return this.transport.call("PUT", `/v1/artifacts/${segment(sha256)}`, { body, query, ...options });
    }
    /** Fetch an artifact. */
    getArtifact(sha256, query = {}, options) {
        return this.transport.call("GET", `/v1/artifacts/${segment(sha256)}`, { query, raw: true, ...options });
    }
}
