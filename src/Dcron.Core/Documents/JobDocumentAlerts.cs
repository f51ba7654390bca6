using System.Text.Json;
using Dcron.Core.Definitions;

namespace Dcron.Core.Documents;

/// <summary>The members <c>runbook</c> and <c>alerts</c> of a document.</summary>
internal static class JobDocumentAlerts
{
    public const int MaxFailures = 1000;

    private static readonly TextRule RunbookRule = new(2048, "https://wiki.example.org/runbooks/backup", Empty: true);

    public static string ReadRunbook(JsonObjectReader document)
    {
        if (document.ReadString("runbook", RunbookRule) is not { Length: > 0 } text)
            return "";
        if (WhyInvalidRunbook(text) is not { } wrong)
            return text;

        document.AddProblem("runbook", wrong, RunbookRule.Example);
        return "";
    }

    public static AlertOptions Read(JsonObjectReader document)
    {
        if (document.ReadObject("alerts", """{"afterFailures": 3, "keepFiringFor": "10m"}""") is not { } alerts)
            return AlertOptions.None;

        var read = new AlertOptions
        {
            AfterFailures = alerts.ReadInteger("afterFailures", 1, MaxFailures, 3),
            KeepFiringFor = alerts.ReadDuration("keepFiringFor", TimeSpan.Zero, JobDocumentFields.Day, "10m"),
        };
        alerts.ReportUnknownMembers();
        return read;
    }

    public static void CheckThreshold(JsonObjectReader document, JobDefinition job)
    {
        if (
            job.PauseAfterFailures == 0
            || job.Alerts.AfterFailures is not { } threshold
            || threshold <= job.PauseAfterFailures
        )
            return;

        document.AddProblem(
            "pauseAfterFailures",
            $"is less than alerts.afterFailures ({threshold}), so the job would pause without an alert; raise it, or lower alerts.afterFailures"
        );
    }

    public static void Write(Utf8JsonWriter writer, AlertOptions alerts)
    {
        if (alerts == AlertOptions.None)
            return;

        writer.WriteStartObject("alerts");
        if (alerts.AfterFailures is { } failures)
            writer.WriteNumber("afterFailures", failures);
        if (alerts.KeepFiringFor is { } time)
            writer.WriteString("keepFiringFor", DurationText.Format(time));
        writer.WriteEndObject();
    }

    // The text becomes a link in pages and notifications, so it must be valid as written. Uri alone would trim and
    // escape it.
    private static string? WhyInvalidRunbook(string text)
    {
        if (
            !Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url is not { Scheme: "http" or "https", Host.Length: > 0 }
            || !text.StartsWith($"{url.Scheme}://", StringComparison.OrdinalIgnoreCase)
        )
            return "must be an absolute http or https URL";
        if (text.Any(c => char.IsWhiteSpace(c) || c is '<' or '>' or '"' or '|' or '\\'))
            return "must not contain spaces, '<', '>', '\"', '|' or '\\'; percent-encode them";
        return url.UserInfo.Length > 0
            ? "must not contain a user name or password, because everyone who can see the job can see it"
            : null;
    }
}
