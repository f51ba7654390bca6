using System.Runtime.CompilerServices;
using System.Text.Json;
using Dcron.Application.Dkron;
using Dcron.Core.Connectors;

namespace Dcron.Application.Access;

/// <summary>
/// Masks every field whose <see cref="Secrecy"/> is not public, for callers who may not see the values.
/// </summary>
public static class Masking
{
    private const string Mask = SecretNames.Mask;

    // Cached per definition, because a job's view changes with every run but its definition does not.
    private static readonly ConditionalWeakTable<JobDefinition, JobDefinition> Cache = [];

    public static JobDefinition Apply(JobDefinition job) =>
        GetSecretValues(job).Any() ? Cache.GetValue(job, Hide) : job;

    public static JobView Apply(JobView job) =>
        job with
        {
            Definition = Apply(job.Definition),
            Open = [.. job.Open.Select(Apply)],
        };

    public static ExecutionView Apply(ExecutionView run) =>
        run.Request.Overrides is { Environment.IsEmpty: false } given
            ? run with
            {
                Request = run.Request with { Overrides = Hide(given) },
            }
            : run;

    /// <summary>Returns null if the document no longer parses, because its secrets cannot be identified.</summary>
    public static EarlierDefinition? Apply(EarlierDefinition earlier)
    {
        using var document = JsonDocument.Parse(earlier.Document.AsMemory());
        return JobDocument.TryRead(document.RootElement, null, out var job, out _)
            ? EarlierDefinition.Create(earlier.Revision, earlier.Until, Apply(job))
            : null;
    }

    /// <summary>
    /// Rejects a job that has the mask in place of a value, unless the stored job has that same value. Returns null if
    /// the job may be saved.
    /// </summary>
    /// <param name="caller">Without authentication nothing is masked, so the mask text is an ordinary value.</param>
    public static string? WhyNotSavable(Caller caller, JobDefinition job, JobDefinition? stored)
    {
        if (caller.Kind == CallerKind.Anonymous)
            return null;
        var masked = GetSecretValues(job).Where(one => one.Value == Mask);
        var fields = masked.Except(stored is null ? [] : GetSecretValues(stored)).Select(one => one.Field).ToList();
        if (fields.Count == 0)
            return null;
        return $"job '{job.Name}' has the masked value '{Mask}' for {string.Join(", ", fields)}, as shown to viewers and operators; "
            + "supply the real values, or export the job as an editor";
    }

    private static JobDefinition Hide(JobDefinition job) =>
        DkronExtraFields
            .FromDefinition(job)
            .WithoutSecrets()
            .StoreIn(
                JobFields.Secret.WithTexts(
                    job with
                    {
                        Work = Hide(job.Work),
                        Inputs = [.. job.Inputs.Select(Hide)],
                    },
                    Mask
                )
            );

    private static JobInput Hide(JobInput input) => HasSecret(input) ? input with { Default = Mask } : input;

    // Inputs stay visible, like arguments: operators supply them and need to see what a run was for.
    private static RunOverrides Hide(RunOverrides given) =>
        given with
        {
            Environment = Hide(given.Environment).SetItems(given.OnlyInputs().Masked().Environment),
        };

    private static WorkSpec Hide(WorkSpec work) =>
        work switch
        {
            ConnectorWork connector => connector.WithConfidential(_ => Mask),
            ForeignWork foreign => foreign with { Reason = DkronHttp.WithoutCredentials(foreign.Reason) },
            _ => work,
        };

    private static ImmutableSortedDictionary<string, string> Hide(ImmutableSortedDictionary<string, string> values) =>
        values.SetItems(values.Keys.Select(name => KeyValuePair.Create(name, Mask)));

    private static IEnumerable<(string Field, string Value)> GetSecretValues(JobDefinition job) =>
        ((job.Work as ConnectorWork)?.Confidential() ?? [])
            .Select(one => ($"work.{one.Key}", one.Value))
            .Concat(JobFields.Secret.Texts(job))
            .Concat(job.Inputs.Where(HasSecret).Select(input => ($"inputs.{input.Name}.default", input.Default!)));

    // Only text inputs are masked: for other kinds, the mask would not parse as a value.
    private static bool HasSecret(JobInput input) =>
        input is { Kind: InputKind.Text, Default.Length: > 0 } && SecretNames.IsSecret(input.Variable);
}
