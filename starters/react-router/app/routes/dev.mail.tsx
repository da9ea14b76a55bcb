import { desc } from "drizzle-orm";
import { outbox } from "~/db/schema/system";
import { db, found, publicRoute } from "~/kit.server";
import { env } from "~/lib/env.server";
import { Card, Empty, formatDateTime, Page, useLoaderData } from "~/ui";

export const loader = publicRoute(async () => {
  found(!env.production);
  return { mails: await db.select().from(outbox).orderBy(desc(outbox.createdAt)).limit(50) };
});

export default function Mail() {
  const { mails } = useLoaderData<typeof loader>();
  return (
    <Page title="Mail">
      {mails.length === 0 && <Empty>No mail yet.</Empty>}
      {mails.map((mail) => (
        <Card key={mail.id} title={mail.subject}>
          <p className="muted">{`To ${mail.to} · ${formatDateTime(mail.createdAt)} · ${mail.status}`}</p>
          <pre>
            {mail.text.split(/(https?:\/\/\S+)/).map((part, index) =>
              index % 2 ? (
                <a key={index} href={part}>
                  {part}
                </a>
              ) : (
                part
              ),
            )}
          </pre>
        </Card>
      ))}
    </Page>
  );
}
