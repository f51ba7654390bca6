using Dcron.Core.Findings;

namespace Dcron.Cli.Doctor;

/// <summary>A server finding, formatted for the CLI.</summary>
internal sealed record CheckRow(FindingResponse ServerFinding)
{
    public const string OkStatus = "ok",
        FailStatus = "fail";

    public string CheckName => ServerFinding.Check;

    /// <summary><c>ok</c>, <c>warning</c> or <c>fail</c>.</summary>
    public string Status =>
        ServerFinding.Severity switch
        {
            "ok" => OkStatus,
            "critical" => FailStatus,
            _ => "warning",
        };

    public bool IsProblem => ServerFinding.Severity is not ("ok" or "advice");

    /// <summary>The kind of outage alert that this finding raises, if any.</summary>
    public string? OutageAlert =>
        FindingCode.All.FirstOrDefault(code => code.CheckName == CheckName && code.Name == ServerFinding.Code)?.Alert
            is { } kind
        && kind.IsOutage()
            ? kind.ToName()
            : null;

    public string Cause =>
        Finding.GetJobName(ServerFinding.Subject) is { } job ? $"{job}: {ServerFinding.Cause}" : ServerFinding.Cause;

    /// <summary>The cause, then the remedy unless the cause already ends with it (as for some alerts).</summary>
    public string CauseAndRemedy =>
        Cause.EndsWith(ServerFinding.Remedy, StringComparison.Ordinal)
            ? Cause
            : $"{Cause.TrimEnd('.')}. {ServerFinding.Remedy}";

    /// <summary>Creates a row for a client-side finding.</summary>
    public static CheckRow Create(string check, string code, string severity, string cause, string remedy = "") =>
        new(new FindingResponse(check, code, severity, Finding.ClusterSubject, cause, remedy, null));

    public static void WriteJsonArray(Utf8JsonWriter json, IEnumerable<CheckRow> rows)
    {
        json.WriteStartArray();
        foreach (var row in rows)
        {
            json.WriteStartObject();
            json.WriteString("check", row.CheckName);
            json.WriteString("status", row.Status);
            json.WriteString("finding", row.Cause);
            json.WriteString("remedy", row.ServerFinding.Remedy);
            json.WriteString("code", row.ServerFinding.Code);
            json.WriteString("subject", row.ServerFinding.Subject);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
