import { desc } from "drizzle-orm";
import { outbox } from "~/db/schema/system";
import { absoluteUrl, db, found, publicRoute } from "~/kit.server";
import { env } from "~/lib/env.server";
import { Card, Empty, formatDateTime, Page, useLoaderData } from "~/ui";

export const loader = publicRoute(async () => {
  found(!env.production);
  return {
    origins: [absoluteUrl("/"), `${env.origin}/`],
    mails: await db.select().from(outbox).orderBy(desc(outbox.createdAt)).limit(200),
  };
});

export default function Mail() {
  const { mails, origins } = useLoaderData<typeof loader>();
  // A preview's proxy may give the product another host name.
  const toPath = (link: string) =>
    origins.some((one) => link.startsWith(one)) ? link.replace(/^\w+:\/\/[^/]+/, "") : link;
  return (
    <Page title="Mail">
      {mails.length === 0 && <Empty>No mail yet.</Empty>}
      {mails.map((mail) => (
        <Card key={mail.id} title={mail.subject}>
          <p className="muted">{`To ${mail.to} · ${formatDateTime(mail.createdAt)} · ${mail.status}`}</p>
          <pre>
            {mail.text.split(/(https?:\/\/\S+)/).map((part, index) =>
              index % 2 ? (
                <a key={index} href={toPath(part)}>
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
