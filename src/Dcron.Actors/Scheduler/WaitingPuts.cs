using Akka.Actor;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Scheduler;

/// <summary>Definitions that wait until it is known which jobs run after which, or for a storage format, until the request times out.</summary>
internal sealed class WaitingPuts(TimeSpan patience)
{
    private readonly List<(JobCommand.Put Put, IActorRef Asker, DateTimeOffset At)> puts = [];

    public void Add(JobCommand.Put put, IActorRef asker, DateTimeOffset now)
    {
        ForgetStale(now);
        puts.Add((put, asker, now));
    }

    /// <summary>A later command for the same job is about to be carried out: what still waits must not undo it.</summary>
    /// <returns>Who asked for that, and the answer.</returns>
    public IReadOnlyList<(IActorRef Asker, JobReply.Refused Reply)> TakeOvertaken(JobId job)
    {
        var reply = new JobReply.Refused(
            $"job '{job}' was changed by a later request while this one was waiting for the store; check the job and retry if needed");
        var overtaken = puts.Where(p => p.Put.Job == job).Select(p => (p.Asker, reply)).ToList();
        puts.RemoveAll(p => p.Put.Job == job);
        return overtaken;
    }

    public IReadOnlyList<(JobCommand.Put Put, IActorRef Asker)> TakeAll(DateTimeOffset now)
    {
        ForgetStale(now);
        var all = puts.Select(p => (p.Put, p.Asker)).ToList();
        puts.Clear();
        return all;
    }

    private void ForgetStale(DateTimeOffset now) => puts.RemoveAll(p => now - p.At >= patience);
}
