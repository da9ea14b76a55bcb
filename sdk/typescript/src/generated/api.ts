// Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit.
import { type CallOptions, segment, type Transport } from "../transport.js";
import type * as T from "./types.js";

export class Api {
  constructor(private readonly transport: Transport) {}

  /** Whether the process answers. */
  getHealth(options?: CallOptions): Promise<T.GetHealthAnswer> {
    return this.transport.call("GET", `/healthz`, { ...options });
  }

  /** Metrics for Prometheus. */
  getMetrics(options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("GET", `/metrics`, { raw: true, ...options });
  }

  /** This document. */
  getOpenapi(options?: CallOptions): Promise<T.GetOpenapiAnswer> {
    return this.transport.call("GET", `/openapi.json`, { ...options });
  }

  /** Whether work is accepted. */
  getReadiness(options?: CallOptions): Promise<T.GetReadinessAnswer> {
    return this.transport.call("GET", `/readyz`, { ...options });
  }

  /** List accounts. */
  listAccounts(options?: CallOptions): Promise<T.ListAccountsAnswer> {
    return this.transport.call("GET", `/v1/accounts`, { ...options });
  }

  /** Add a person or a service. */
  addAccount(body: T.AddAccountBody, options?: CallOptions): Promise<T.Account> {
    return this.transport.call("POST", `/v1/accounts`, { body, ...options });
  }

  /** Remove an account. */
  removeAccount(name: string, options?: CallOptions): Promise<T.RemoveAccountAnswer> {
    return this.transport.call("DELETE", `/v1/accounts/${segment(name)}`, { ...options });
  }

  /** Set an account's roles, or disable it. */
  setAccount(name: string, body: T.SetAccountBody | undefined = undefined, options?: CallOptions): Promise<T.Account> {
    return this.transport.call("POST", `/v1/accounts/${segment(name)}`, { body, ...options });
  }

  /** Invite a person anew. */
  resetAccount(name: string, options?: CallOptions): Promise<T.Account> {
    return this.transport.call("POST", `/v1/accounts/${segment(name)}/reset`, { ...options });
  }

  /** End a person's sessions. */
  signAccountOut(name: string, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/accounts/${segment(name)}/signout`, { ...options });
  }

  /** List agents. */
  listAgents(query: { type?: string; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListAgentsAnswer> {
    return this.transport.call("GET", `/v1/agents`, { query, ...options });
  }

  /** Register an agent. */
  registerAgent(body: T.RegisterAgentBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RegisterAgentAnswer> {
    return this.transport.call("POST", `/v1/agents`, { body, query, ...options });
  }

  /** Remove an agent. */
  removeAgent(agent: string, query: { reason?: string; namespace?: string; } = {}, options?: CallOptions): Promise<null> {
    return this.transport.call("DELETE", `/v1/agents/${segment(agent)}`, { query, ...options });
  }

  /** Show an agent. */
  getAgent(agent: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Agent> {
    return this.transport.call("GET", `/v1/agents/${segment(agent)}`, { query, ...options });
  }

  /** Bid for a task, or decline it. */
  placeBid(agent: string, body: T.PlaceBidBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<null> {
    return this.transport.call("POST", `/v1/agents/${segment(agent)}/bids`, { body, query, ...options });
  }

  /** Keep leases alive and learn what to stop. */
  heartbeat(agent: string, body: T.HeartbeatBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.HeartbeatAnswer> {
    return this.transport.call("POST", `/v1/agents/${segment(agent)}/heartbeat`, { body, query, ...options });
  }

  /** List the tasks that an agent may bid for. */
  listOffers(agent: string, query: { wait_ms?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListOffersAnswer> {
    return this.transport.call("GET", `/v1/agents/${segment(agent)}/offers`, { query, ...options });
  }

  /** Alerts and silences. */
  listAlerts(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListAlertsAnswer> {
    return this.transport.call("GET", `/v1/alerts`, { query, ...options });
  }

  /** The page behind the link of a notice. */
  getAnswerPage(query: { token: string; }, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("GET", `/v1/answer`, { query, raw: true, ...options });
  }

  /** Answer by the link of a notice. */
  answerByLink(body: Uint8Array, query: { token: string; }, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("POST", `/v1/answer`, { body, query, raw: true, ...options });
  }

  /** Apply all ready jobs of your checkout. */
  applyReadyJobs(body: T.ApplyReadyJobsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.AppliedJobs> {
    return this.transport.call("POST", `/v1/applies`, { body, query, ...options });
  }

  /** Prepare the next step of an apply. */
  prepareApplyStep(body: T.PrepareApplyStepBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.PrepareApplyStepAnswer> {
    return this.transport.call("POST", `/v1/applies/steps`, { body, query, ...options });
  }

  /** List what waits for a person. */
  listApprovals(query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListApprovalsAnswer> {
    return this.transport.call("GET", `/v1/approvals`, { query, ...options });
  }

  /** Fetch an artifact. */
  getArtifact(sha256: string, query: { name?: string; download?: boolean; namespace?: string; } = {}, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("GET", `/v1/artifacts/${segment(sha256)}`, { query, raw: true, ...options });
  }

  /** Store an artifact. */
  putArtifact(sha256: string, body: Uint8Array, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Stored> {
    return this.transport.call("PUT", `/v1/artifacts/${segment(sha256)}`, { body, query, ...options });
  }

  /** Search the audit record. */
  searchAudit(query: { principal?: string; action?: string; resource?: string; address?: string; request_id?: string; decision?: "allow" | "deny"; text?: string; from?: string; to?: string; after?: number; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.SearchAuditAnswer> {
    return this.transport.call("GET", `/v1/audit`, { query, ...options });
  }

  /** Export the audit record. */
  exportAudit(query: { part?: "current" | "archive"; namespace?: string; } = {}, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("GET", `/v1/audit/export`, { query, raw: true, ...options });
  }

  /** Report on a period. */
  reportAudit(query: { from?: string; to?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ReportAuditAnswer> {
    return this.transport.call("GET", `/v1/audit/report`, { query, ...options });
  }

  /** Verify the audit record. */
  verifyAudit(query: { checkpoint?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.VerifyAuditAnswer> {
    return this.transport.call("GET", `/v1/audit/verification`, { query, ...options });
  }

  /** Try a policy against recorded requests. */
  checkPolicy(body: T.CheckPolicyBody, query: { from?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.CheckPolicyAnswer> {
    return this.transport.call("POST", `/v1/auth/check`, { body, query, ...options });
  }

  /** Read the policy again. */
  reloadPolicy(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReloadPolicyAnswer> {
    return this.transport.call("POST", `/v1/auth/reload`, { query, ...options });
  }

  /** Who is calling, and what they may. */
  showCaller(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ShowCallerAnswer> {
    return this.transport.call("GET", `/v1/auth/whoami`, { query, ...options });
  }

  /** Explain a decision. */
  explainDecision(body: T.ExplainDecisionBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ExplainDecisionAnswer> {
    return this.transport.call("POST", `/v1/auth/why`, { body, query, ...options });
  }

  /** The backups of the server. */
  showBackups(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Backups> {
    return this.transport.call("GET", `/v1/backups`, { query, ...options });
  }

  /** Start a backup. */
  startBackup(body: T.StartBackupBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.BackupJob> {
    return this.transport.call("POST", `/v1/backups`, { body, query, ...options });
  }

  /** List batches. */
  listBatches(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListBatchesAnswer> {
    return this.transport.call("GET", `/v1/batches`, { query, ...options });
  }

  /** Do something to every live run that a filter matches. */
  startBatch(body: T.StartBatchBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Batch> {
    return this.transport.call("POST", `/v1/batches`, { body, query, ...options });
  }

  /** Show a batch. */
  showBatch(batch: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Batch> {
    return this.transport.call("GET", `/v1/batches/${segment(batch)}`, { query, ...options });
  }

  /** The members of the cluster. */
  showCluster(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Cluster> {
    return this.transport.call("GET", `/v1/cluster`, { query, ...options });
  }

  /** Forget a member that has stopped. */
  removeMember(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Cluster> {
    return this.transport.call("DELETE", `/v1/cluster/members/${segment(name)}`, { query, ...options });
  }

  /** Let another member lead. */
  stepDown(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Cluster> {
    return this.transport.call("POST", `/v1/cluster/step-down`, { query, ...options });
  }

  /** What all runs of a namespace cost, by model and key. */
  getCosts(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetCostsAnswer> {
    return this.transport.call("GET", `/v1/costs`, { query, ...options });
  }

  /** What the runs of a period cost, by day, person and repository. */
  getCostReport(query: { from?: string; before?: string; zone?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.GetCostReportAnswer> {
    return this.transport.call("GET", `/v1/costs/report`, { query, ...options });
  }

  /** List dead letters. */
  listDeadLetters(query: { topic?: string; group?: string; reason?: string; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListDeadLettersAnswer> {
    return this.transport.call("GET", `/v1/dead-letters`, { query, ...options });
  }

  /** Discard dead letters. */
  discardDeadLetters(body: T.DiscardDeadLettersBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.DiscardDeadLettersAnswer> {
    return this.transport.call("POST", `/v1/dead-letters/discard`, { body, query, ...options });
  }

  /** Give dead letters back to their group. */
  redriveDeadLetters(body: T.RedriveDeadLettersBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RedriveDeadLettersAnswer> {
    return this.transport.call("POST", `/v1/dead-letters/redrive`, { body, query, ...options });
  }

  /** Show a dead letter. */
  getDeadLetter(number: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.DeadLetter> {
    return this.transport.call("GET", `/v1/dead-letters/${segment(number)}`, { query, ...options });
  }

  /** Acknowledge, give back, bury or extend deliveries. */
  settleDeliveries(body: T.SettleDeliveriesBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.SettleDeliveriesAnswer> {
    return this.transport.call("POST", `/v1/deliveries/settle`, { body, query, ...options });
  }

  /** Show the keys of encryption at rest. */
  getEncryption(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetEncryptionAnswer> {
    return this.transport.call("GET", `/v1/encryption`, { query, ...options });
  }

  /** Encrypt with a new key from now on. */
  rotateDataKey(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RotateDataKeyAnswer> {
    return this.transport.call("POST", `/v1/encryption/rotate`, { query, ...options });
  }

  /** List the forges of a namespace. */
  listForges(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListForgesAnswer> {
    return this.transport.call("GET", `/v1/forges`, { query, ...options });
  }

  /** Connect a forge, or replace its token. */
  addForge(body: T.AddForgeBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ForgeReport> {
    return this.transport.call("POST", `/v1/forges`, { body, query, ...options });
  }

  /** Check the chain from an issue to a pull request. */
  checkForges(body: T.CheckForgesBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ForgeReport> {
    return this.transport.call("POST", `/v1/forges/check`, { body, query, ...options });
  }

  /** Create a label in a repository. */
  createForgeLabel(body: T.CreateForgeLabelBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.CreateForgeLabelAnswer> {
    return this.transport.call("POST", `/v1/forges/labels`, { body, query, ...options });
  }

  /** Look up a pull request. */
  lookUpPullRequest(body: T.LookUpPullRequestBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.LookUpPullRequestAnswer> {
    return this.transport.call("POST", `/v1/forges/pull-request`, { body, query, ...options });
  }

  /** Take a step of a trial in a scratch repository. */
  takeForgeTrialStep(body: T.TakeForgeTrialStepBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.TakeForgeTrialStepAnswer> {
    return this.transport.call("POST", `/v1/forges/trials`, { body, query, ...options });
  }

  /** Disconnect a forge. */
  removeForge(forge: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RemoveForgeAnswer> {
    return this.transport.call("POST", `/v1/forges/${segment(forge)}/remove`, { query, ...options });
  }

  /** Take a webhook of a forge. */
  takeForgeWebhook(forge: string, body: Record<string, unknown>, options?: CallOptions): Promise<null> {
    return this.transport.call("POST", `/v1/forges/${segment(forge)}/webhook`, { body, ...options });
  }

  /** List keys of the model gateway. */
  listGatewayKeys(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListGatewayKeysAnswer> {
    return this.transport.call("GET", `/v1/gateway-keys`, { query, ...options });
  }

  /** Generate a key of the model gateway. */
  generateGatewayKey(body: T.GenerateGatewayKeyBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GatewayKey> {
    return this.transport.call("POST", `/v1/gateway-keys`, { body, query, ...options });
  }

  /** Revoke a key of the model gateway. */
  revokeGatewayKey(id: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GatewayKey> {
    return this.transport.call("DELETE", `/v1/gateway-keys/${segment(id)}`, { query, ...options });
  }

  /** Start a goal. */
  startGoal(body: T.StartGoalBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.StartGoalAnswer> {
    return this.transport.call("POST", `/v1/goals`, { body, query, ...options });
  }

  /** Show what is unwell and what is done about it. */
  getFleetHealth(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetFleetHealthAnswer> {
    return this.transport.call("GET", `/v1/health`, { query, ...options });
  }

  /** Report how a worker's calls to MCP servers fare. */
  reportWorkerHealth(body: T.ReportWorkerHealthBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReportWorkerHealthAnswer> {
    return this.transport.call("POST", `/v1/health`, { body, query, ...options });
  }

  /** Take over a run of another server. */
  importRun(body: T.ImportRunBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ImportedRun> {
    return this.transport.call("POST", `/v1/imports`, { body, query, ...options });
  }

  /** Take over what an attempt of an imported run printed. */
  importLog(body: T.ImportLogBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ImportLogAnswer> {
    return this.transport.call("POST", `/v1/imports/logs`, { body, query, ...options });
  }

  /** List jobs with their status. */
  listJobs(query: { repository?: string; run?: string; status?: "open"; limit?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListJobsAnswer> {
    return this.transport.call("GET", `/v1/jobs`, { query, ...options });
  }

  /** Start tasks or a goal without a workflow. */
  startJob(body: T.StartJobBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.StartedJob> {
    return this.transport.call("POST", `/v1/jobs`, { body, query, ...options });
  }

  /** Join as a worker. */
  joinWorker(body: T.JoinWorkerBody, options?: CallOptions): Promise<T.JoinWorkerAnswer> {
    return this.transport.call("POST", `/v1/join`, { body, ...options });
  }

  /** List API keys. */
  listApiKeys(options?: CallOptions): Promise<T.ListApiKeysAnswer> {
    return this.transport.call("GET", `/v1/keys`, { ...options });
  }

  /** Make an API key. */
  createApiKey(body: T.CreateApiKeyBody, options?: CallOptions): Promise<T.ApiKey> {
    return this.transport.call("POST", `/v1/keys`, { body, ...options });
  }

  /** Revoke an API key. */
  revokeApiKey(id: string, options?: CallOptions): Promise<T.RevokeApiKeyAnswer> {
    return this.transport.call("DELETE", `/v1/keys/${segment(id)}`, { ...options });
  }

  /** Replace an API key. */
  rotateApiKey(id: string, body: T.RotateApiKeyBody | undefined = undefined, options?: CallOptions): Promise<T.ApiKey> {
    return this.transport.call("POST", `/v1/keys/${segment(id)}/rotate`, { body, ...options });
  }

  /** List lessons, tasks or repositories. */
  listKnowledge(query: { kind?: "lessons" | "tasks" | "repositories"; repository?: string; search?: string; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListKnowledgeAnswer> {
    return this.transport.call("GET", `/v1/knowledge`, { query, ...options });
  }

  /** Forget a lesson, a task or a repository. */
  forgetKnowledge(body: T.ForgetKnowledgeBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ForgetKnowledgeAnswer> {
    return this.transport.call("POST", `/v1/knowledge/forget`, { body, query, ...options });
  }

  /** Show a lesson or a task. */
  getKnowledge(query: { id: string; namespace?: string; }, options?: CallOptions): Promise<T.KnowledgeNode> {
    return this.transport.call("GET", `/v1/knowledge/item`, { query, ...options });
  }

  /** Add lessons. */
  addLessons(body: T.AddLessonsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.AddLessonsAnswer> {
    return this.transport.call("POST", `/v1/knowledge/lessons`, { body, query, ...options });
  }

  /** Edit a lesson. */
  editLesson(id: string, body: T.EditLessonBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.KnowledgeNode> {
    return this.transport.call("POST", `/v1/knowledge/lessons/${segment(id)}`, { body, query, ...options });
  }

  /** Query the knowledge graph. */
  queryKnowledge(body: T.QueryKnowledgeBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.QueryKnowledgeAnswer> {
    return this.transport.call("POST", `/v1/knowledge/query`, { body, query, ...options });
  }

  /** Revoke the trust in a repository's .mcp.json. */
  revokeMcpTrust(query: { repository: string; namespace?: string; }, options?: CallOptions): Promise<T.McpTrust> {
    return this.transport.call("DELETE", `/v1/mcp-trust`, { query, ...options });
  }

  /** List the repositories whose .mcp.json is trusted. */
  listMcpTrust(query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListMcpTrustAnswer> {
    return this.transport.call("GET", `/v1/mcp-trust`, { query, ...options });
  }

  /** Trust the .mcp.json of a repository. */
  giveMcpTrust(body: T.GiveMcpTrustBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.McpTrust> {
    return this.transport.call("POST", `/v1/mcp-trust`, { body, query, ...options });
  }

  /** Show your account. */
  showOwnAccount(options?: CallOptions): Promise<T.ShowOwnAccountAnswer> {
    return this.transport.call("GET", `/v1/me`, { ...options });
  }

  /** Disconnect an MCP client. */
  disconnectClient(id: string, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("DELETE", `/v1/me/clients/${segment(id)}`, { ...options });
  }

  /** Check the authorization request of an MCP client. */
  lookUpConsent(body: T.LookUpConsentBody, options?: CallOptions): Promise<T.LookUpConsentAnswer> {
    return this.transport.call("POST", `/v1/me/consent`, { body, ...options });
  }

  /** Allow or deny an MCP client. */
  decideConsent(body: T.DecideConsentBody, options?: CallOptions): Promise<T.DecideConsentAnswer> {
    return this.transport.call("POST", `/v1/me/consent/decide`, { body, ...options });
  }

  /** Show a code as a second factor. */
  stepUpByCode(body: T.StepUpByCodeBody, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/me/mfa/code`, { body, ...options });
  }

  /** Show a passkey as a second factor. */
  stepUpByPasskey(body: T.PasskeyAssertion, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/me/mfa/passkey`, { body, ...options });
  }

  /** Add a passkey. */
  addPasskey(body: T.AddPasskeyBody, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/me/passkeys`, { body, ...options });
  }

  /** Get a challenge for a new passkey. */
  offerPasskey(options?: CallOptions): Promise<T.OfferPasskeyAnswer> {
    return this.transport.call("POST", `/v1/me/passkeys/options`, { ...options });
  }

  /** Remove a passkey. */
  removePasskey(id: string, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("DELETE", `/v1/me/passkeys/${segment(id)}`, { ...options });
  }

  /** Change your password. */
  changeOwnPassword(body: T.ChangeOwnPasswordBody, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/me/password`, { body, ...options });
  }

  /** End one of your sessions. */
  endOwnSession(id: string, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("DELETE", `/v1/me/sessions/${segment(id)}`, { ...options });
  }

  /** Sign out, here or everywhere. */
  signSelfOut(body: T.SignSelfOutBody | undefined = undefined, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/me/signout`, { body, ...options });
  }

  /** Look up a waiting terminal by its code. */
  lookUpTerminal(body: T.LookUpTerminalBody, options?: CallOptions): Promise<T.LookUpTerminalAnswer> {
    return this.transport.call("POST", `/v1/me/terminal`, { body, ...options });
  }

  /** Confirm or deny a terminal. */
  decideTerminal(body: T.DecideTerminalBody, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/me/terminal/decide`, { body, ...options });
  }

  /** Remove your authenticator app. */
  removeTotp(options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("DELETE", `/v1/me/totp`, { ...options });
  }

  /** Set up an authenticator app. */
  confirmTotp(body: T.ConfirmTotpBody, options?: CallOptions): Promise<T.ConfirmTotpAnswer> {
    return this.transport.call("POST", `/v1/me/totp`, { body, ...options });
  }

  /** Get a secret for an authenticator app. */
  offerTotp(options?: CallOptions): Promise<T.OfferTotpAnswer> {
    return this.transport.call("POST", `/v1/me/totp/options`, { ...options });
  }

  /** Bring the leader's mirror and the cluster's copy of it in line. */
  syncMirror(body: T.SyncMirrorBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.SyncMirrorAnswer> {
    return this.transport.call("POST", `/v1/mirrors/sync`, { body, query, ...options });
  }

  /** List namespaces. */
  listNamespaces(query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListNamespacesAnswer> {
    return this.transport.call("GET", `/v1/namespaces`, { query, ...options });
  }

  /** Show a namespace. */
  getNamespace(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Namespace> {
    return this.transport.call("GET", `/v1/namespaces/${segment(name)}`, { query, ...options });
  }

  /** Set the share and the limit of a namespace. */
  setNamespace(name: string, body: T.SetNamespaceBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Namespace> {
    return this.transport.call("POST", `/v1/namespaces/${segment(name)}`, { body, query, ...options });
  }

  /** What became of pull requests, by repository. */
  listOutcomes(query: { workflow?: string; started_by?: string; created_from?: string; created_before?: string; finished_from?: string; finished_before?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListOutcomesAnswer> {
    return this.transport.call("GET", `/v1/outcomes`, { query, ...options });
  }

  /** Pause a workflow, an agent type or a namespace. */
  pause(body: T.PauseBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.PauseAnswer> {
    return this.transport.call("POST", `/v1/pause`, { body, query, ...options });
  }

  /** List what is paused. */
  listPauses(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListPausesAnswer> {
    return this.transport.call("GET", `/v1/pauses`, { query, ...options });
  }

  /** Plan a workflow from a description. */
  createPlan(body: T.CreatePlanBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.CreatePlanAnswer> {
    return this.transport.call("POST", `/v1/plans`, { body, query, ...options });
  }

  /** List pools of workers with their last decision. */
  listPools(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListPoolsAnswer> {
    return this.transport.call("GET", `/v1/pools`, { query, ...options });
  }

  /** Report pools and learn how large they should be. */
  reportPools(body: T.ReportPoolsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReportPoolsAnswer> {
    return this.transport.call("POST", `/v1/pools`, { body, query, ...options });
  }

  /** List previews. */
  listPreviews(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Previews> {
    return this.transport.call("GET", `/v1/previews`, { query, ...options });
  }

  /** Show what models cost. */
  showPrices(query: { namespace?: string; } = {}, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("GET", `/v1/prices`, { query, ...options });
  }

  /** Take a newer table of prices, or single ones. */
  takePrices(body: T.TakePricesBody, query: { entries?: boolean; older?: boolean; namespace?: string; } = {}, options?: CallOptions): Promise<T.TakePricesAnswer> {
    return this.transport.call("POST", `/v1/prices`, { body, query, ...options });
  }

  /** List the accounts at vendors of models, with their limits. */
  listProviders(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListProvidersAnswer> {
    return this.transport.call("GET", `/v1/providers`, { query, ...options });
  }

  /** Compare models with their vendors' lists and prices. */
  checkModels(body: T.CheckModelsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.CheckModelsAnswer> {
    return this.transport.call("POST", `/v1/providers/check`, { body, query, ...options });
  }

  /** List what agents ask. */
  listQuestions(query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListQuestionsAnswer> {
    return this.transport.call("GET", `/v1/questions`, { query, ...options });
  }

  /** Brokers, routes and switches. */
  getQueueBackends(options?: CallOptions): Promise<T.QueueBackends> {
    return this.transport.call("GET", `/v1/queue-backends`, { ...options });
  }

  /** Show the newest migration of queues. */
  getQueueMigration(options?: CallOptions): Promise<T.QueueMigration> {
    return this.transport.call("GET", `/v1/queue-migration`, { ...options });
  }

  /** Move messages from one backend to another. */
  migrateQueues(body: T.MigrateQueuesBody, options?: CallOptions): Promise<T.QueueMigration> {
    return this.transport.call("POST", `/v1/queue-migration`, { body, ...options });
  }

  /** Give up an unfinished migration of queues. */
  giveUpQueueMigration(body: Record<string, unknown>, options?: CallOptions): Promise<T.QueueMigration> {
    return this.transport.call("POST", `/v1/queue-migration/give-up`, { body, ...options });
  }

  /** List topics. */
  listQueues(query: { pattern?: string; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListQueuesAnswer> {
    return this.transport.call("GET", `/v1/queues`, { query, ...options });
  }

  /** Show a topic. */
  getQueue(topic: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Topic> {
    return this.transport.call("GET", `/v1/queues/${segment(topic)}`, { query, ...options });
  }

  /** Look at messages that wait. */
  peekMessages(topic: string, query: { limit?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.PeekMessagesAnswer> {
    return this.transport.call("GET", `/v1/queues/${segment(topic)}/messages`, { query, ...options });
  }

  /** Publish messages. */
  publishMessages(topic: string, body: T.PublishMessagesBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.PublishMessagesAnswer> {
    return this.transport.call("POST", `/v1/queues/${segment(topic)}/messages`, { body, query, ...options });
  }

  /** Pause deliveries of a topic. */
  pauseQueue(topic: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Topic> {
    return this.transport.call("POST", `/v1/queues/${segment(topic)}/pause`, { query, ...options });
  }

  /** Remove all messages that wait. */
  purgeQueue(topic: string, body: T.PurgeQueueBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.PurgeQueueAnswer> {
    return this.transport.call("POST", `/v1/queues/${segment(topic)}/purge`, { body, query, ...options });
  }

  /** Resume deliveries of a topic. */
  resumeQueue(topic: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Topic> {
    return this.transport.call("POST", `/v1/queues/${segment(topic)}/resume`, { query, ...options });
  }

  /** Take deliveries. */
  takeDeliveries(topic: string, body: T.TakeDeliveriesBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.TakeDeliveriesAnswer> {
    return this.transport.call("POST", `/v1/queues/${segment(topic)}/take`, { body, query, ...options });
  }

  /** Figures over finished runs. */
  getReport(query: { finished_from?: string; finished_before?: string; limit?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.GetReportAnswer> {
    return this.transport.call("GET", `/v1/report`, { query, ...options });
  }

  /** Resume a workflow, an agent type or a namespace. */
  resume(body: T.ResumeBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ResumeAnswer> {
    return this.transport.call("POST", `/v1/resume`, { body, query, ...options });
  }

  /** Start many runs. */
  startRuns(body: T.StartRunsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.StartRunsAnswer> {
    return this.transport.call("POST", `/v1/run-starts`, { body, query, ...options });
  }

  /** List runs. */
  listRuns(query: { state?: "live" | "finished" | "running" | "review" | "paused" | "queued" | "succeeded" | "failed" | "cancelled"; workflow?: string; label?: T.Labels; started_by?: string; error?: string; text?: string; created_from?: string; created_before?: string; finished_from?: string; finished_before?: string; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListRunsAnswer> {
    return this.transport.call("GET", `/v1/runs`, { query, ...options });
  }

  /** Start a run. */
  startRun(body: T.StartRunBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Started> {
    return this.transport.call("POST", `/v1/runs`, { body, query, ...options });
  }

  /** Show a run. */
  getRun(run: string, query: { tasks?: boolean; namespace?: string; } = {}, options?: CallOptions): Promise<T.RunFull> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}`, { query, ...options });
  }

  /** List what you may do with a run. */
  getRunActions(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Actions> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/actions`, { query, ...options });
  }

  /** Apply the work of a run to your checkout. */
  applyRun(run: string, body: T.ApplyRunBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.AppliedJob> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/apply`, { body, query, ...options });
  }

  /** List the artifacts of a run. */
  listArtifacts(run: string, query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListArtifactsAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/artifacts`, { query, ...options });
  }

  /** Raise the budget of a run. */
  raiseBudget(run: string, body: T.RaiseBudgetBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Run> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/budget`, { body, query, ...options });
  }

  /** Get the commits of a run as a git bundle. */
  getRunBundle(run: string, query: { repository?: string; namespace?: string; } = {}, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/bundle`, { query, raw: true, ...options });
  }

  /** Cancel a run. */
  cancelRun(run: string, body: T.CancelRunBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Run> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/cancel`, { body, query, ...options });
  }

  /** What a run or a task changed in its repository. */
  showChanges(run: string, query: { task?: string; attempt?: number; file?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.Changes> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/changes`, { query, ...options });
  }

  /** List the checks of a run's merged tasks. */
  listChecks(run: string, query: { task?: string; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListChecksAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/checks`, { query, ...options });
  }

  /** List the comments on a run's changes. */
  listComments(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReviewComments> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/comments`, { query, ...options });
  }

  /** Comment on a changed line. */
  addComment(run: string, body: T.AddCommentBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReviewComment> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/comments`, { body, query, ...options });
  }

  /** Delete a comment. */
  deleteComment(run: string, comment: number, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReviewComments> {
    return this.transport.call("DELETE", `/v1/runs/${segment(run)}/comments/${segment(comment)}`, { query, ...options });
  }

  /** What a run cost, by task, agent, model and key. */
  getRunCosts(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetRunCostsAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/costs`, { query, ...options });
  }

  /** Delete the branch of a finished run. */
  discardRun(run: string, body: T.DiscardRunBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.DecidedWork> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/discard`, { body, query, ...options });
  }

  /** Dismiss a finding of a review. */
  dismissFinding(run: string, body: T.DismissFindingBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.DismissFindingAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/dismissals`, { body, query, ...options });
  }

  /** The whole record of a run. */
  exportRun(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ExportedRun> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/export`, { query, ...options });
  }

  /** Continue a job with a message. */
  followUp(run: string, body: T.FollowUpBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.FollowUpAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/follow-ups`, { body, query, ...options });
  }

  /** What a run will cost and how long it will take. */
  getRunForecast(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetRunForecastAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/forecast`, { query, ...options });
  }

  /** Show a goal. */
  getGoal(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Goal> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/goal`, { query, ...options });
  }

  /** Ask for a change of a goal. */
  changeGoal(run: string, body: T.ChangeGoalBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ChangeGoalAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/goal/changes`, { body, query, ...options });
  }

  /** Edit the plan of a goal. */
  editGoal(run: string, body: T.EditGoalBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.EditGoalAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/goal/edits`, { body, query, ...options });
  }

  /** Whether the work of a run has a product, and merges cleanly. */
  getHandover(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetHandoverAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/handover`, { query, ...options });
  }

  /** Move a live run to another version of its workflow. */
  migrateRun(run: string, body: T.MigrateRunBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.MigrateRunAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/migrate`, { body, query, ...options });
  }

  /** List running attempts that change the same files. */
  listRunOverlaps(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListRunOverlapsAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/overlaps`, { query, ...options });
  }

  /** Pause a run. */
  pauseRun(run: string, body: T.PauseRunBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Run> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/pause`, { body, query, ...options });
  }

  /** List the previews of a run. */
  listPreviewsOfRun(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Previews> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/previews`, { query, ...options });
  }

  /** Open a preview of a run or a task, and get a ticket for it. */
  openPreview(run: string, body: T.OpenPreviewBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Preview> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/previews`, { body, query, ...options });
  }

  /** End the previews of a run. */
  stopPreviews(run: string, body: T.StopPreviewsBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Previews> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/previews/stop`, { body, query, ...options });
  }

  /** The signed proof of a finished run. */
  getRunProof(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetRunProofAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/proof`, { query, ...options });
  }

  /** The pull requests of a run. */
  getPullRequests(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.PullRequests> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/pull-requests`, { query, ...options });
  }

  /** Open the pull requests of a finished run. */
  openPullRequests(run: string, body: T.OpenPullRequestsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.PullRequests> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/pull-requests`, { body, query, ...options });
  }

  /** List the queries of a run. */
  listQueries(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListQueriesAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/queries`, { query, ...options });
  }

  /** Ask a query of a run. */
  askQuery(run: string, name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.QueryAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/queries/${segment(name)}`, { query, ...options });
  }

  /** Send a message to the author of a job. */
  replyToJob(run: string, body: T.ReplyToJobBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReplyToJobAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/reply`, { body, query, ...options });
  }

  /** Resume a paused run. */
  resumeRun(run: string, body: T.ResumeRunBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Run> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/resume`, { body, query, ...options });
  }

  /** Retry the paused tasks of a live run, or take up a finished one. */
  retryRun(run: string, body: T.RetryRunBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RetryRunAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/retry`, { body, query, ...options });
  }

  /** The findings and files of a run, for its review. */
  showReview(run: string, query: { since?: string; path?: string; product?: boolean; markdown?: boolean; namespace?: string; } = {}, options?: CallOptions): Promise<T.Review> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/review`, { query, ...options });
  }

  /** Mark comments as sent to their agent. */
  markCommentsSent(run: string, body: T.MarkCommentsSentBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReviewComments> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/sent-comments`, { body, query, ...options });
  }

  /** Send a signal to a live run. */
  sendSignal(run: string, name: string, body: T.SendSignalBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.SignalSent> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/signals/${segment(name)}`, { body, query, ...options });
  }

  /** List the tasks of a run. */
  listTasks(run: string, query: { state?: string; limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListTasksAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks`, { query, ...options });
  }

  /** Show a task. */
  getTask(run: string, task: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Task> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}`, { query, ...options });
  }

  /** List what you may do with a task. */
  getTaskActions(run: string, task: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Actions> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/actions`, { query, ...options });
  }

  /** Answer an agent's question. */
  answerQuestion(run: string, task: string, body: T.AnswerQuestionBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.AnswerQuestionAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/answer`, { body, query, ...options });
  }

  /** Approve a task. */
  approveTask(run: string, task: string, body: T.ApproveTaskBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Task> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/approve`, { body, query, ...options });
  }

  /** List the attempts of a task. */
  listAttempts(run: string, task: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListAttemptsAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/attempts`, { query, ...options });
  }

  /** Read or follow the log of an attempt. */
  getLog(run: string, task: string, attempt: number, query: { offset?: number; limit?: number; namespace?: string; } = {}, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/attempts/${segment(attempt)}/logs`, { query, raw: true, ...options });
  }

  /** Append to the log of an attempt. */
  appendLog(run: string, task: string, attempt: number, body: Uint8Array, query: { fence: number; offset: number; namespace?: string; }, options?: CallOptions): Promise<T.AppendLogAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/attempts/${segment(attempt)}/logs`, { body, query, ...options });
  }

  /** Cancel a task. */
  cancelTask(run: string, task: string, body: T.CancelTaskBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Task> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/cancel`, { body, query, ...options });
  }

  /** Show what people and an agent said to each other. */
  getConversation(run: string, task: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetConversationAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/conversation`, { query, ...options });
  }

  /** Reject a task. */
  rejectTask(run: string, task: string, body: T.RejectTaskBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Task> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/reject`, { body, query, ...options });
  }

  /** Retry a task. */
  retryTask(run: string, task: string, body: T.RetryTaskBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Task> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/retry`, { body, query, ...options });
  }

  /** Tell an agent something, or take over from it. */
  tellTask(run: string, task: string, body: T.TellTaskBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.TellTaskAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/tasks/${segment(task)}/tell`, { body, query, ...options });
  }

  /** Why a task waits, runs or ended. */
  whyTask(run: string, task: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Why> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/tasks/${segment(task)}/why`, { query, ...options });
  }

  /** The trace of a run, with its critical path. */
  getRunTrace(run: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetRunTraceAnswer> {
    return this.transport.call("GET", `/v1/runs/${segment(run)}/trace`, { query, ...options });
  }

  /** Take the apply of a job back. */
  undoApply(run: string, body: T.UndoApplyBody | undefined = undefined, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.UndoApplyAnswer> {
    return this.transport.call("POST", `/v1/runs/${segment(run)}/undo`, { body, query, ...options });
  }

  /** List schedules. */
  listSchedules(query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListSchedulesAnswer> {
    return this.transport.call("GET", `/v1/schedules`, { query, ...options });
  }

  /** Delete a schedule. */
  deleteSchedule(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.DeleteScheduleAnswer> {
    return this.transport.call("DELETE", `/v1/schedules/${segment(name)}`, { query, ...options });
  }

  /** Show a schedule. */
  getSchedule(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Schedule> {
    return this.transport.call("GET", `/v1/schedules/${segment(name)}`, { query, ...options });
  }

  /** Make or change a schedule. */
  setSchedule(name: string, body: T.SetScheduleBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Schedule> {
    return this.transport.call("POST", `/v1/schedules/${segment(name)}`, { body, query, ...options });
  }

  /** Start the runs of a schedule for a time that has passed. */
  backfillSchedule(name: string, body: T.BackfillScheduleBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.BackfillScheduleAnswer> {
    return this.transport.call("POST", `/v1/schedules/${segment(name)}/backfill`, { body, query, ...options });
  }

  /** Pause a schedule. */
  pauseSchedule(name: string, body: T.PauseScheduleBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Schedule> {
    return this.transport.call("POST", `/v1/schedules/${segment(name)}/pause`, { body, query, ...options });
  }

  /** Resume a schedule. */
  resumeSchedule(name: string, body: T.ResumeScheduleBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Schedule> {
    return this.transport.call("POST", `/v1/schedules/${segment(name)}/resume`, { body, query, ...options });
  }

  /** Start a run of a schedule now. */
  triggerSchedule(name: string, body: T.TriggerScheduleBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Started> {
    return this.transport.call("POST", `/v1/schedules/${segment(name)}/trigger`, { body, query, ...options });
  }

  /** What a namespace has learned about agents. */
  getScores(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetScoresAnswer> {
    return this.transport.call("GET", `/v1/scores`, { query, ...options });
  }

  /** Set starting ratings from a comparison. */
  setStartingScores(body: T.SetStartingScoresBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.SetStartingScoresAnswer> {
    return this.transport.call("POST", `/v1/scores`, { body, query, ...options });
  }

  /** Seal all secrets with a new key. */
  rekeySecrets(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RekeySecretsAnswer> {
    return this.transport.call("POST", `/v1/secret-store/rekey`, { query, ...options });
  }

  /** List secrets. */
  listSecrets(query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListSecretsAnswer> {
    return this.transport.call("GET", `/v1/secrets`, { query, ...options });
  }

  /** Remove a secret. */
  removeSecret(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Secret> {
    return this.transport.call("DELETE", `/v1/secrets/${segment(name)}`, { query, ...options });
  }

  /** Show a secret without its value. */
  getSecret(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Secret> {
    return this.transport.call("GET", `/v1/secrets/${segment(name)}`, { query, ...options });
  }

  /** Set a secret. */
  setSecret(name: string, body: T.SetSecretBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Secret> {
    return this.transport.call("POST", `/v1/secrets/${segment(name)}`, { body, query, ...options });
  }

  /** Replace the value of a secret. */
  rotateSecret(name: string, body: T.RotateSecretBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Secret> {
    return this.transport.call("POST", `/v1/secrets/${segment(name)}/rotate`, { body, query, ...options });
  }

  /** Search the server's log. */
  searchServerLog(query: { search?: string; run?: string; limit?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.SearchServerLogAnswer> {
    return this.transport.call("GET", `/v1/server-log`, { query, ...options });
  }

  /** Change the level of the server's log. */
  setLogLevel(body: T.SetLogLevelBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.SetLogLevelAnswer> {
    return this.transport.call("POST", `/v1/server-log/level`, { body, query, ...options });
  }

  /** List the ways to sign in. */
  showSignInWays(options?: CallOptions): Promise<T.ShowSignInWaysAnswer> {
    return this.transport.call("GET", `/v1/signin`, { ...options });
  }

  /** Get a code for a terminal. */
  beginForDevice(body: T.BeginForDeviceBody, options?: CallOptions): Promise<T.BeginForDeviceAnswer> {
    return this.transport.call("POST", `/v1/signin/device`, { body, ...options });
  }

  /** Ask whether the person has agreed. */
  finishForDevice(body: T.FinishForDeviceBody, options?: CallOptions): Promise<T.SignIn> {
    return this.transport.call("POST", `/v1/signin/device/finish`, { body, ...options });
  }

  /** Accept an invitation. */
  signInByInvitation(body: T.SignInByInvitationBody, options?: CallOptions): Promise<T.SignIn> {
    return this.transport.call("POST", `/v1/signin/invitation`, { body, ...options });
  }

  /** Send a browser to a provider. */
  beginAtProvider(body: T.BeginAtProviderBody, options?: CallOptions): Promise<T.BeginAtProviderAnswer> {
    return this.transport.call("POST", `/v1/signin/oidc`, { body, ...options });
  }

  /** Sign in with a provider's code. */
  finishAtProvider(body: T.FinishAtProviderBody, options?: CallOptions): Promise<T.SignIn> {
    return this.transport.call("POST", `/v1/signin/oidc/finish`, { body, ...options });
  }

  /** Sign in with a passkey. */
  signInByPasskey(body: T.PasskeyAssertion, options?: CallOptions): Promise<T.SignIn> {
    return this.transport.call("POST", `/v1/signin/passkey`, { body, ...options });
  }

  /** Get a challenge for a passkey. */
  challengePasskey(options?: CallOptions): Promise<T.ChallengePasskeyAnswer> {
    return this.transport.call("POST", `/v1/signin/passkey/options`, { ...options });
  }

  /** Sign in with a password. */
  signInByPassword(body: T.SignInByPasswordBody, options?: CallOptions): Promise<T.SignIn> {
    return this.transport.call("POST", `/v1/signin/password`, { body, ...options });
  }

  /** Renew the tokens of a session. */
  refreshSession(body: T.RefreshSessionBody, options?: CallOptions): Promise<T.SignIn> {
    return this.transport.call("POST", `/v1/signin/refresh`, { body, ...options });
  }

  /** Silence alerts for a time. */
  addSilence(body: T.AddSilenceBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.AddSilenceAnswer> {
    return this.transport.call("POST", `/v1/silences`, { body, query, ...options });
  }

  /** End a silence. */
  removeSilence(silence: number, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RemoveSilenceAnswer> {
    return this.transport.call("DELETE", `/v1/silences/${segment(silence)}`, { query, ...options });
  }

  /** List spending limits. */
  listSpendingLimits(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListSpendingLimitsAnswer> {
    return this.transport.call("GET", `/v1/spending-limits`, { query, ...options });
  }

  /** Set or remove a spending limit. */
  setSpendingLimit(body: T.SetSpendingLimitBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.SetSpendingLimitAnswer> {
    return this.transport.call("POST", `/v1/spending-limits`, { body, query, ...options });
  }

  /** The server's state in figures. */
  getStatus(options?: CallOptions): Promise<T.Status> {
    return this.transport.call("GET", `/v1/status`, { ...options });
  }

  /** Show the authority and its workers. */
  getTls(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetTlsAnswer> {
    return this.transport.call("GET", `/v1/tls`, { query, ...options });
  }

  /** Renew the certificate of a worker. */
  renewWorker(body: T.RenewWorkerBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RenewWorkerAnswer> {
    return this.transport.call("POST", `/v1/tls/renew`, { body, query, ...options });
  }

  /** Invite a worker. */
  inviteWorker(body: T.InviteWorkerBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.InviteWorkerAnswer> {
    return this.transport.call("POST", `/v1/tls/workers`, { body, query, ...options });
  }

  /** Revoke a worker. */
  revokeWorker(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RevokeWorkerAnswer> {
    return this.transport.call("DELETE", `/v1/tls/workers/${segment(name)}`, { query, ...options });
  }

  /** Decrypt with a key of Vault. */
  transitDecrypt(name: string, body: T.TransitDecryptBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.TransitDecryptAnswer> {
    return this.transport.call("POST", `/v1/transit/${segment(name)}/decrypt`, { body, query, ...options });
  }

  /** Encrypt with a key of Vault. */
  transitEncrypt(name: string, body: T.TransitEncryptBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.TransitEncryptAnswer> {
    return this.transport.call("POST", `/v1/transit/${segment(name)}/encrypt`, { body, query, ...options });
  }

  /** Rewrap with a key of Vault. */
  transitRewrap(name: string, body: T.TransitRewrapBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.TransitRewrapAnswer> {
    return this.transport.call("POST", `/v1/transit/${segment(name)}/rewrap`, { body, query, ...options });
  }

  /** Sign with a key of Vault. */
  transitSign(name: string, body: T.TransitSignBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.TransitSignAnswer> {
    return this.transport.call("POST", `/v1/transit/${segment(name)}/sign`, { body, query, ...options });
  }

  /** List triggers. */
  listTriggers(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListTriggersAnswer> {
    return this.transport.call("GET", `/v1/triggers`, { query, ...options });
  }

  /** Show a trigger. */
  getTrigger(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Trigger> {
    return this.transport.call("GET", `/v1/triggers/${segment(name)}`, { query, ...options });
  }

  /** Make or replace a trigger. */
  setTrigger(name: string, body: T.SetTriggerBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Trigger> {
    return this.transport.call("POST", `/v1/triggers/${segment(name)}`, { body, query, ...options });
  }

  /** Remove a trigger. */
  removeTrigger(name: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RemoveTriggerAnswer> {
    return this.transport.call("POST", `/v1/triggers/${segment(name)}/remove`, { query, ...options });
  }

  /** List voters with their weights. */
  listVoters(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ListVotersAnswer> {
    return this.transport.call("GET", `/v1/voters`, { query, ...options });
  }

  /** List what waits for you, in all namespaces. */
  listWaiting(query: { limit?: number; cursor?: string; } = {}, options?: CallOptions): Promise<T.ListWaitingAnswer> {
    return this.transport.call("GET", `/v1/waiting`, { query, ...options });
  }

  /** Report results and take work. */
  work(body: T.WorkBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.WorkAnswer> {
    return this.transport.call("POST", `/v1/work`, { body, query, ...options });
  }

  /** Say what an attempt has changed so far. */
  reportAttemptChanges(body: T.ReportAttemptChangesBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReportAttemptChangesAnswer> {
    return this.transport.call("POST", `/v1/work/changes`, { body, query, ...options });
  }

  /** Fetch messages for a working agent. */
  fetchMessages(body: T.FetchMessagesBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.FetchMessagesAnswer> {
    return this.transport.call("POST", `/v1/work/conversation`, { body, query, ...options });
  }

  /** Get the fingerprints of secrets. */
  getSecretFingerprints(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetSecretFingerprintsAnswer> {
    return this.transport.call("GET", `/v1/work/fingerprints`, { query, ...options });
  }

  /** Get what other tasks of the run were asked for. */
  getTaskIntents(body: T.GetTaskIntentsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetTaskIntentsAnswer> {
    return this.transport.call("POST", `/v1/work/intents`, { body, query, ...options });
  }

  /** Get what helps an attempt. */
  getAttemptKnowledge(body: T.GetAttemptKnowledgeBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetAttemptKnowledgeAnswer> {
    return this.transport.call("POST", `/v1/work/knowledge`, { body, query, ...options });
  }

  /** Add a worker's own lines to the server's log. */
  addWorkerLog(body: T.AddWorkerLogBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.AddWorkerLogAnswer> {
    return this.transport.call("POST", `/v1/work/log`, { body, query, ...options });
  }

  /** Wait for trouble outside the work. */
  reportOutage(body: T.OutageReport, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ReportOutageAnswer> {
    return this.transport.call("POST", `/v1/work/outage`, { body, query, ...options });
  }

  /** Claim the preview of a lease. */
  claimPreview(query: { namespace?: string; } = {}, options?: CallOptions): Promise<null> {
    return this.transport.call("POST", `/v1/work/preview`, { query, ...options });
  }

  /** Report what the author of a job is doing. */
  reportProgress(body: T.ReportProgressBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/work/progress`, { body, query, ...options });
  }

  /** Find the repository of a lease. */
  locateRepository(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.RepositoryState> {
    return this.transport.call("GET", `/v1/work/repository`, { query, ...options });
  }

  /** Push by git's protocol. */
  receivePack(body: Uint8Array, query: { namespace?: string; } = {}, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("POST", `/v1/work/repository/git-receive-pack`, { body, query, raw: true, ...options });
  }

  /** Fetch by git's protocol. */
  uploadPack(body: Uint8Array, query: { modules?: number; namespace?: string; } = {}, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("POST", `/v1/work/repository/git-upload-pack`, { body, query, raw: true, ...options });
  }

  /** Find the commits of people that a goal lacks. */
  findIncomingCommits(query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.FindIncomingCommitsAnswer> {
    return this.transport.call("POST", `/v1/work/repository/incoming`, { query, ...options });
  }

  /** Get a large file. */
  getLargeFile(sha256: string, query: { namespace?: string; } = {}, options?: CallOptions): Promise<Uint8Array> {
    return this.transport.call("GET", `/v1/work/repository/lfs/${segment(sha256)}`, { query, raw: true, ...options });
  }

  /** Store a large file. */
  putLargeFile(sha256: string, body: Uint8Array, query: { namespace?: string; } = {}, options?: CallOptions): Promise<null> {
    return this.transport.call("PUT", `/v1/work/repository/lfs/${segment(sha256)}`, { body, query, ...options });
  }

  /** Move the run's branch to a merge that has passed its check. */
  landRepositoryMerge(body: T.LandRepositoryMergeBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.LandRepositoryMergeAnswer> {
    return this.transport.call("POST", `/v1/work/repository/merge`, { body, query, ...options });
  }

  /** Store the commit of a draft. */
  receiveObjects(body: Uint8Array, query: { namespace?: string; } = {}, options?: CallOptions): Promise<Record<string, unknown>> {
    return this.transport.call("POST", `/v1/work/repository/objects`, { body, query, ...options });
  }

  /** Bring a merge into each repository of its run. */
  showRepositoryParts(query: { namespace?: string; } = {}, options?: CallOptions): Promise<null> {
    return this.transport.call("POST", `/v1/work/repository/parts`, { query, ...options });
  }

  /** List the commits that a lease needs. */
  listRepositoryRefs(query: { tags?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.RepositoryState> {
    return this.transport.call("GET", `/v1/work/repository/refs`, { query, ...options });
  }

  /** Get the secrets of an attempt. */
  getAttemptSecrets(body: T.GetAttemptSecretsBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetAttemptSecretsAnswer> {
    return this.transport.call("POST", `/v1/work/secrets`, { body, query, ...options });
  }

  /** Get the weights for the vote of an attempt. */
  getAttemptVoters(body: T.GetAttemptVotersBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.GetAttemptVotersAnswer> {
    return this.transport.call("POST", `/v1/work/voters`, { body, query, ...options });
  }

  /** List workflows. */
  listWorkflows(query: { limit?: number; cursor?: string; namespace?: string; } = {}, options?: CallOptions): Promise<T.ListWorkflowsAnswer> {
    return this.transport.call("GET", `/v1/workflows`, { query, ...options });
  }

  /** Register a workflow. */
  registerWorkflow(body: T.RegisterWorkflowBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.Registered> {
    return this.transport.call("POST", `/v1/workflows`, { body, query, ...options });
  }

  /** Find the version to start. */
  resolveWorkflow(body: T.ResolveWorkflowBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ResolveWorkflowAnswer> {
    return this.transport.call("POST", `/v1/workflows/resolve`, { body, query, ...options });
  }

  /** Check a workflow without registering it. */
  validateWorkflow(body: T.ValidateWorkflowBody, query: { namespace?: string; } = {}, options?: CallOptions): Promise<T.ValidateWorkflowAnswer> {
    return this.transport.call("POST", `/v1/workflows/validate`, { body, query, ...options });
  }

  /** Show a workflow. */
  getWorkflow(name: string, query: { version?: number; namespace?: string; } = {}, options?: CallOptions): Promise<T.WorkflowFull> {
    return this.transport.call("GET", `/v1/workflows/${segment(name)}`, { query, ...options });
  }
}
