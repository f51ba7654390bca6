using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Crontabs;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Night;

internal static class NightVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var when = new Argument<string[]>("when") { Description = "Such as: since friday, yesterday, 12h, 22:00 to 06:00. Left out: last night." };
        var label = new Option<string?>("--label") { Description = "Only jobs that have this label.", HelpName = "NAME=VALUE" };
        var owner = new Option<string?>("--owner") { Description = "Only jobs whose owner has this name or e-mail address.", HelpName = "OWNER" };
        var zone = new Option<string?>("--timezone") { Description = "In which times are meant and told; this machine's if left out.", HelpName = "ZONE" };
        var from = new Option<string?>("--run-from") { Description = "Run what this job missed in that time, and the rest of its chain.", HelpName = "JOB" };
        var consent = new Confirmation();
        return new Verb(
            "night",
            "Shows what was due, what failed and what never ran, by root cause; and runs the rest of a broken chain.",
            "dcron night since friday --label team=billing",
            options,
            async (parsed, session, cancel) =>
            {
                var words = parsed.GetValue(when) ?? [];
                if (words.FirstOrDefault(word => word.StartsWith("--", StringComparison.Ordinal)) is { } unknown)
                    throw Failure.WrongCall($"{unknown} is not an option of dcron night; see dcron night --help.");
                var path = "api/night" + Query.Of(
                    ("when", string.Join(' ', words)),
                    ("timezone", parsed.GetValue(zone) ?? LocalZone.Find(session.Terminal)),
                    ("label", parsed.GetValue(label)),
                    ("owner", parsed.GetValue(owner)));
                if (parsed.GetValue(from) is not { } job) await ShowAsync(session, path, cancel);
                else await RunAsync(session, path, job, question => consent.Get(parsed, session.Terminal, question, named: false), cancel);
            })
        { when, label, owner, zone, from, consent.Option };
    }

    private static async Task ShowAsync(Session session, string path, CancellationToken cancel)
    {
        if (session.ForPeople)
        {
            using var answer = await session.Api.OpenAsync(path + "&format=text", cancel);
            foreach (var line in (await answer.Content.ReadAsStringAsync(cancel)).TrimEnd().Split('\n'))
                session.Terminal.Out.WriteLine(line.StartsWith('`') ? Tone.Paint(session.Terminal, Tone.Heading, line) : line);
            return;
        }

        var report = await session.Api.GetAsync(path, cancel);
        var troubled = report.Items("groups").Where(group => group.Member("needsLook")?.ValueKind == JsonValueKind.True);
        session.Print(report, troubled.SelectMany(group => group.Items("jobs")).Select(job => job.ToString()).Distinct(), () => { });
    }

    private static async Task RunAsync(Session session, string path, string job, Action<string> ask, CancellationToken cancel)
    {
        var groups = (await session.Api.GetAsync(path, cancel)).Items("groups").ToList();
        var dueTimes = groups.SelectMany(group => group.Items("rerun")).Select(due => due.ToString()).Where(due => due.Split('.')[0] == job).ToList();
        if (dueTimes.Count == 0)
        {
            var causes = groups.Where(group => group.Items("downstream").Any(name => name.ValueEquals(job))).Select(group => group.Text("summary"));
            throw Failure.Refused($"nothing that failed or never ran in that time began with '{job}'", [.. causes]);
        }

        ask($"Run {job} for {(dueTimes.Count == 1 ? "one due time" : $"{dueTimes.Count} due times")}, and then what was skipped after it?");
        var body = JsonOutput.Element(json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("dueTimes");
            foreach (var due in dueTimes) json.WriteStringValue(due);
            json.WriteEndArray();
            if (session.Terminal.Account is { } by) json.WriteString("by", by);
            json.WriteEndObject();
        });
        var answer = await session.Api.SendAsync(HttpMethod.Post, "api/night:rerun", body.GetRawText(), cancel);
        var begun = answer.Items("items").Select(one => one.Text("executionId")).Where(id => id.Length > 0).ToList();
        session.Print(answer, begun, () => begun.ForEach(id => session.Terminal.Out.WriteLine($"{id} accepted")));
        var refused = answer.Items("items").Where(one => one.Member("refusal") is not null).Select(one => $"{one.Text("dueTime")}: {one.Text("refusal")}");
        if (begun.Count < dueTimes.Count) throw Failure.Refused($"{dueTimes.Count - begun.Count} of {dueTimes.Count} due times were not run", [.. refused]);
    }
}
