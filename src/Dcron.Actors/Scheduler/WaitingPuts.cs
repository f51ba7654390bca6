namespace Dcron.Actors.Scheduler;

/// <summary>Put requests that wait for the dependency graph or a storage format upgrade, until they time out.</summary>
internal sealed class WaitingPuts(TimeSpan timeout)
{
    private readonly List<(JobCommand.Put Put, IActorRef Asker, DateTimeOffset At)> puts = [];

    public void Add(JobCommand.Put put, IActorRef asker, DateTimeOffset now)
    {
        RemoveTimedOutRequests(now);
        puts.Add((put, asker, now));
    }

    /// <summary>Removes the job's waiting requests, so that they cannot undo a later command.</summary>
    /// <returns>Their senders, each with the refusal to send.</returns>
    public IReadOnlyList<(IActorRef Asker, JobReply.Refused Reply)> TakeSuperseded(JobId job)
    {
        var reply = new JobReply.Refused(
            $"job '{job}' was changed by a later request while this one was waiting for the store; check the job and retry if needed"
        );
        var overtaken = puts.Where(p => p.Put.Job == job).Select(p => (p.Asker, reply)).ToList();
        puts.RemoveAll(p => p.Put.Job == job);
        return overtaken;
    }

    public IReadOnlyList<(JobCommand.Put Put, IActorRef Asker)> TakeAll(DateTimeOffset now)
    {
        RemoveTimedOutRequests(now);
        var all = puts.Select(p => (p.Put, p.Asker)).ToList();
        puts.Clear();
        return all;
    }

    private void RemoveTimedOutRequests(DateTimeOffset now) => puts.RemoveAll(p => now - p.At >= timeout);
}
