export { useLoaderData } from "react-router";
export { Form, FormPage } from "./form";
export { formatDate, formatDateTime, formatMoney, fromLocal, humanize, times, today, toLocal } from "./format";
export { A, Badge, Card, Details, Empty, Limit, Page } from "./page";
export { Search, Table } from "./table";
