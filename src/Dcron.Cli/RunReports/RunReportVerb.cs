using Dcron.Cli.Commands;
using Dcron.Cli.Crontabs;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.RunReports;

internal static class RunReportVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var when = new Argument<string[]>("when")
        {
            Description = "Period, such as: since friday, yesterday, 12h, 22:00 to 06:00. Default: last night.",
        };
        var label = new Option<string?>("--label")
        {
            Description = "Only jobs that have this label.",
            HelpName = "NAME=VALUE",
        };
        var owner = new Option<string?>("--owner")
        {
            Description = "Only jobs whose owner has this name or email address.",
            HelpName = "OWNER",
        };
        var zone = new Option<string?>("--timezone")
        {
            Description = "Time zone for the period and the report. Default: the local zone.",
            HelpName = "ZONE",
        };
        var from = new Option<string[]>("--run-from")
        {
            Description = "Rerun this job's failed or missed runs, then its dependent jobs. Can be repeated.",
            HelpName = "JOB",
            Hidden = true,
        };
        var consent = new Confirmation();
        consent.Option.Hidden = true;
        return new Verb(
            "report",
            "Shows the run report: scheduled, failed and missed runs, grouped by root cause.",
            "dcron report since friday --label team=billing",
            options,
            async (parsed, session, cancel) =>
            {
                var words = parsed.GetValue(when) ?? [];
                if (words.FirstOrDefault(word => word.StartsWith("--", StringComparison.Ordinal)) is { } unknown)
                    throw Failure.CreateUsageError($"Unknown option '{unknown}'. Run 'dcron report --help' for usage.");
                var filter = new NightFilter(
                    string.Join(' ', words),
                    parsed.GetValue(zone) ?? LocalZone.FindIanaId(session.Terminal),
                    parsed.GetValue(label),
                    parsed.GetValue(owner)
                );
                if (parsed.GetValue(from) is not [_, ..] jobs)
                    await ShowReportAsync(session, filter, cancel);
                else
                    await RerunAsync(session, filter, jobs, Confirm, cancel);

                void Confirm(string question) => consent.Confirm(parsed, session.Terminal, question, named: false);
            }
        )
        {
            when,
            label,
            owner,
            zone,
            from,
            consent.Option,
        };
    }

    private static async Task ShowReportAsync(Session session, NightFilter filter, CancellationToken cancel)
    {
        if (session.IsHumanReadable)
        {
            foreach (var line in (await session.Api.GetNightTextAsync(filter, cancel)).TrimEnd().Split('\n'))
                session.Terminal.Out.WriteLine(
                    line.StartsWith('`') ? AnsiStyle.ApplyStyle(session.Terminal, AnsiStyle.Heading, line) : line
                );
            return;
        }

        var report = await session.Api.GetNightAsync(filter, cancel);
        session.Print(
            report,
            runReport => runReport.Groups.Where(group => group.NeedsLook).SelectMany(group => group.Jobs).Distinct(),
            _ => { }
        );
    }

    public static async Task RerunAsync(
        Session session,
        NightFilter filter,
        string[] jobs,
        Action<string> confirm,
        CancellationToken cancel
    )
    {
        var groups = (await session.Api.GetNightAsync(filter, cancel)).Value.Groups;
        var dueTimes = groups.SelectMany(group => group.Rerun).Where(due => jobs.Contains(due.Split('.')[0])).ToList();
        if (jobs.Except(dueTimes.Select(due => due.Split('.')[0])).FirstOrDefault() is { } job)
        {
            var causes = groups.Where(group => group.Downstream.Contains(job)).Select(group => group.Summary);
            var message = $"'{job}' is not the root cause of any failed or missed run in that period";
            throw Failure.CreateRefused(message, [.. causes]);
        }

        foreach (var oldest in dueTimes.Order(StringComparer.Ordinal).DistinctBy(due => due.Split('.')[0]))
            await RerunVerb.PrintWarningsAsync(session, oldest, cancel);
        var which =
            dueTimes.Count == 1 ? "one due time" : $"{dueTimes.Count} due times, oldest first and one at a time";
        confirm(
            $"Rerun {string.Join(", ", jobs)} for {which}, followed by {(jobs.Length == 1 ? "its" : "their")} skipped dependent jobs?"
        );
        await RerunVerb.StartAsync(session, dueTimes, cancel);
    }
}
