using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Dcron.Application.Dkron;
using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Work;

namespace Dcron.Application.Access;

/// <summary>Jobs and runs for those who may not see the values of fields that are declared with a <see cref="Secrecy"/> other than public.</summary>
public static class Masking
{
    private const string Mask = SecretNames.Mask;

    // A job's view is new with each run; its definition stays.
    private static readonly ConditionalWeakTable<JobDefinition, JobDefinition> Known = [];

    public static JobDefinition Of(JobDefinition job) => Values(job).Any() ? Known.GetValue(job, Hide) : job;

    public static JobView Of(JobView job) => job with { Definition = Of(job.Definition), Open = [.. job.Open.Select(Of)] };

    public static ExecutionView Of(ExecutionView run) => run.Request.Overrides is { Environment.IsEmpty: false } given
        ? run with { Request = run.Request with { Overrides = Hide(given) } }
        : run;

    /// <summary>Null: it cannot be read any more, so nobody can tell what in it is a value.</summary>
    public static EarlierDefinition? Of(EarlierDefinition earlier)
    {
        using var document = JsonDocument.Parse(earlier.Document.AsMemory());
        return JobDocument.TryRead(document.RootElement, null, out var job, out _) ? EarlierDefinition.Of(earlier.Revision, earlier.Until, Of(job)) : null;
    }

    /// <summary>Why a job is not to be put; null: it has no mask in place of a value, or only where the stored job has these very letters.</summary>
    /// <param name="caller">Where nobody is asked nothing is masked, and these letters are a value like any other.</param>
    public static string? WhyNot(Caller caller, JobDefinition job, JobDefinition? stored) =>
        caller.Kind != CallerKind.Anonymous
        && Values(job).Where(one => one.Value == Mask).Except(stored is null ? [] : Values(stored)).Select(one => one.Field).ToList() is { Count: > 0 } fields
            ? $"job '{job.Name}' has the masked value '{Mask}' for {string.Join(", ", fields)}, as shown to viewers and operators; "
                + "supply the real values, or export the job as an editor"
            : null;

    private static JobDefinition Hide(JobDefinition job) => DkronExtraFields.Of(job).WithoutValues()
        .In(JobFields.Secret.WithTexts(job with { Work = Hide(job.Work), Inputs = [.. job.Inputs.Select(Hide)] }, Mask));

    private static JobInput Hide(JobInput input) => HasSecret(input) ? input with { Default = Mask } : input;

    // Inputs are shown as arguments are: operators give them, and have to see what a run was for.
    private static RunOverrides Hide(RunOverrides given) =>
        given with { Environment = Hide(given.Environment).SetItems(given.OnlyInputs().Masked().Environment) };

    private static WorkSpec Hide(WorkSpec work) => work switch
    {
        ConnectorWork connector => connector.WithConfidential(_ => Mask),
        ForeignWork foreign => foreign with { Reason = DkronHttp.WithoutCredentials(foreign.Reason) },
        _ => work,
    };

    private static ImmutableSortedDictionary<string, string> Hide(ImmutableSortedDictionary<string, string> values) =>
        values.SetItems(values.Keys.Select(name => KeyValuePair.Create(name, Mask)));

    private static IEnumerable<(string Field, string Value)> Values(JobDefinition job) =>
        ((job.Work as ConnectorWork)?.Confidential() ?? []).Select(one => ($"work.{one.Key}", one.Value))
            .Concat(JobFields.Secret.Texts(job))
            .Concat(job.Inputs.Where(HasSecret).Select(input => ($"inputs.{input.Name}.default", input.Default!)));

    // Of any other kind the mask is no value, and the document could not be read.
    private static bool HasSecret(JobInput input) => input is { Kind: InputKind.Text, Default.Length: > 0 } && SecretNames.Includes(input.Variable);
}
