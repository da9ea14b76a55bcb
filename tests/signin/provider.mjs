// The certified oidc-provider on a free port, which it prints. POST /control changes `state`: who is there, whether it is
// up, its key, and how it spoils the ID tokens that it gives out. Arguments: the folder with node_modules, the client's secret.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { json, text } from "node:stream/consumers";

const [packages, secret] = process.argv.slice(2);
const require = createRequire(`${packages}/package.json`);
const { Provider } = await import(require.resolve("oidc-provider"));
const { SignJWT, UnsecuredJWT, decodeJwt } = await import(require.resolve("jose"));

const newKey = () => ({ ...generateKeyPairSync("rsa", { modulusLength: 2048 }), kid: randomUUID() });
const foreign = newKey();
const foreignJwk = { ...foreign.publicKey.export({ format: "jwk" }), kid: foreign.kid };
const state = { people: {}, redirects: [], down: false, spoil: null, refresh_token: "" };
const page = (body) => `<!doctype html><html lang="en"><title>Provider</title><link rel="icon" href="data:,">${body}`;
let key = newKey();
let provider;

function spoiled(token, { claims = {}, header = {}, signer = "own" }) {
  const payload = { ...decodeJwt(token), ...claims };
  if (signer === "none") return new UnsecuredJWT(payload).encode();
  const keys = { own: key.privateKey, foreign: foreign.privateKey, public: Buffer.from(key.publicKey.export({ type: "spki", format: "pem" })) };
  return new SignJWT(payload).setProtectedHeader({ alg: "RS256", kid: key.kid, ...header }).sign(keys[signer]);
}

function makeProvider() {
  provider = new Provider(issuer, {
    clients: [{ client_id: "ez", client_secret: secret, redirect_uris: state.redirects, grant_types: ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"] }],
    jwks: { keys: [{ ...key.privateKey.export({ format: "jwk" }), kid: key.kid }] },
    claims: { openid: ["sub", "amr"], email: ["email", "email_verified"], profile: ["name", "groups"] },
    acrValues: ["gold"],
    pkce: { required: () => true },
    issueRefreshToken: () => true,
    rotateRefreshToken: true,
    cookies: { keys: [randomUUID()] },
    findAccount: (_, id) => state.people[id] && { accountId: id, claims: () => ({ sub: id, email: `${id}@example.test`, email_verified: true, ...state.people[id] }) },
    // Its own pages would fetch fonts from the internet.
    renderError: (context, out) => { context.body = JSON.stringify(out); },
    features: {
      devInteractions: { enabled: false },
      deviceFlow: {
        enabled: true,
        userCodeInputSource: (context) => { context.body = page("Not agreed"); },
        userCodeConfirmSource: (context, form) => { context.body = page(`${form}<button form="op.deviceConfirmForm">Yes</button>`); },
        successSource: (context) => { context.body = page("Agreed"); },
      },
    },
  });
  provider.use(async (context, next) => {
    await next();
    state.refresh_token = context.body?.refresh_token ?? state.refresh_token;
    if (state.spoil && context.body?.id_token) context.body.id_token = await spoiled(context.body.id_token, state.spoil);
  });
}

// Whoever is named is let in; any code is a second factor.
async function interact(request, response) {
  const { params } = await provider.interactionDetails(request, response);
  if (request.method === "GET") {
    return response.setHeader("Content-Type", "text/html").end(page('<form method="post"><input name="username"><input name="otp"><button>Enter</button></form>'));
  }
  const form = new URLSearchParams(await text(request));
  const accountId = form.get("username");
  if (!state.people[accountId]) return provider.interactionFinished(request, response, { error: "access_denied", error_description: "not one of ours" });
  const grant = new provider.Grant({ accountId, clientId: "ez" });
  grant.addOIDCScope(params.scope);
  const strength = form.get("otp") ? { acr: "gold", amr: ["pwd", "otp"] } : { amr: ["pwd"] };
  return provider.interactionFinished(request, response, { login: { accountId, ...strength }, consent: { grantId: await grant.save() } });
}

const server = createServer(async (request, response) => {
  if (request.url === "/control") {
    const { rotate, ...changes } = await json(request);
    Object.assign(state, changes);
    if (rotate) key = newKey();
    if (rotate || changes.redirects) makeProvider();
    return response.end(JSON.stringify({ refresh_token: state.refresh_token, foreign: foreignJwk }));
  }
  if (state.down) return request.socket.destroy();
  if (request.url === "/foreign-keys") return response.end(JSON.stringify({ keys: [foreignJwk] }));
  return request.url.startsWith("/interaction/") ? interact(request, response) : provider.callback()(request, response);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const issuer = `http://127.0.0.1:${server.address().port}`;
console.log(issuer);
process.stdin.resume().on("end", () => process.exit());
