using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Application.Events;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Ui.Jobs;
using Dcron.Ui.Live;

namespace Dcron.Ui.Now;

/// <summary>What the first page shows, read once for all who look at it: jobs when there is a new picture of them, the history when this node has heard of something.</summary>
internal sealed class NowWatch(IJobProjection jobs, ClusterWatch cluster, IDcronClient client, Timeline timeline, UpdateRing ring, TimeProvider clock, ILogger<NowWatch> log) : SharedWatch(clock, log)
{
    private const int FailuresAtOnce = 500;

    // Who fails all the time is one line; it must not hide the others.
    private const int MaxFailures = 5000;

    private static readonly TimeSpan BetweenPictures = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan BetweenReads = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AnewWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AMoment = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private DateTimeOffset readAt;

    /// <summary>Null: not made yet.</summary>
    public NowView? Jobs { get; private set; }

    /// <summary>The last hour and the next, by the minute; null: not read yet.</summary>
    public TimelineView? Minutes { get; private set; }

    /// <summary>What failed within a day, or did not run, the latest first.</summary>
    public ImmutableArray<FailedJob> Failures { get; private set; } = [];

    /// <summary>Why the history could not be read; null: it could.</summary>
    public string? Problem { get; private set; }

    /// <summary>For a page that is drawn for the first time: reads what there is, and waits for the history only a moment.</summary>
    public async Task FirstAsync()
    {
        var now = Clock.GetUtcNow();
        // The first thing on the page is what is broken.
        if (cluster.Current is null) await Task.WhenAny(cluster.LookAsync(), Task.Delay(AMoment, Clock));
        if (jobs.Current is { Complete: true } picture) Look(picture);
        if (now - readAt > BetweenReads) await Task.WhenAny(ReadAsync(Floor(now), CancellationToken.None), Task.Delay(AMoment, Clock));
    }

    protected override Task FollowAsync(CancellationToken ended) => Task.WhenAll(FollowJobsAsync(ended), FollowHistoryAsync(ended));

    private async Task FollowJobsAsync(CancellationToken ended)
    {
        Task<JobReadModel>? next = null;
        for (var seen = jobs.Current; ;)
        {
            if (seen.Complete) Look(seen);
            Tell();
            await Task.Delay(BetweenPictures, Clock, ended);
            // What comes within the hour changes with the time alone.
            next ??= jobs.NextAsync(seen, ended);
            if (await Task.WhenAny(next, Task.Delay(AnewWithin, Clock, ended)) == next) (seen, next) = (await next, null);
        }
    }

    private void Look(JobReadModel picture) => Jobs = NowView.Of(picture, Clock.GetUtcNow());

    private async Task FollowHistoryAsync(CancellationToken ended)
    {
        while (true)
        {
            var (heard, minute) = (ring.Last, Floor(Clock.GetUtcNow()));
            await ReadAsync(minute, ended);
            Tell();
            do await Task.Delay(BetweenReads, Clock, ended);
            while (Problem is null && ring.Last == heard && Floor(Clock.GetUtcNow()) == minute);
        }
    }

    private async Task ReadAsync(DateTimeOffset minute, CancellationToken ended)
    {
        try
        {
            Failures = FailedJob.Of(await ReadFailuresAsync(minute - Day, ended));
            Minutes = await timeline.ReadAsync(minute - Hour, minute + Hour, Minute, null, ended);
            (Problem, readAt) = (null, Clock.GetUtcNow());
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            Problem = e.Message;
        }
    }

    private async Task<List<ExecutionView>> ReadFailuresAsync(DateTimeOffset from, CancellationToken ended)
    {
        // What a failure kept from running is as bad as the failure.
        var badly = new ExecutionQuery { Outcomes = [Outcome.Failed, Outcome.TimedOut, Outcome.Lost, Outcome.Skipped], From = from };
        var failures = new List<ExecutionView>();
        string? cursor = null;
        do
        {
            var page = await client.FindExecutionsAsync(badly, cursor, FailuresAtOnce, ended);
            failures.AddRange(page.Items.Where(run => !StoredReason.IsMark(run.Outcome, run.Reason)));
            // A short page with more behind it has looked far for little: that is not worth the time of the store.
            cursor = page.Items.Length < FailuresAtOnce ? null : page.Next;
        }
        while (cursor is not null && failures.Count < MaxFailures);
        return failures;
    }

    private static DateTimeOffset Floor(DateTimeOffset now) => now.AddTicks(-(now.UtcTicks % Minute.Ticks));
}
