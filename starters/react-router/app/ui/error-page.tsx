import { isRouteErrorResponse, useRouteError } from "react-router";
import { Page } from "./page";

const messages: Record<number, [string, string]> = {
  400: ["Bad request", "We could not understand this request."],
  403: ["Not allowed", "You do not have permission to do this."],
  404: ["Page not found", "This page does not exist, or its link has expired."],
  500: ["Something went wrong", "The fault is on our side. Please try again in a moment."],
};

export function ErrorPage() {
  const error = useRouteError();
  const response = isRouteErrorResponse(error) ? error : { status: 500, data: null };
  const [title, text] = messages[response.status] ?? messages[response.status < 500 ? 400 : 500];
  return (
    <Page title={title} narrow>
      <p className="muted">{(response.status === 403 && typeof response.data === "string" && response.data) || text}</p>
      {import.meta.env.MODE === "development" && error instanceof Error && <pre>{error.stack}</pre>}
      <a href="/">Go to the home page</a>
    </Page>
  );
}
