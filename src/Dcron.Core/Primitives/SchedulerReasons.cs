namespace Dcron.Core.Primitives;

/// <summary>Display texts for the reasons that scheduling decisions record, in this release and earlier ones. The first
/// match wins.</summary>
internal static class SchedulerReasons
{
    public static readonly ReasonTemplate[] All =
    [
        // Notes that the history appends to another reason.
        new(
            "{reason!}; output dropped: the history was away",
            "{reason}; output discarded: the history store was unavailable"
        ),
        new("{reason!}; output dropped: it was too large to send", "{reason}; output discarded: too large to send"),
        new("output dropped: the history was away", "output discarded: the history store was unavailable"),
        new("output dropped: it was too large to send", "output discarded: too large to send"),
        new("output left out: the history refused it", "output discarded: the history store rejected it"),
        new(
            "{reason!} (due times through here of '{schedule*}', which can no longer be read)",
            "{reason} (covers all due times up to this one; the schedule '{schedule}' can no longer be parsed)"
        ),
        // A backup has no history, and a paused job may have unprocessed due times from before the backup.
        new(
            "the job was restored from a backup that is older than this due time; it may have run before the restore",
            "the job was restored from a backup that has no record of this due time; it may have run before the restore"
        ),
        new(
            "no record yet; it may still be written",
            "no record yet; it may still be written, unless it predates a restore from backup"
        ),
        // Resource limits.
        new(
            "killed: it held {held} MiB of memory, and its limit is {limit}",
            "killed: it used {held} MiB of memory, which exceeds its limit of {limit}"
        ),
        new(
            "killed by {signal}: it needed more than the {size} of dcron.executor.limits.memory",
            "killed by {signal}: exceeded the memory limit of {size} (dcron.executor.limits.memory)"
        ),
        new(
            "killed by {signal}: it wanted more than the {count} of dcron.executor.limits.processes",
            "killed by {signal}: exceeded the limit of {count} processes (dcron.executor.limits.processes)"
        ),
        new(
            "killed by {signal}: it used up the {seconds} s of dcron.executor.limits.cpu-time",
            "killed by {signal}: exceeded the CPU time limit of {seconds} s (dcron.executor.limits.cpu-time)"
        ),
        // These reasons end with an operator's note. They are listed so that no later template matches inside the note.
        new("killed{note*}", "killed{note}"),
        new("paused by runaway guard: {reason!}", "paused by the runaway guard: {reason}"),
        new("paused{note*}", "paused{note}"),
        // Dependencies, without the prefix "after: ". They may contain any other reason.
        new("{cause!}, so '{job}' did not run", "{cause}, so '{job}' did not run"),
        new(
            "{cause!}, so '{job}' did not run: it runs on {outcome}",
            "{cause}, so '{job}' did not run: its dependency condition is '{outcome}'"
        ),
        new("'{job}' was skipped ({reason!})", "'{job}' was skipped ({reason})"),
        new("'{job}' has no part in this run", "'{job}' is not part of this run"),
        new("'{job}' is not due then", "'{job}' is not scheduled for this due time"),
        new("there is no job '{job}'", "job '{job}' does not exist"),
        new(
            "parent '{job}' ended {outcome}, this job runs on {condition}",
            "upstream job '{job}' ended as {outcome}, and the dependency condition is '{condition}'"
        ),
        new(
            "{execution} ended too late; the job has settled this due time, or too many later ones, already",
            "upstream execution {execution} finished too late: this due time, or too many later ones, had already been processed"
        ),
        new(
            "{execution} ended, but its due time is outside the job's startsAt and expiresAt",
            "upstream execution {execution} finished, but its due time is outside this job's active period (startsAt to expiresAt)"
        ),
        new(
            "{execution} ended, but this job could not be told of it, and {count} later ends wait to be told",
            "the result of upstream execution {execution} could not be delivered to this job, and {count} later results are pending"
        ),
        new(
            "'{jobs*} had not ended, and {count} later due times wait",
            "upstream '{jobs} had not finished, and {count} later due times are waiting"
        ),
        new(
            "the job was paused, and {count} later due times wait",
            "the job was paused, and {count} later due times are waiting"
        ),
        new(
            "the inputs of the upstream run are not usable: {why*}",
            "the inputs of the upstream run cannot be used: {why}"
        ),
        new(
            "the job was {changed} while it waited for its parents",
            "the job was {changed} while waiting for its upstream jobs"
        ),
        new(
            "an execution of this due time is open, of a job of this name that was deleted",
            "a deleted job with the same name still has an unfinished execution for this due time"
        ),
        // Misfires.
        new("misfire: {cause!}; the policy is {policy*}", "misfire: {cause}; the misfire policy is {policy}"),
        new("no scheduler or no store was there to start it", "the scheduler or the store was unavailable"),
        new("the job was paused from {time}", "the job had been paused since {time}"),
        new("the job was paused from {time} by a drain of its node", "its node had been drained since {time}"),
        new(
            "misfire: it never reached node {node}, and is now {late} late",
            "misfire: the attempt was never delivered to node {node} and is now {late} late"
        ),
        new(
            "misfire: its time passed unseen on node {node}, which slept from {from} to {to} or had its clock put forward",
            "misfire: node {node} missed the start time because it was suspended, or its clock jumped, from {from} to {to}"
        ),
        new("misfire: it waited {time} for a free slot; {why!}", "misfire: waited {time} for a free slot; {why}"),
        new(
            "the job's misfire policy does not run it this late",
            "the job's misfire policy does not allow such a late start"
        ),
        new("at most {count} attempts of a job may wait", "at most {count} attempts per job can be queued"),
        // Overlap.
        new("overlap: {execution} was still open", "overlap: {execution} was still running or queued"),
        new(
            "overlap: {count} executions of the job are open, and no more may wait",
            "overlap: the job's queue is full ({count} unfinished executions)"
        ),
        new(
            "{count} executions of the job wait already, and no more may",
            "the job's queue is full ({count} waiting executions)"
        ),
        new("a run by hand comes before it", "a manual run takes precedence"),
        // Calendars.
        new(
            "{kind} '{name}': its window from {start}, {length} long",
            "{kind} '{name}': {length} window starting at {start}"
        ),
        new("{kind} '{name}': {day}, as every year{zone*}", "{kind} '{name}': {day} (yearly){zone}"),
        new("a calendar of the job was changed{when*}", "one of the job's calendars was changed{when}"),
        // Nodes.
        new("no eligible node: no executor is up", "no eligible node: no executor is up and undrained"),
        new(
            "no eligible node: no node with this crontab line is up ({nodes*})",
            "no eligible node: no node with this line is up and undrained ({nodes})"
        ),
        new("no eligible node: {why!}", "no eligible node: {why}"),
        new("waiting for a node: no eligible node: {why!}", "waiting for an eligible node: {why}"),
        new(
            "none of {count} executors has {tags*}; install dcron-connectors beside dcrond, or name its folder in "
                + "dcron.executor.connectors, and restart the node",
            "none of {count} executors has {tags}; install dcron-connectors next to dcrond, or set dcron.executor.connectors to its "
                + "directory, and restart the node"
        ),
        new("node {node} left the cluster while it ran", "node {node} left the cluster while the attempt was running"),
        new(
            "node {node} left the cluster; whether it had started by {time} is not known",
            "node {node} left the cluster; it is unknown whether the attempt had started by {time}"
        ),
        new("node {node} was stopped while it ran", "node {node} was shut down while the attempt was running"),
        new("the node stopped before it had ended", "the node was shut down while the attempt was running"),
        // This reason is also stored for an attempt whose process was never recorded or found, so the display text says
        // that it may not have started.
        new(
            "the node's process crashed while it ran, and it has ended since, how is not known",
            "the node crashed; the attempt's result is unknown, and it may not have started"
        ),
        new(
            "the node's process crashed while it ran, and what was left of it was ended",
            "the node crashed while the attempt was running; its remaining processes were killed"
        ),
        new(
            "the node's process crashed while it ran, and it went on to its end, how is not known",
            "the node crashed while the attempt was running; the attempt ran to completion with an unknown result"
        ),
        new("it ran longer than its timeout", "exceeded its timeout"),
        // Safeguards.
        new("quarantined: {fault!}", "quarantined: {fault}"),
        new(
            "what is due could not be decided ({error*}); the job runs no more until it is changed",
            "scheduling failed ({error}); the job will not run until it is edited"
        ),
        new(
            "{count} executions in the minute from {time}, more than the {limit} that its schedule and dcron.scheduler.runaway allow; "
                + "resume it when the cause is found",
            "{count} executions in the minute starting at {time} exceed the limit of {limit} set by its schedule and "
                + "dcron.scheduler.runaway; find the cause, then resume the job"
        ),
        // Rejections. They are not stored, but the Dkron API returns them, so their texts must not change either.
        new("the runaway guard has paused it: {reason!}", "the runaway guard has paused the job: {reason}"),
        new("the runaway guard stops it: {reason!}", "the runaway guard blocked this run: {reason}"),
        new(
            "a change of the job is still being made known to its nodes; try again in a moment",
            "a change to the job is still propagating to its nodes; try again in a moment"
        ),
        new(
            "{count} executions of the job are open, and no more may wait; kill some, or force the run",
            "the job's queue is full ({count} unfinished executions); kill some, or force the run"
        ),
        new(
            "job '{job}' is held by the pause of {jobs*} (rule {rule}); lift that first, with '{command*}'",
            "job '{job}' is paused as part of {jobs} (rule {rule}); resume them first with '{command}'"
        ),
        new(
            "after: '{job}' would run after itself: {cycle*}; take one of these out of the other's `after`",
            "after: '{job}' would run after itself: {cycle}; remove one of these dependencies to break the cycle"
        ),
        new(
            "job '{job}' names the calendar {name}, which does not exist; put the calendar first",
            "job '{job}' uses the calendar {name}, which does not exist; create the calendar first"
        ),
        new(
            "job '{job}' names the calendars {names*}, which do not exist; put the calendars first",
            "job '{job}' uses the calendars {names}, which do not exist; create the calendars first"
        ),
        new(
            "calendar '{name}', which job '{job}' names, is being deleted",
            "calendar '{name}', which job '{job}' uses, is being deleted"
        ),
    ];
}
