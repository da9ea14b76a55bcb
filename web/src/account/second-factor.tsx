// When the server wants a fresh second factor, this asks for one; the request is then sent again.
import { useEffect, useState } from "preact/hooks";
import { onSecondFactorNeeded, post } from "../api/client";
import { plain } from "../lib/text";
import { Field, Form, Modal } from "../ui/form";
import { goToProvider } from "./arrival";
import { useMe, useWays } from "./identity";
import { passkeysWork, showPasskey } from "./passkeys";

export function CodeField() {
  return <Field label="Code of your app, or a recovery code" name="code" autocomplete="one-time-code" focus />;
}

function Choices({ done }: { done: (shown: boolean) => void }) {
  const me = useMe().data;
  const ways = useWays().data;
  const factors = me?.account?.second_factors ?? [];
  const provider = ways?.providers.find((one) => one.mfa && one.name === me?.account?.provider);
  return (
    <Modal title="This needs a second factor" close={() => done(false)}>
      {factors.includes("totp") && <Form confirm="Confirm" act={async (value) => { await post("/v1/me/mfa/code", { code: value("code") }); done(true); }}><CodeField /></Form>}
      {factors.includes("passkey") && passkeysWork() && <Form confirm="Use a passkey" act={async () => { await showPasskey("/v1/me/mfa/passkey"); done(true); }} />}
      {provider && <Form confirm={`Confirm at ${plain(provider.title)}`} act={() => goToProvider(provider.name, true)}><p class="soft">You come back to this page and repeat what you wanted to do.</p></Form>}
      {me && ways && !provider && factors.length === 0 && <p class="soft">You have none yet. A person sets one up on the Account page.</p>}
    </Modal>
  );
}

export function SecondFactor() {
  const [waiting, setWaiting] = useState<((shown: boolean) => void)[]>([]);
  useEffect(() => onSecondFactorNeeded(() => new Promise((resolve) => setWaiting((others) => [...others, resolve]))), []);
  if (waiting.length === 0) return null;
  return <Choices done={(shown) => { setWaiting([]); for (const resolve of waiting) resolve(shown); }} />;
}
