using Dcron.Application.Access;
using Dcron.Core.Crontabs;

namespace Dcron.Application.Alerts;

/// <summary>Alert operations for the API and the UI.</summary>
public sealed class AlertService(CallerContext callerContext, IAlertClient alertClient, TimeProvider clock)
{
    private static readonly TimeSpan TestAlertTimeout = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>A label-restricted caller sees only their jobs' alerts, with no names of other jobs.</summary>
    public async Task<AlertsShown> GetAlertsAsync(
        JobId? job,
        string? before,
        int limit,
        CancellationToken cancel,
        string search = "",
        JobLabel? label = null
    )
    {
        var caller = callerContext.RequirePermission(Right.See);
        var labels = label is { } wanted ? caller.Labels.Add(wanted) : caller.Labels;
        var question = new ShowAlerts(labels, job?.Value ?? "", before ?? "", limit)
        {
            Search = Excerpt.TakeAndAppendEllipsis(search, 200),
        };
        var shown = await alertClient.AskAsync(question, cancel);
        if (!caller.IsLimitedToLabels)
            return shown;
        var deliveries = shown.Deliveries.Where(delivery => !delivery.Alerts.IsEmpty);
        return shown with
        {
            Channels = [.. shown.Channels.Select(channel => channel with { Gets = "" })],
            Open = [.. shown.Open.Select(RedactOtherJobNames)],
            Alerts = [.. shown.Alerts.Select(RedactOtherJobNames)],
            Deliveries = [.. deliveries.Select(delivery => delivery with { Title = "" })],
        };
    }

    /// <summary>Has the scheduler send a test alert like a real one, and waits for the result.</summary>
    /// <returns>The deliveries, or the reason why there are none.</returns>
    public async Task<(ImmutableArray<Delivery> Deliveries, string? Refusal)> SendTestAlertAsync(
        string channel,
        JobDefinition? job,
        CancellationToken cancel
    )
    {
        var labels = job?.Labels ?? ImmutableSortedDictionary<string, string>.Empty;
        var test = new TestAlert(channel, job?.Name.Value ?? "", labels, job?.Owner ?? Owner.None)
        {
            ShortName = job?.Crontab is null ? "" : WatchedNames.GetShortName(job.Name.Value),
            LineNode = job is { IsLocal: true } ? job.Crontab!.Nodes[0] : "",
        };
        var resource = channel.Length == 0 ? "cluster" : $"channel/{Excerpt.TruncateForErrorMessage(channel)}";
        var change = new Change("alert.test", resource);
        var send = () => alertClient.AskAsync(test, cancel);
        var made = await callerContext.RunAuthorizedChangeAsync(Right.Administer, change, send, cancel);
        var tests = made.Deliveries;
        var since = clock.GetTimestamp();
        while (tests.Any(delivery => !delivery.IsOver) && clock.GetElapsedTime(since) < TestAlertTimeout)
        {
            await Task.Delay(PollInterval, clock, cancel);
            var all = (await GetAlertsAsync(null, null, 0, cancel)).Deliveries;
            tests = [.. tests.Select(known => all.FirstOrDefault(delivery => delivery.Id == known.Id, known))];
        }

        return (tests, tests.IsEmpty ? ExplainNothingSent(test, [.. made.Channels.Select(one => one.Name)]) : null);
    }

    // The cause of a dependency skip names upstream jobs. Alerts from earlier releases have no reason, so any skip but
    // a misfire or an overlap counts as a dependency skip.
    internal static Alert RedactOtherJobNames(Alert alert) =>
        alert with
        {
            Downstream = [],
            Cause =
                alert is { Kind: AlertKind.Skipped, Reason: MissReason.Upstream or MissReason.Unclassified }
                && !StoredReason.IsMisfire(alert.Cause)
                && !OverlapStreak.IsStreakDescription(alert.Cause)
                    ? "an upstream job did not meet the dependency condition"
                    : alert.Cause,
        };

    private static string ExplainNothingSent(TestAlert test, List<string> channels) =>
        test switch
        {
            _ when channels.Count == 0 =>
                "No notification channels are configured. Add one with 'dcron alert channel set' or on the Alerts page.",
            { Channel.Length: > 0 } when !channels.Contains(test.Channel) =>
                $"Unknown channel '{Excerpt.TruncateForErrorMessage(test.Channel)}'. Configured channels: {string.Join(", ", channels)}.",
            { Job.Length: > 0 } =>
                $"No channel receives alerts for job '{test.Job}': it matches no filter, or it has no owner.email for a channel that emails owners.",
            _ =>
                "Nothing was sent. To test a channel that emails owners, use 'dcron alert test --job NAME'. To test a digest, specify its channel.",
        };
}
