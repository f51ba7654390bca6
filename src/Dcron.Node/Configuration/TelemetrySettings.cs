using System.Collections;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>The export destination of one signal (traces, metrics or logs).</summary>
/// <param name="OtelVariables">Variables for the OpenTelemetry library, with signal-specific values overriding the general
/// ones.</param>
internal sealed record OtlpTarget(Uri Endpoint, bool IsGrpc, ImmutableDictionary<string, string?> OtelVariables);

/// <summary>OTLP export settings. <c>dcron.telemetry</c> overrides the standard OTEL_ variables. A null signal is not
/// exported.</summary>
internal sealed record TelemetrySettings(OtlpTarget? Traces, OtlpTarget? Metrics, OtlpTarget? Logs, double SampleRatio)
{
    public const string HeadersKey = "dcron.telemetry.headers";

    private const string OtlpVariablePrefix = "OTEL_EXPORTER_OTLP_";

    public static readonly ValueConstraint EndpointConstraint = new(
        "an http or https URL without credentials",
        "http://localhost:4318",
        text =>
            text is ""
            || (
                Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" }
            )
    );

    public static readonly ValueConstraint ProtocolConstraint = new("http/protobuf or grpc", "grpc", text =>
        text is "" or "http/protobuf" or "grpc"
    );

    public static readonly ValueConstraint HeadersConstraint = new(
        "comma-separated name=value pairs",
        "\"authorization=Bearer abc\"",
        text =>
            text is "" || (text.Split(',').All(header => header.Trim().IndexOf('=') > 0) && !text.Any(char.IsControl))
    );

    public static readonly ValueConstraint SampleRatioConstraint = new("a number from 0 to 1", "0.1", text =>
        text is ""
        || (
            double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var ratio)
            && ratio is >= 0 and <= 1
        )
    );

    /// <summary>Returns null if nothing is exported. An invalid variable only causes a warning, because it may be meant
    /// for jobs or other programs.</summary>
    public static TelemetrySettings? Read(SettingsReader keys, IDictionary environment, List<string> warnings)
    {
        Dictionary<string, string?> variables = [];
        foreach (DictionaryEntry entry in environment)
            if (
                entry is { Key: string name, Value: string { Length: > 0 } value }
                && name.StartsWith("OTEL_", StringComparison.Ordinal)
            )
                variables[name] = value;
        var reader = new Reader(keys, variables, warnings);
        if (reader.GetNormalizedVariable("OTEL_SDK_DISABLED") == "true")
            return null;
        var traces = reader.ReadTarget("traces");
        var metrics = reader.ReadTarget("metrics");
        var logs = reader.ReadTarget("logs");
        return (traces ?? metrics ?? logs) is null
            ? null
            : new TelemetrySettings(traces, metrics, logs, traces is null ? 0 : reader.ReadSampleRatio());
    }

    private sealed class Reader(SettingsReader keys, Dictionary<string, string?> variables, List<string> warnings)
    {
        public string? GetNormalizedVariable(string name) =>
            variables.GetValueOrDefault(name)?.Trim().ToLowerInvariant();

        public OtlpTarget? ReadTarget(string signal)
        {
            var own = $"{OtlpVariablePrefix}{signal.ToUpperInvariant()}_";
            var exporters = GetNormalizedVariable($"OTEL_{signal.ToUpperInvariant()}_EXPORTER")
                ?.Split(',', StringSplitOptions.TrimEntries);
            if (!keys.IsOn(signal) || exporters?.Contains("otlp") == false || Option("ENDPOINT") is not { } endpoint)
                return null;
            if (
                !Validate("ENDPOINT", EndpointConstraint)
                || !Validate("PROTOCOL", ProtocolConstraint)
                || !Validate("HEADERS", HeadersConstraint)
            )
                return null;

            var url = new UriBuilder(endpoint);
            var isGrpc = Option("PROTOCOL") == "grpc";
            if (!isGrpc && (ReadSettingOrNull("endpoint") is not null || !variables.ContainsKey(own + "ENDPOINT")))
                url.Path = $"{url.Path.TrimEnd('/')}/v1/{signal}";
            string[] passed = ["HEADERS", "TIMEOUT", "COMPRESSION", "CERTIFICATE", "CLIENT_CERTIFICATE", "CLIENT_KEY"];
            var options = passed.ToDictionary(option => OtlpVariablePrefix + option, Option);
            string[] omitted = [OtlpVariablePrefix + "ENDPOINT", OtlpVariablePrefix + "PROTOCOL"];
            var effective = variables.ToImmutableDictionary().SetItems(options).RemoveRange(omitted);
            return new OtlpTarget(url.Uri, isGrpc, effective);

            string VariableOf(string option) =>
                variables.ContainsKey(own + option) ? own + option : OtlpVariablePrefix + option;

            // Ignore the headers from the environment if the settings override the endpoint. They are credentials for
            // the environment's collector, and must never be sent to a different collector.
            string? Option(string option) =>
                ReadSettingOrNull(option.ToLowerInvariant())
                ?? (
                    option == "HEADERS" && IsEndpointOverridden()
                        ? null
                        : variables.GetValueOrDefault(VariableOf(option))
                );

            bool IsEndpointOverridden() =>
                ReadSettingOrNull("endpoint") is { } set
                && variables.GetValueOrDefault(VariableOf("ENDPOINT"), set) != set;

            bool Validate(string option, ValueConstraint expected)
            {
                if (expected.Accepts(Option(option) ?? ""))
                    return true;
                var variable = VariableOf(option);
                warnings.Add($"Not exporting {signal}: {variable} is invalid; expected {expected.Description}");
                return false;
            }
        }

        public double ReadSampleRatio()
        {
            // An execution has no parent span, so parent-based sampling does not apply.
            var text = ReadSettingOrNull("sample-ratio")
                ?? GetNormalizedVariable("OTEL_TRACES_SAMPLER")
                    ?.Replace("parentbased_", "", StringComparison.Ordinal) switch
                {
                    null or "always_on" => "1",
                    "always_off" => "0",
                    "traceidratio" => GetNormalizedVariable("OTEL_TRACES_SAMPLER_ARG") ?? "1",
                    _ => "",
                };
            if (text is not "" && SampleRatioConstraint.Accepts(text))
                return double.Parse(text, CultureInfo.InvariantCulture);
            warnings.Add(
                "Tracing all executions: OTEL_TRACES_SAMPLER must be always_on, always_off, or traceidratio with an argument from 0 to 1"
            );
            return 1;
        }

        private string? ReadSettingOrNull(string key) => keys.ReadString(key) is { Length: > 0 } text ? text : null;
    }
}
