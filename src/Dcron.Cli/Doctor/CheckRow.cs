using System.Text.Json;
using Dcron.Core.Findings;

namespace Dcron.Cli.Doctor;

/// <summary>A server finding, formatted for the CLI.</summary>
internal sealed record CheckRow(FindingResponse Source)
{
    public const string Ok = "ok",
        Fail = "fail";

    public string Check => Source.Check;

    /// <summary><c>ok</c>, <c>warning</c> or <c>fail</c>.</summary>
    public string Status =>
        Source.Severity switch
        {
            "ok" => Ok,
            "critical" => Fail,
            _ => "warning",
        };

    public bool IsProblem => Source.Severity is not ("ok" or "advice");

    public string Cause => Finding.GetJobName(Source.Subject) is { } job ? $"{job}: {Source.Cause}" : Source.Cause;

    /// <summary>The cause, then the remedy unless the cause already ends with it (as for some alerts).</summary>
    public string Text =>
        Cause.EndsWith(Source.Remedy, StringComparison.Ordinal) ? Cause : $"{Cause.TrimEnd('.')}. {Source.Remedy}";

    /// <summary>Creates a row for a client-side finding.</summary>
    public static CheckRow Create(string check, string code, string severity, string cause, string remedy = "") =>
        new(new FindingResponse(check, code, severity, Finding.ClusterSubject, cause, remedy, null));

    public static void Write(Utf8JsonWriter json, IEnumerable<CheckRow> rows)
    {
        json.WriteStartArray();
        foreach (var row in rows)
        {
            json.WriteStartObject();
            json.WriteString("check", row.Check);
            json.WriteString("status", row.Status);
            json.WriteString("finding", row.Cause);
            json.WriteString("remedy", row.Source.Remedy);
            json.WriteString("code", row.Source.Code);
            json.WriteString("subject", row.Source.Subject);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
