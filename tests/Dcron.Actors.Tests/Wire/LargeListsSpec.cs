using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Wire;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Actors.Tests.Wire;

/// <summary>A bounded list must fit in a message even if every item has its maximum size.</summary>
public sealed class LargeListsSpec
{
    private static readonly DateTimeOffset At = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void An_oversized_page_of_alerts_is_truncated_and_flagged_as_incomplete()
    {
        ImmutableArray<Alert> alerts =
        [
            .. Enumerable.Range(0, AlertsShown.MaxAlertsShown).Select(i => LargestAlert(i, AlertKind.Failed)),
        ];
        var delivery = new Delivery("d", "mail", "", At)
        {
            Alerts = [.. alerts.Select(alert => alert.Id)],
            Title = Text(200),
            Detail = Text(300),
        };
        var whole = new AlertsShown
        {
            Open = alerts,
            OpenCount = alerts.Length,
            Alerts = alerts,
            Deliveries = [.. Enumerable.Repeat(delivery, 500)],
        };
        Assert.True(MessageSize.OfMessage(whole) > MessageSize.MaxBytes);

        var fitted = ResponseSizeLimiter.FitToMessageSize(whole);

        Assert.InRange(MessageSize.OfMessage(fitted), 1, MessageSize.MaxBytes);
        Assert.Equal((true, alerts.Length, 500), (fitted.More, fitted.OpenCount, fitted.Deliveries.Length));
        Assert.NotEmpty(fitted.Alerts);
        Assert.Equal(alerts[..fitted.Alerts.Length], fitted.Alerts.AsEnumerable());
    }

    [Fact]
    public void A_backup_gets_all_open_alerts_in_pages_that_fit()
    {
        var book = new AlertState("n1");
        AlertKind[] kinds = [AlertKind.Failed, AlertKind.Lost, AlertKind.Overdue];
        book.Apply(
            new AlertEntry
            {
                Watches =
                [
                    .. Enumerable
                        .Range(0, 100)
                        .Select(i => new Watch(Name(i), At, [.. kinds.Select(k => LargestAlert(i, k))])),
                ],
            }
        );

        List<string> saved = [];
        for (
            var page = BackupPages.BuildIncidentPage(book, null);
            ;
            page = BackupPages.BuildIncidentPage(book, page.Next)
        )
        {
            Assert.InRange(MessageSize.OfMessage(page), 1, MessageSize.MaxBytes);
            saved.AddRange(page.Troubles.Select(watch => watch.Key));
            if (page.Next is null)
                break;
        }

        Assert.Equal(Enumerable.Range(0, 100).Select(Name), saved);
    }

    [Fact]
    public void The_queue_view_is_truncated_if_limit_names_are_long()
    {
        var limits = new SlotLimits(0, [(new JobLabel("pool", new string('x', 16 * 1024)), 1)]);
        var grants = new SlotGrants(limits, partitionCount: 1);
        var waiting = Enumerable
            .Range(0, 1000)
            .Select(i => new JobSlots(
                JobId.Parse(Name(i)),
                [limits.AllLimits.Single().Name],
                Priority: 0,
                UsedSlots: i == 0 ? 1 : 0,
                [new SlotRequest(Attempt(i), At, 1)]
            ));
        grants.ApplyReport(new SlotsReported(0, StartSequenceNr: 1, 0, [.. waiting]));

        var shown = grants.BuildQueueView(new AskQueue(1000), At);

        Assert.InRange(MessageSize.OfMessage(shown), 1, MessageSize.MaxBytes);
        Assert.Equal((1, 1000), (shown.Waiting[0].Position, shown.Limits[0].Waiting));
    }

    private static string Name(int number) => $"j{number:000}".PadRight(JobId.MaxLength, 'x');

    private static string Text(int characters) => new('語', characters);

    private static AttemptId Attempt(int number) =>
        new(ExecutionId.Scheduled(JobId.Parse(Name(number)), At), new string('n', 64), 1);

    private static Alert LargestAlert(int number, AlertKind kind) =>
        new(kind, Name(number), At, Text(500))
        {
            Id = $"{number:x18}",
            Labels = ImmutableSortedDictionary<string, string>.Empty.Add("a", Text(1999)),
            Owner = new Owner(new string('o', 512), new string('e', 512)),
            Execution = Attempt(number).Execution.ToString(),
            Node = Attempt(number).Node,
            Output = Text(1500),
            Downstream = [.. Enumerable.Range(0, 20).Select(Name)],
        };
}
