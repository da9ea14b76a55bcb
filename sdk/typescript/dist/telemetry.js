import { PrometheusExporter } from "@opentelemetry/exporter-prometheus";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { BasicTracerProvider, BatchSpanProcessor, ParentBasedSampler, TraceIdRatioBasedSampler, } from "@opentelemetry/sdk-trace-base";
/** OpenTelemetry for the program that drives ez, so that its spans and those of its runs make one trace. */
export class TelemetryService {
    meter;
    traces;
    metrics;
    constructor({ serviceName, exporters = [], samplingRate = 1 }) {
        const resource = resourceFromAttributes({ "service.name": serviceName });
        const sendsSpans = exporters.includes("jaeger") || exporters.includes("otlp");
        this.traces = new BasicTracerProvider({
            resource,
            sampler: new ParentBasedSampler({ root: new TraceIdRatioBasedSampler(samplingRate) }),
            spanProcessors: sendsSpans ? [new BatchSpanProcessor(new OTLPTraceExporter())] : [],
        });
        const host = process.env.OTEL_EXPORTER_PROMETHEUS_HOST || "127.0.0.1";
        const readers = exporters.includes("prometheus") ? [new PrometheusExporter({ host })] : [];
        this.metrics = new MeterProvider({ resource, readers });
        this.meter = this.metrics.getMeter(serviceName);
    }
    startSpan(name, options) {
        return this.traces.getTracer("ez-aigent").startSpan(name, options);
    }
    /** As the option `traceparent` of a start, it puts the run below this span. */
    traceparent(span) {
        const { traceId, spanId, traceFlags } = span.spanContext();
        return `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
    }
    /** Sends what is left. */
    async shutdown() {
        await Promise.all([this.traces.shutdown(), this.metrics.shutdown()]);
    }
}
