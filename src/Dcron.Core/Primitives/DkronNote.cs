namespace Dcron.Core.Primitives;

/// <summary>Rewords the notes on an imported Dkron job for display. The notes keep their released text, because
/// <c>/v1</c> returns them in <c>X-Dcron-Note</c> headers.</summary>
public static class DkronNote
{
    private static readonly ReasonTemplate[] Templates =
    [
        new(
            "zone: without a timezone Dkron took that of the leader's machine; here it is UTC",
            "zone: the job has no time zone, so it runs in UTC; Dkron used the time zone of its leader"
        ),
        new(
            "zone: Dkron ignored the timezone of {schedule*}; here it is {zone}'s",
            "zone: {schedule} runs in the time zone {zone}; Dkron ignored it"
        ),
        new(
            "schedule: either day counts, as in Dkron; here that is written {text*}",
            "schedule: the job runs when either day field matches, as in Dkron; the Dcron syntax is {text}"
        ),
        new(
            "schedule: the slots that Dkron chose for ~ are kept: {text*}",
            "schedule: ~ is replaced by the values that Dkron chose: {text}"
        ),
        new(
            "schedule: @every is due at multiples of its period since 1970, and no longer counted from the last save or election",
            "schedule: @every is aligned to the Unix epoch; Dkron counted from the last save or leader election"
        ),
        new(
            "schedule: what falls into the hour that spring leaves out runs after it, where Dkron skipped it; "
                + "fixed times run once in the hour that autumn repeats, where Dkron ran twice",
            "schedule: when daylight saving time starts, a time in the skipped hour runs after it (Dkron skipped it); "
                + "when it ends, a fixed time in the repeated hour runs once (Dkron ran it twice)"
        ),
        new(
            "target: no tags, so every node runs it, as in Dkron; a tag with a count such as dc1:1 asks for one",
            "target: the job has no tags, so it runs on every node, as in Dkron; to run it on one node, use a tag with a count, such as dc1:1"
        ),
        new(
            "retries: they wait 500ms and twice as long each time, 1m at most; what succeeds in the end is a success, no longer partially_failed",
            "retries: the delay starts at 500ms and doubles, up to 1m; a job that succeeds on a retry has the status success, not partially_failed"
        ),
        new(
            "parent_job: the job starts as soon as {parent} has succeeded, beside its other children and not one after another",
            "parent_job: the job starts as soon as {parent} succeeds; dependent jobs run in parallel, not in sequence"
        ),
        new("concurrency: forbid holds for runs by hand too", "concurrency: forbid also applies to manual runs"),
        new(
            "executor '{name}' is not present in dcrond itself: the job runs on nodes that have dcron-connectors",
            "executor '{name}' is not built into dcrond: the job runs only on nodes with dcron-connectors installed"
        ),
        new("headers: those that gRPC sets itself are left out", "headers: headers reserved by gRPC are ignored"),
        new("headers: {name} is set by the node itself", "headers: {name} is ignored, because the node sets it"),
        new(
            "headers is not a JSON array of texts such as {example*}: the request is sent without headers",
            "headers is not a JSON array of strings such as {example}: the request is sent without headers"
        ),
        new(
            "url: of its query only cacertfile has an effect",
            "url: query parameters other than cacertfile are ignored"
        ),
        new(
            "the command is cut at '{sign}', as Dkron does: without a shell it has no meaning; set shell to true",
            "the command is truncated at '{sign}', as in Dkron, because that requires a shell; set shell to true"
        ),
        new("'{item*}' in env has no '=' and sets nothing", "'{item}' in env is ignored, because it has no '='"),
        new(
            "dependent_jobs: {job} runs after this job once it names it as its parent_job; until then it is only kept in the list",
            "dependent_jobs: {job} runs after this job only if its parent_job is set to this job"
        ),
        new("dependent_jobs: and so do {count} more", "dependent_jobs: the same applies to {count} more jobs"),
        new(
            "the field {name*} is none of Dkron v4's and was not taken",
            "the field {name} is not a Dkron v4 field and is ignored"
        ),
        new(
            "node {node} did not answer: it may still start the old work",
            "node {node} did not respond and may still start the previous revision of the job"
        ),
    ];

    /// <summary>Unknown text is returned unchanged.</summary>
    public static string ToDisplayText(string note) =>
        Templates.Select(template => template.Reword(note, nested => nested)).FirstOrDefault(text => text is not null)
        ?? note;
}
