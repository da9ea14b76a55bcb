// Setting up an authenticator app.
import { useState } from "preact/hooks";
import { encode } from "uqr";
import { post } from "../api/client";
import { Field, Form, ShownOnce } from "../ui/form";

export interface TotpOffer {
  secret: string;
  uri: string;
  ticket: string;
}

function QrCode({ text }: { text: string }) {
  const { data, size } = encode(text, { border: 4 });
  const squares = data.flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : ""))).join("");
  return <svg class="qr" viewBox={`0 0 ${size} ${size}`} role="img" aria-label="QR code for the app"><path d={squares} /></svg>;
}

export function AuthenticatorSetup({ offer }: { offer: TotpOffer }) {
  const [recovery, setRecovery] = useState<string[]>();
  if (recovery) return <ShownOnce what="the recovery codes" text={recovery.join("\n")}>Each of these recovery codes stands in for the app once.</ShownOnce>;
  const confirm = async (code: string): Promise<void> => {
    setRecovery((await post<{ recovery_codes: string[] }>("/v1/me/totp", { ticket: offer.ticket, code })).recovery_codes);
  };
  return (
    <Form confirm="Confirm" command={() => "ez account totp"} act={(value) => confirm(value("code"))}>
      <QrCode text={offer.uri} />
      <ShownOnce what="the key" text={offer.secret}>Scan the picture with the app, or type this key.</ShownOnce>
      <Field label="The code that the app shows" name="code" autocomplete="one-time-code" />
    </Form>
  );
}
