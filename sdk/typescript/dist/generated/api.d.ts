import { type CallOptions, type Transport } from "../transport.js";
import type * as T from "./types.js";
export declare class Api {
    private readonly transport;
    constructor(transport: Transport);
    /** Whether the process answers. */
    getHealth(options?: CallOptions): Promise<T.GetHealthAnswer>;
    /** Show the authority and its workers. */
    getTls(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetTlsAnswer>;
    /** Invite a worker. */
    inviteWorker(body: T.InviteWorkerBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.InviteWorkerAnswer>;
    /** Revoke a worker. */
    revokeWorker(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RevokeWorkerAnswer>;
    /** Renew the certificate of a worker. */
    renewWorker(body: T.RenewWorkerBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RenewWorkerAnswer>;
    /** Join as a worker. */
    joinWorker(body: T.JoinWorkerBody, options?: CallOptions): Promise<T.JoinWorkerAnswer>;
    /** Show the keys of encryption at rest. */
    getEncryption(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetEncryptionAnswer>;
    /** Encrypt with a new key from now on. */
    rotateDataKey(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RotateDataKeyAnswer>;
    /** Whether work is accepted. */
    getReadiness(options?: CallOptions): Promise<T.GetReadinessAnswer>;
    /** Metrics for Prometheus. */
    getMetrics(options?: CallOptions): Promise<Uint8Array>;
    /** This document. */
    getOpenapi(options?: CallOptions): Promise<T.GetOpenapiAnswer>;
    /** The server's state in figures. */
    getStatus(options?: CallOptions): Promise<T.Status>;
    /** Register a workflow. */
    registerWorkflow(body: T.RegisterWorkflowBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Registered>;
    /** List workflows. */
    listWorkflows(query?: {
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListWorkflowsAnswer>;
    /** Check a workflow without registering it. */
    validateWorkflow(body: T.ValidateWorkflowBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ValidateWorkflowAnswer>;
    /** Show a workflow. */
    getWorkflow(name: string, query?: {
        namespace?: string;
        version?: number;
    }, options?: CallOptions): Promise<T.WorkflowFull>;
    /** Start a run. */
    startRun(body: T.StartRunBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Started>;
    /** List runs. */
    listRuns(query?: {
        namespace?: string;
        state?: "live" | "finished" | "running" | "paused" | "queued" | "succeeded" | "failed" | "cancelled";
        workflow?: string;
        label?: T.Labels;
        started_by?: string;
        error?: string;
        text?: string;
        created_from?: string;
        created_before?: string;
        finished_from?: string;
        finished_before?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListRunsAnswer>;
    /** Show a run. */
    getRun(run: string, query?: {
        namespace?: string;
        tasks?: boolean;
    }, options?: CallOptions): Promise<T.RunFull>;
    /** Cancel a run. */
    cancelRun(run: string, body?: T.CancelRunBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Run>;
    /** Pause a run. */
    pauseRun(run: string, body?: T.PauseRunBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Run>;
    /** Resume a paused run. */
    resumeRun(run: string, body?: T.ResumeRunBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Run>;
    /** The whole record of a run. */
    exportRun(run: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ExportedRun>;
    /** Take over a run of another server. */
    importRun(body: T.ImportRunBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ImportedRun>;
    /** Take over what an attempt of an imported run printed. */
    importLog(body: T.ImportLogBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ImportLogAnswer>;
    /** Do something to every live run that a filter matches. */
    startBatch(body: T.StartBatchBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Batch>;
    /** List batches. */
    listBatches(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListBatchesAnswer>;
    /** Show a batch. */
    showBatch(batch: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Batch>;
    /** List the queries of a run. */
    listQueries(run: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListQueriesAnswer>;
    /** Ask a query of a run. */
    askQuery(run: string, name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.QueryAnswer>;
    /** Send a signal to a live run. */
    sendSignal(run: string, name: string, body?: T.SendSignalBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.SignalSent>;
    /** Plan a workflow from a description. */
    createPlan(body: T.CreatePlanBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.CreatePlanAnswer>;
    /** Raise the budget of a run. */
    raiseBudget(run: string, body: T.RaiseBudgetBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Run>;
    /** Move a live run to another version of its workflow. */
    migrateRun(run: string, body: T.MigrateRunBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.MigrateRunAnswer>;
    /** The signed proof of a finished run. */
    getRunProof(run: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetRunProofAnswer>;
    /** What a run cost, by task, agent, model and key. */
    getRunCosts(run: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetRunCostsAnswer>;
    /** The trace of a run, with its critical path. */
    getRunTrace(run: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetRunTraceAnswer>;
    /** Alerts and silences. */
    listAlerts(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListAlertsAnswer>;
    /** Silence alerts for a time. */
    addSilence(body: T.AddSilenceBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.AddSilenceAnswer>;
    /** End a silence. */
    removeSilence(silence: number, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RemoveSilenceAnswer>;
    /** Search the server's log. */
    searchServerLog(query?: {
        search?: string;
        run?: string;
        limit?: number;
        namespace?: string;
    }, options?: CallOptions): Promise<T.SearchServerLogAnswer>;
    /** Change the level of the server's log. */
    setLogLevel(body: T.SetLogLevelBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.SetLogLevelAnswer>;
    /** Figures over finished runs. */
    getReport(query?: {
        finished_from?: string;
        finished_before?: string;
        limit?: number;
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetReportAnswer>;
    /** What a run will cost and how long it will take. */
    getRunForecast(run: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetRunForecastAnswer>;
    /** What a namespace has learned about agents. */
    getScores(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetScoresAnswer>;
    /** What all runs of a namespace cost, by model and key. */
    getCosts(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetCostsAnswer>;
    /** List the accounts at vendors of models, with their limits. */
    listProviders(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListProvidersAnswer>;
    /** Compare models with their vendors' lists and prices. */
    checkModels(body: T.CheckModelsBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.CheckModelsAnswer>;
    /** Show what models cost. */
    showPrices(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<Record<string, unknown>>;
    /** Take a newer table of prices, or single ones. */
    takePrices(body: T.TakePricesBody, query?: {
        entries?: boolean;
        older?: boolean;
        namespace?: string;
    }, options?: CallOptions): Promise<T.TakePricesAnswer>;
    /** Retry the paused tasks of a live run, or take up a finished one. */
    retryRun(run: string, body?: T.RetryRunBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RetryRunAnswer>;
    /** List the artifacts of a run. */
    listArtifacts(run: string, query?: {
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListArtifactsAnswer>;
    /** List the checks of a run's merged tasks. */
    listChecks(run: string, query?: {
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListChecksAnswer>;
    /** What a run or a task changed in its repository. */
    showChanges(run: string, query?: {
        namespace?: string;
        task?: string;
        attempt?: number;
        file?: number;
    }, options?: CallOptions): Promise<T.Changes>;
    /** Start many runs. */
    startRuns(body: T.StartRunsBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.StartRunsAnswer>;
    /** List the tasks of a run. */
    listTasks(run: string, query?: {
        namespace?: string;
        state?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListTasksAnswer>;
    /** Show a task. */
    getTask(run: string, task: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Task>;
    /** Why a task waits, runs or ended. */
    whyTask(run: string, task: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Why>;
    /** List the attempts of a task. */
    listAttempts(run: string, task: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListAttemptsAnswer>;
    /** Retry a task. */
    retryTask(run: string, task: string, body?: T.RetryTaskBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Task>;
    /** Cancel a task. */
    cancelTask(run: string, task: string, body?: T.CancelTaskBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Task>;
    /** List what waits for a person. */
    listApprovals(query?: {
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListApprovalsAnswer>;
    /** Approve a task. */
    approveTask(run: string, task: string, body?: T.ApproveTaskBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Task>;
    /** Reject a task. */
    rejectTask(run: string, task: string, body?: T.RejectTaskBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Task>;
    /** Read or follow the log of an attempt. */
    getLog(run: string, task: string, attempt: number, query?: {
        namespace?: string;
        offset?: number;
        limit?: number;
    }, options?: CallOptions): Promise<Uint8Array>;
    /** Append to the log of an attempt. */
    appendLog(run: string, task: string, attempt: number, body: Uint8Array, query: {
        namespace?: string;
        fence: number;
        offset: number;
    }, options?: CallOptions): Promise<T.AppendLogAnswer>;
    /** List schedules. */
    listSchedules(query?: {
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListSchedulesAnswer>;
    /** Show a schedule. */
    getSchedule(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Schedule>;
    /** Make or change a schedule. */
    setSchedule(name: string, body: T.SetScheduleBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Schedule>;
    /** Delete a schedule. */
    deleteSchedule(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.DeleteScheduleAnswer>;
    /** Pause a schedule. */
    pauseSchedule(name: string, body: T.PauseScheduleBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Schedule>;
    /** Resume a schedule. */
    resumeSchedule(name: string, body: T.ResumeScheduleBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Schedule>;
    /** Start a run of a schedule now. */
    triggerSchedule(name: string, body: T.TriggerScheduleBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Started>;
    /** Start the runs of a schedule for a time that has passed. */
    backfillSchedule(name: string, body: T.BackfillScheduleBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.BackfillScheduleAnswer>;
    /** List topics. */
    listQueues(query?: {
        pattern?: string;
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListQueuesAnswer>;
    /** Show a topic. */
    getQueue(topic: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Topic>;
    /** Publish messages. */
    publishMessages(topic: string, body: T.PublishMessagesBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.PublishMessagesAnswer>;
    /** Look at messages that wait. */
    peekMessages(topic: string, query?: {
        namespace?: string;
        limit?: number;
    }, options?: CallOptions): Promise<T.PeekMessagesAnswer>;
    /** Take deliveries. */
    takeDeliveries(topic: string, body?: T.TakeDeliveriesBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.TakeDeliveriesAnswer>;
    /** Pause deliveries of a topic. */
    pauseQueue(topic: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Topic>;
    /** Resume deliveries of a topic. */
    resumeQueue(topic: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Topic>;
    /** Remove all messages that wait. */
    purgeQueue(topic: string, body: T.PurgeQueueBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.PurgeQueueAnswer>;
    /** Acknowledge, give back, bury or extend deliveries. */
    settleDeliveries(body: T.SettleDeliveriesBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.SettleDeliveriesAnswer>;
    /** Brokers, routes and switches. */
    getQueueBackends(options?: CallOptions): Promise<T.QueueBackends>;
    /** Show the newest migration of queues. */
    getQueueMigration(options?: CallOptions): Promise<T.QueueMigration>;
    /** Move messages from one backend to another. */
    migrateQueues(body: T.MigrateQueuesBody, options?: CallOptions): Promise<T.QueueMigration>;
    /** Give up an unfinished migration of queues. */
    giveUpQueueMigration(body: Record<string, unknown>, options?: CallOptions): Promise<T.QueueMigration>;
    /** List dead letters. */
    listDeadLetters(query?: {
        topic?: string;
        group?: string;
        reason?: string;
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListDeadLettersAnswer>;
    /** Show a dead letter. */
    getDeadLetter(number: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.DeadLetter>;
    /** Give dead letters back to their group. */
    redriveDeadLetters(body: T.RedriveDeadLettersBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RedriveDeadLettersAnswer>;
    /** Discard dead letters. */
    discardDeadLetters(body: T.DiscardDeadLettersBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.DiscardDeadLettersAnswer>;
    /** List triggers. */
    listTriggers(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListTriggersAnswer>;
    /** Show a trigger. */
    getTrigger(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Trigger>;
    /** Make or replace a trigger. */
    setTrigger(name: string, body: T.SetTriggerBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Trigger>;
    /** Remove a trigger. */
    removeTrigger(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RemoveTriggerAnswer>;
    /** List secrets. */
    listSecrets(query?: {
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListSecretsAnswer>;
    /** Show a secret without its value. */
    getSecret(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Secret>;
    /** Set a secret. */
    setSecret(name: string, body: T.SetSecretBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Secret>;
    /** Remove a secret. */
    removeSecret(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Secret>;
    /** Replace the value of a secret. */
    rotateSecret(name: string, body: T.RotateSecretBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Secret>;
    /** Seal all secrets with a new key. */
    rekeySecrets(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RekeySecretsAnswer>;
    /** Get the secrets of an attempt. */
    getAttemptSecrets(body: T.GetAttemptSecretsBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GetAttemptSecretsAnswer>;
    /** Encrypt with a key of Vault. */
    transitEncrypt(name: string, body: T.TransitEncryptBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.TransitEncryptAnswer>;
    /** Decrypt with a key of Vault. */
    transitDecrypt(name: string, body: T.TransitDecryptBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.TransitDecryptAnswer>;
    /** Rewrap with a key of Vault. */
    transitRewrap(name: string, body: T.TransitRewrapBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.TransitRewrapAnswer>;
    /** Sign with a key of Vault. */
    transitSign(name: string, body: T.TransitSignBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.TransitSignAnswer>;
    /** Generate a key of the model gateway. */
    generateGatewayKey(body: T.GenerateGatewayKeyBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GatewayKey>;
    /** List keys of the model gateway. */
    listGatewayKeys(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListGatewayKeysAnswer>;
    /** Revoke a key of the model gateway. */
    revokeGatewayKey(id: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.GatewayKey>;
    /** List namespaces. */
    listNamespaces(query?: {
        namespace?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListNamespacesAnswer>;
    /** Show a namespace. */
    getNamespace(name: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Namespace>;
    /** Set the share and the limit of a namespace. */
    setNamespace(name: string, body: T.SetNamespaceBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Namespace>;
    /** Who is calling, and what they may. */
    showCaller(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ShowCallerAnswer>;
    /** Explain a decision. */
    explainDecision(body: T.ExplainDecisionBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ExplainDecisionAnswer>;
    /** Try a policy against recorded requests. */
    checkPolicy(body: T.CheckPolicyBody, query?: {
        namespace?: string;
        from?: string;
    }, options?: CallOptions): Promise<T.CheckPolicyAnswer>;
    /** Read the policy again. */
    reloadPolicy(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ReloadPolicyAnswer>;
    /** Search the audit record. */
    searchAudit(query?: {
        namespace?: string;
        principal?: string;
        action?: string;
        resource?: string;
        address?: string;
        request_id?: string;
        decision?: "allow" | "deny";
        text?: string;
        from?: string;
        to?: string;
        after?: number;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.SearchAuditAnswer>;
    /** Verify the audit record. */
    verifyAudit(query?: {
        namespace?: string;
        checkpoint?: string;
    }, options?: CallOptions): Promise<T.VerifyAuditAnswer>;
    /** Export the audit record. */
    exportAudit(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<Uint8Array>;
    /** Report on a period. */
    reportAudit(query?: {
        namespace?: string;
        from?: string;
        to?: string;
    }, options?: CallOptions): Promise<T.ReportAuditAnswer>;
    /** List accounts. */
    listAccounts(options?: CallOptions): Promise<T.ListAccountsAnswer>;
    /** Add a person or a service. */
    addAccount(body: T.AddAccountBody, options?: CallOptions): Promise<T.Account>;
    /** Set an account's roles, or disable it. */
    setAccount(name: string, body?: T.SetAccountBody | undefined, options?: CallOptions): Promise<T.Account>;
    /** Remove an account. */
    removeAccount(name: string, options?: CallOptions): Promise<Record<string, unknown>>;
    /** Invite a person anew. */
    resetAccount(name: string, options?: CallOptions): Promise<T.Account>;
    /** End a person's sessions. */
    signAccountOut(name: string, options?: CallOptions): Promise<Record<string, unknown>>;
    /** List API keys. */
    listApiKeys(options?: CallOptions): Promise<T.ListApiKeysAnswer>;
    /** Make an API key. */
    createApiKey(body: T.CreateApiKeyBody, options?: CallOptions): Promise<T.ApiKey>;
    /** Replace an API key. */
    rotateApiKey(id: string, body?: T.RotateApiKeyBody | undefined, options?: CallOptions): Promise<T.ApiKey>;
    /** Revoke an API key. */
    revokeApiKey(id: string, options?: CallOptions): Promise<Record<string, unknown>>;
    /** List the ways to sign in. */
    showSignInWays(options?: CallOptions): Promise<T.ShowSignInWaysAnswer>;
    /** Sign in with a password. */
    signInByPassword(body: T.SignInByPasswordBody, options?: CallOptions): Promise<T.SignIn>;
    /** Accept an invitation. */
    signInByInvitation(body: T.SignInByInvitationBody, options?: CallOptions): Promise<T.SignIn>;
    /** Get a challenge for a passkey. */
    challengePasskey(options?: CallOptions): Promise<T.ChallengePasskeyAnswer>;
    /** Sign in with a passkey. */
    signInByPasskey(body: T.PasskeyAssertion, options?: CallOptions): Promise<T.SignIn>;
    /** Send a browser to a provider. */
    beginAtProvider(body: T.BeginAtProviderBody, options?: CallOptions): Promise<T.BeginAtProviderAnswer>;
    /** Sign in with a provider's code. */
    finishAtProvider(body: T.FinishAtProviderBody, options?: CallOptions): Promise<T.SignIn>;
    /** Get a provider's code for a terminal. */
    beginForDevice(body: T.BeginForDeviceBody, options?: CallOptions): Promise<T.BeginForDeviceAnswer>;
    /** Ask whether the person has agreed. */
    finishForDevice(body: T.FinishForDeviceBody, options?: CallOptions): Promise<T.SignIn>;
    /** Renew the tokens of a session. */
    refreshSession(body: T.RefreshSessionBody, options?: CallOptions): Promise<T.SignIn>;
    /** Show your account. */
    showOwnAccount(options?: CallOptions): Promise<T.ShowOwnAccountAnswer>;
    /** Sign out, here or everywhere. */
    signSelfOut(body?: T.SignSelfOutBody | undefined, options?: CallOptions): Promise<Record<string, unknown>>;
    /** End one of your sessions. */
    endOwnSession(id: string, options?: CallOptions): Promise<Record<string, unknown>>;
    /** Change your password. */
    changeOwnPassword(body: T.ChangeOwnPasswordBody, options?: CallOptions): Promise<Record<string, unknown>>;
    /** Get a secret for an authenticator app. */
    offerTotp(options?: CallOptions): Promise<T.OfferTotpAnswer>;
    /** Set up an authenticator app. */
    confirmTotp(body: T.ConfirmTotpBody, options?: CallOptions): Promise<T.ConfirmTotpAnswer>;
    /** Remove your authenticator app. */
    removeTotp(options?: CallOptions): Promise<Record<string, unknown>>;
    /** Get a challenge for a new passkey. */
    offerPasskey(options?: CallOptions): Promise<T.OfferPasskeyAnswer>;
    /** Add a passkey. */
    addPasskey(body: T.AddPasskeyBody, options?: CallOptions): Promise<Record<string, unknown>>;
    /** Remove a passkey. */
    removePasskey(id: string, options?: CallOptions): Promise<Record<string, unknown>>;
    /** Show a code as a second factor. */
    stepUpByCode(body: T.StepUpByCodeBody, options?: CallOptions): Promise<Record<string, unknown>>;
    /** Show a passkey as a second factor. */
    stepUpByPasskey(body: T.PasskeyAssertion, options?: CallOptions): Promise<Record<string, unknown>>;
    /** List what is paused. */
    listPauses(query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ListPausesAnswer>;
    /** Pause a workflow, an agent type or a namespace. */
    pause(body: T.PauseBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.PauseAnswer>;
    /** Resume a workflow, an agent type or a namespace. */
    resume(body: T.ResumeBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.ResumeAnswer>;
    /** Register an agent. */
    registerAgent(body: T.RegisterAgentBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.RegisterAgentAnswer>;
    /** List agents. */
    listAgents(query?: {
        namespace?: string;
        type?: string;
        limit?: number;
        cursor?: string;
    }, options?: CallOptions): Promise<T.ListAgentsAnswer>;
    /** Show an agent. */
    getAgent(agent: string, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Agent>;
    /** Remove an agent. */
    removeAgent(agent: string, query?: {
        namespace?: string;
        reason?: string;
    }, options?: CallOptions): Promise<null>;
    /** Keep leases alive and learn what to stop. */
    heartbeat(agent: string, body?: T.HeartbeatBody | undefined, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.HeartbeatAnswer>;
    /** Report results and take work. */
    work(body: T.WorkBody, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.WorkAnswer>;
    /** Store an artifact. */
    putArtifact(sha256: string, body: Uint8Array, query?: {
        namespace?: string;
    }, options?: CallOptions): Promise<T.Stored>;
    /** Fetch an artifact. */
    getArtifact(sha256: string, query?: {
        namespace?: string;
        name?: string;
        download?: boolean;
    }, options?: CallOptions): Promise<Uint8Array>;
}
