// The ways in that this server has: providers, passwords and passkeys, a token.
import { useState } from "preact/hooks";
import { goToProvider, type Arrival } from "../account/arrival";
import { hasPeople, useWays } from "../account/identity";
import { passkeysWork, showPasskey } from "../account/passkeys";
import { CodeField } from "../account/second-factor";
import { post } from "../api/client";
import { signIn } from "../api/session";
import { go } from "../lib/router";
import { plain } from "../lib/text";
import { Command, Trouble } from "../ui/basics";
import { Field, Form, newPassword, NewPasswordFields, type FieldValues } from "../ui/form";

function WithToken({ done }: { done: () => void }) {
  const [token, setToken] = useState("");
  return (
    <>
      <p class="soft">On the machine of the server, this opens the page signed in:</p>
      <Command text="ez open" />
      <form onSubmit={(event) => { event.preventDefault(); if (token.trim() !== "") { signIn(token); done(); } }}>
        <label>
          Or paste a token
          <input type="password" value={token} autocomplete="off" spellcheck={false} onInput={(event) => setToken(event.currentTarget.value)} />
        </label>
        <button type="submit" class="main">Sign in</button>
      </form>
    </>
  );
}

function WithPassword({ done }: { done: () => void }) {
  const [needsCode, setNeedsCode] = useState(false);
  const send = async (value: FieldValues): Promise<void> => {
    const answer = await post<{ state: string }>("/v1/signin/password", { name: value("name").trim().toLowerCase(), password: value("password"), code: value("code") });
    if (answer.state === "needs_code") setNeedsCode(true);
    else done();
  };
  return (
    <Form confirm="Sign in" act={send}>
      <Field label="Name" name="name" autocomplete="username" />
      <Field label="Password" name="password" autocomplete="current-password" />
      {needsCode && <CodeField />}
    </Form>
  );
}

function WithInvitation({ invitation, done }: { invitation: string; done: () => void }) {
  const send = async (value: FieldValues): Promise<void> => {
    await post("/v1/signin/invitation", { invitation, password: newPassword(value) });
    go("/account", { replace: true });
    done();
  };
  return <Form confirm="Set the password" act={send}><p class="soft">You are invited. Choose a password.</p><NewPasswordFields /></Form>;
}

function Choices({ done }: { done: () => void }) {
  const { data: ways, problem } = useWays();
  if (!ways) return <Trouble problem={problem} />;
  if (!hasPeople(ways)) return <WithToken done={done} />;
  return (
    <>
      {ways.providers.map((provider) => <Form key={provider.name} confirm={`Continue with ${plain(provider.title)}`} act={() => goToProvider(provider.name, false)} />)}
      {ways.local && <WithPassword done={done} />}
      {ways.local && passkeysWork() && <Form quiet confirm="Use a passkey" act={() => showPasskey("/v1/signin/passkey").then(done)} />}
      <details><summary class="soft">With a token</summary><WithToken done={done} /></details>
    </>
  );
}

export function SignIn({ arrival, done }: { arrival: Arrival; done: () => void }) {
  return (
    <main class="sign-in">
      <img src="/console/icon.svg" alt="" width="40" height="40" />
      <h1>Ez Aigent</h1>
      <Trouble problem={arrival.problem} />
      {arrival.invitation === undefined ? <Choices done={done} /> : <WithInvitation invitation={arrival.invitation} done={done} />}
    </main>
  );
}
