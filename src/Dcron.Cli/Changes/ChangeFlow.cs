using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Changes;

namespace Dcron.Cli.Changes;

/// <summary>Previews, confirms and applies a bulk change, then reports the failed steps.</summary>
internal sealed class ChangeFlow
{
    private const int MaxListedNames = 5;
    private const string SparklineCharacters = " ▁▂▃▄▅▆▇█";

    private readonly Option<bool> dryRun = new("--dry-run") { Description = "Preview the change without applying it." };
    private readonly Confirmation confirmation = new();

    public Verb AddOptionsTo(Verb verb)
    {
        verb.Add(dryRun);
        verb.Add(confirmation.Option);
        return verb;
    }

    public async Task ApplyAsync(JsonNode body, ParseResult parsed, Session session, CancellationToken cancel)
    {
        var forecast = await session.Api.ForecastChangeAsync(body.ToJsonString(), cancel);
        if (!PreviewAndConfirm(forecast, parsed, session))
            return;
        body["fingerprint"] = forecast.Value.Fingerprint;
        ReportResult(await session.Api.MakeChangeAsync(body.ToJsonString(), cancel), session);
    }

    public async Task UndoAsync(string id, ParseResult parsed, Session session, CancellationToken cancel)
    {
        if (id.Length == 0 || !id.All(char.IsAsciiLetterOrDigit))
            throw Failure.CreateUsageError($"'{id}' is not a valid change ID. See 'dcron bulk list'.");
        var forecast = await session.Api.ForecastUndoAsync(id, cancel);
        if (!PreviewAndConfirm(forecast, parsed, session))
            return;
        // Use the previewed ID, because 'latest' may refer to another change by now.
        ReportResult(await session.Api.UndoChangeAsync(forecast.Value.Undoes ?? id, cancel), session);
    }

    private bool PreviewAndConfirm(Response<ForecastResponse> answer, ParseResult parsed, Session session)
    {
        var forecast = answer.Value;
        if (parsed.GetValue(dryRun) || forecast.Steps == 0)
        {
            session.Print(answer.Json, GetAffectedNames(forecast), () => PrintForecast(forecast, session.Terminal.Out));
            return false;
        }

        PrintForecast(forecast, session.Terminal.Error);
        confirmation.Confirm(parsed, session.Terminal, forecast.Title + "?", named: false);
        return true;
    }

    // This is a lazy iterator, so only --output name fails if an older server does not list the names. Printing nothing
    // instead would wrongly suggest that nothing changes.
    private static IEnumerable<string> GetAffectedNames(ForecastResponse forecast)
    {
        const string unsupported =
            "This server does not list the names in a preview. Upgrade it, or omit --output name.";
        if (forecast is { Steps: > 0, Names: null })
            throw Failure.CreateRefused(unsupported, []);
        foreach (var name in forecast.Names ?? [])
            yield return name;
    }

    private static void PrintForecast(ForecastResponse forecast, TextWriter to)
    {
        if (forecast.Steps == 0)
            to.WriteLine("There is nothing to change.");
        else if (forecast.Impacts.Count == 0)
            to.WriteLine($"{forecast.Title}. No scheduled runs in the next 24 hours are affected.");
        else
            to.WriteLine($"{forecast.Title}. In the next 24 hours:");
        foreach (var impact in forecast.Impacts)
            to.WriteLine($"  {impact.Text} ({FormatNames(impact.Named.Select(job => job.Name), impact.Jobs)})");
        foreach (var line in FormatRemarksByReason(forecast.LeftOut))
            to.WriteLine($"Not changed: {line}");
        if (Curve(forecast.CurveBefore) is not [_, ..] before)
            return;
        var top = Math.Max(1, before.Max());
        foreach (var (name, curve) in new[] { ("before", before), ("after ", Curve(forecast.CurveAfter)) })
            to.WriteLine(
                $"{name} |{string.Concat(curve.Select(jobs => SparklineCharacters[(8 * Math.Min(jobs, top) + top - 1) / top]))}| peak: {curve.Max()} running"
            );

        static int[] Curve(IReadOnlyList<int>? minutes) => [.. (minutes ?? []).Take(LoadSpreadPlan.MinutesPerHour)];
    }

    private static void ReportResult(Response<MadeChangeResponse> answer, Session session)
    {
        var change = answer.Value;
        var id = change.Id;
        var state = change.State;
        session.PrintMessage(answer, id, $"{state}: {change.Title}");
        UnreachedNodeWarning.PrintIfAny(session.Terminal, change.Unreached);
        if (change.CanUndo && !state.EndsWith("undone", StringComparison.Ordinal))
            session.Terminal.PrintNote($"To undo: dcron bulk undo {id}");
        else if (change.CanUndo)
            session.Terminal.PrintNote(
                "'dcron bulk undo' retries this change. To go further back, pass an ID from 'dcron bulk list'."
            );
        var progress = $"only {change.Done} of {change.Steps} changes were applied";
        if (state is not ("done" or "undone"))
            throw Failure.CreateRefused(progress, [.. FormatRemarksByReason(change.Refused)]);
    }

    private static IEnumerable<string> FormatRemarksByReason(IEnumerable<ChangeRemark> remarks) =>
        remarks
            .GroupBy(one => one.Reason, one => one.Name)
            .Select(alike => $"{FormatNames(alike, alike.Count())}: {alike.Key}");

    private static string FormatNames(IEnumerable<string> names, int count) =>
        string.Join(", ", names.Take(MaxListedNames))
        + (count > MaxListedNames ? $" and {count - MaxListedNames} more" : "");
}
