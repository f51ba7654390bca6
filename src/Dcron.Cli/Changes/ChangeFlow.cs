using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Changes;

namespace Dcron.Cli.Changes;

/// <summary>Shows what a change would do, asks, makes it, and tells what of it was not done.</summary>
internal sealed class ChangeFlow
{
    public const string Path = "api/changes";

    private const int MaxNamed = 5;
    private const string Bars = " ▁▂▃▄▅▆▇█";

    private readonly Option<bool> dryRun = new("--dry-run") { Description = "Only show what it would do." };
    private readonly Confirmation consent = new();

    public Verb AddTo(Verb verb)
    {
        verb.Add(dryRun);
        verb.Add(consent.Option);
        return verb;
    }

    public async Task MakeAsync(JsonNode body, ParseResult parsed, Session session, CancellationToken cancel)
    {
        var forecast = await session.Api.SendLongAsync(Path + "?dryRun=true", body.ToJsonString(), cancel);
        if (!IsWanted(forecast, parsed, session)) return;
        body["fingerprint"] = forecast.Text("fingerprint");
        Tell(await session.Api.SendLongAsync(Path, body.ToJsonString(), cancel), session);
    }

    public async Task UndoAsync(string id, ParseResult parsed, Session session, CancellationToken cancel)
    {
        if (id.Length == 0 || !id.All(char.IsAsciiLetterOrDigit)) throw Failure.WrongCall($"'{id}' is no id of a change; 'dcron change list' has them.");
        var forecast = await session.Api.SendLongAsync($"{Path}/{id}/undo?dryRun=true", (string?)null, cancel);
        if (!IsWanted(forecast, parsed, session)) return;
        // The latest may be another by now.
        Tell(await session.Api.SendLongAsync($"{Path}/{Uri.EscapeDataString(forecast.Text("undoes"))}/undo", (string?)null, cancel), session);
    }

    private bool IsWanted(JsonElement forecast, ParseResult parsed, Session session)
    {
        var goesOn = !parsed.GetValue(dryRun) && forecast.Text("steps") != "0";
        if (goesOn)
        {
            Show(forecast, session.Terminal.Error);
            consent.Get(parsed, session.Terminal, forecast.Text("title") + "?", named: false);
        }
        else
        {
            session.Print(forecast, [], () => Show(forecast, session.Terminal.Out));
        }

        return goesOn;
    }

    private static void Show(JsonElement forecast, TextWriter to)
    {
        if (forecast.Text("steps") == "0") to.WriteLine("There is nothing to change.");
        else to.WriteLine($"{forecast.Text("title")}. In the next 24 hours{(forecast.Items("impacts").Any() ? ":" : " no run that can be foreseen changes.")}");
        foreach (var impact in forecast.Items("impacts"))
            to.WriteLine($"  {impact.Text("text")} ({Some(impact.Items("named"), impact.Member("jobs")?.GetInt32() ?? 0)})");
        foreach (var line in Reasons(forecast, "leftOut")) to.WriteLine($"Left as is: {line}");
        if (Curve("curveBefore") is not [_, ..] before) return;
        var top = Math.Max(1, before.Max());
        foreach (var (name, curve) in new[] { ("before", before), ("after ", Curve("curveAfter")) })
            to.WriteLine($"{name} |{string.Concat(curve.Select(jobs => Bars[(8 * Math.Min(jobs, top) + top - 1) / top]))}| at most {curve.Max()} at work");

        int[] Curve(string name) => [.. forecast.Items(name).Take(Spread.Hour).Select(jobs => jobs.GetInt32())];
    }

    private static void Tell(JsonElement change, Session session)
    {
        var (id, state) = (change.Text("id"), change.Text("state"));
        session.Print(change, [id], () => session.Terminal.Out.WriteLine($"{state}: {change.Text("title")}"));
        Unreached.Note(session.Terminal, change);
        if (change.Member("canUndo") is { ValueKind: JsonValueKind.True } && !state.EndsWith("undone", StringComparison.Ordinal))
            session.Terminal.Note($"To take it back: dcron change undo {id}");
        if (state is not ("done" or "undone"))
            throw Failure.Refused($"only {change.Text("done")} of {change.Text("steps")} went through", [.. Reasons(change, "refused")]);
    }

    private static IEnumerable<string> Reasons(JsonElement answer, string member) =>
        answer.Items(member).GroupBy(one => one.Text("reason")).Select(alike => $"{Some(alike, alike.Count())}: {alike.Key}");

    private static string Some(IEnumerable<JsonElement> things, int count) =>
        string.Join(", ", things.Take(MaxNamed).Select(thing => thing.Text("name"))) + (count > MaxNamed ? $" and {count - MaxNamed} more" : "");
}
