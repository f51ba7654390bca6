using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler;

/// <summary>Makes the scheduler's responses about jobs and alerts fit into one message. Pages end early, and a job's
/// executions are truncated. A definition is never truncated, because a client might save it back.</summary>
internal static class ResponseSizeLimiter
{
    private const int MaxReasonLength = 200;

    /// <summary>Fits the answer into a message if the recipient is remote. Returns a <see cref="JobReply.Refused"/> if
    /// nothing useful fits.</summary>
    public static object LimitSizeIfRemote(IActorRef recipient, object answer, ILoggingAdapter log) =>
        ForwardingRef.IsRemote(recipient) ? FitToMessageSize(answer, log) : answer;

    public static object FitToMessageSize(object answer, ILoggingAdapter log)
    {
        if (answer is JobsListed listed)
            return FitToMessageSize(listed, log);
        if (MessageSize.OfMessage(answer) <= MessageSize.MaxBytes)
            return answer;
        var abridged = answer switch
        {
            JobFound found => TruncateExecutionDetails(found),
            OpenFound found => new OpenFound(found.Execution is { } open ? TruncateExecutionDetails(open) : null)
            {
                Closed = found.Closed is { } c ? TruncateExecutionDetails(c) : null,
            },
            _ => answer,
        };
        return MessageSize.OfMessage(abridged) <= MessageSize.MaxBytes ? abridged : TooLargeRefusal;
    }

    /// <summary>Shrinks an update that holds a single oversized job.</summary>
    public static JobsUpdate FitToMessageSize(JobsUpdate update, ILoggingAdapter log)
    {
        var room = MessageSize.MaxBytes - update.Unrecorded.Sum(MessageSize.Of);
        return update with
        {
            Jobs = [.. update.Jobs.Select(job => FitToMessageSize(job, room, log)).OfType<JobView>()],
            Left = TakeExecutionsThatFit(update.Left, ref room),
        };
    }

    /// <summary>Alerts, open alerts and silences get a quarter of the message each. Deliveries get the rest.</summary>
    public static AlertsShown FitToMessageSize(AlertsShown shown)
    {
        if (MessageSize.OfMessage(shown) <= MessageSize.MaxBytes)
            return shown;
        var alerts = MessageBudget.TakeWhileFits(shown.Alerts, MessageSize.Of, MessageSize.MaxBytes / 4);
        var page = shown with
        {
            Open = MessageBudget.TakeWhileFits(shown.Open, MessageSize.Of, MessageSize.MaxBytes / 4),
            Alerts = alerts,
            More = shown.More || alerts.Length < shown.Alerts.Length,
            Silences = MessageBudget.TakeWhileFits(shown.Silences, MessageSize.Of, MessageSize.MaxBytes / 4),
            Deliveries = [],
        };
        var ids = alerts.Select(alert => alert.Id).ToHashSet();
        var deliveries = shown.Deliveries.Select(one => one with { Alerts = [.. one.Alerts.Where(ids.Contains)] });
        var room = MessageSize.MaxBytes - MessageSize.OfMessage(page);
        return page with { Deliveries = MessageBudget.TakeWhileFits(deliveries, MessageSize.Of, room) };
    }

    private static JobReply.Refused TooLargeRefusal =>
        new(
            $"The response exceeds the limit of {MessageSize.MaxBytes} bytes for a message between nodes. "
                + "Send the request to the node of the active scheduler, or make the job smaller."
        );

    private static object FitToMessageSize(JobsListed listed, ILoggingAdapter log)
    {
        var budget = new MessageBudget(MessageSize.MaxBytes);
        var jobs = ImmutableArray.CreateBuilder<JobView>();
        var isCut = false;
        var fitted = listed.Items.Select(job => FitToMessageSize(job, MessageSize.MaxBytes, log));
        foreach (var job in fitted.OfType<JobView>())
        {
            if (isCut = !budget.TryAdd(MessageSize.Of(job)))
                break;
            jobs.Add(job);
        }

        var sendable = listed.Deleted.RemoveAll(job =>
            !CheckJobFitsOrLog(job.Name, MessageSize.Of(job), MessageSize.MaxBytes, log)
        );
        var deleted = MessageBudget.TakeWhileFits(sendable, MessageSize.Of, MessageSize.MaxBytes);
        var more = listed.More || isCut || deleted.Length < sendable.Length;
        // A client pages by the last name it received, so it cannot continue after an empty page.
        return more && jobs.Count + deleted.Length == 0
            ? TooLargeRefusal
            : new JobsListed(jobs.DrainToImmutable(), more) { Deleted = deleted };
    }

    private static JobView? FitToMessageSize(JobView job, int room, ILoggingAdapter log)
    {
        if (MessageSize.Of(job) <= room)
            return job;
        var bare = WithoutExecutions(job);
        var bytes = MessageSize.Of(bare);
        if (!CheckJobFitsOrLog(job.Definition.Name, bytes, room, log))
            return null;
        room -= bytes;
        return bare with { OpenExecutions = TakeExecutionsThatFit(job.OpenExecutions, ref room) };
    }

    private static bool CheckJobFitsOrLog(JobId job, int bytes, int room, ILoggingAdapter log)
    {
        if (bytes <= room)
            return true;
        log.Error(
            "Job {0} is too large to send to another node ({1} bytes). Other nodes omit it or list an older revision. Make the job smaller.",
            job,
            bytes
        );
        return false;
    }

    private static JobFound TruncateExecutionDetails(JobFound found)
    {
        var bare = found with { Job = found.Job is { } job ? WithoutExecutions(job) : null, Left = [], Closed = [] };
        // Reserve extra bytes for the job's Protobuf length prefix, which grows when executions are added.
        var room = MessageSize.MaxBytes - MessageSize.OfMessage(bare) - sizeof(int);
        var view = bare.Job;
        if (view is not null)
            view = view with { OpenExecutions = TakeExecutionsThatFit(found.Job!.OpenExecutions, ref room) };
        return bare with
        {
            Job = view,
            Left = TakeExecutionsThatFit(found.Left, ref room),
            Closed = TakeExecutionsThatFit(found.Closed, ref room),
        };
    }

    private static JobView WithoutExecutions(JobView job) =>
        job with
        {
            OpenExecutions = [],
            LastOutcomes = [.. job.LastOutcomes.Select(last => last with { Reason = TruncateReason(last.Reason) })],
        };

    private static ImmutableArray<ExecutionView> TakeExecutionsThatFit(
        ImmutableArray<ExecutionView> executions,
        ref int room
    )
    {
        var taken = ImmutableArray.CreateBuilder<ExecutionView>();
        foreach (var execution in executions.Select(TruncateExecutionDetails))
        {
            var bytes = MessageSize.Of(execution);
            if (bytes > room)
                continue;
            room -= bytes;
            taken.Add(execution);
        }

        return taken.DrainToImmutable();
    }

    private static ExecutionView TruncateExecutionDetails(ExecutionView execution)
    {
        return execution with { Attempts = [.. execution.Attempts.Select(Truncate)] };

        static AttemptView Truncate(AttemptView a) =>
            a.Result is { } result ? a with { Result = result with { Reason = TruncateReason(result.Reason) } } : a;
    }

    private static string TruncateReason(string reason) => Excerpt.TakeAndAppendEllipsis(reason, MaxReasonLength);
}
