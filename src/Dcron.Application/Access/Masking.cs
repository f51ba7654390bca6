using System.Runtime.CompilerServices;
using Dcron.Application.Dkron;
using Dcron.Core.Connectors;

namespace Dcron.Application.Access;

/// <summary>Masks every field whose <see cref="Secrecy"/> is not public, for callers who may not see the
/// values.</summary>
public static class Masking
{
    private const string MaskText = SecretNames.Mask;

    // Cached per definition, because a job's view changes with every run but its definition does not.
    private static readonly ConditionalWeakTable<JobDefinition, JobDefinition> MaskedDefinitionCache = [];

    public static JobDefinition Apply(JobDefinition job) =>
        GetSecretValues(job).Any() ? MaskedDefinitionCache.GetValue(job, MaskSecrets) : job;

    public static JobView Apply(JobView job) =>
        job with
        {
            Definition = Apply(job.Definition),
            OpenExecutions = [.. job.OpenExecutions.Select(Apply)],
        };

    public static ExecutionView Apply(ExecutionView run) =>
        run.Request.Overrides is { Environment.IsEmpty: false } given
            ? run with
            {
                Request = run.Request with { Overrides = MaskSecrets(given) },
            }
            : run;

    /// <summary>Returns null if the document no longer parses, because its secrets cannot be identified.</summary>
    public static EarlierDefinition? Apply(EarlierDefinition earlier)
    {
        using var document = JsonDocument.Parse(earlier.Document.AsMemory());
        return JobDocument.TryReadStored(document.RootElement, null, out var job, out _)
            ? EarlierDefinition.Create(earlier.Revision, earlier.Until, Apply(job))
            : null;
    }

    /// <summary>Rejects a job that has the mask in place of a value, unless the stored job has that same value. Returns
    /// null if the job may be saved.</summary>
    /// <param name="caller">Without authentication nothing is masked, so the mask text is an ordinary value.</param>
    public static string? GetMaskedValueError(Caller caller, JobDefinition job, JobDefinition? stored)
    {
        if (caller.Kind == CallerKind.Anonymous)
            return null;
        var masked = GetSecretValues(job).Where(one => one.Value == MaskText);
        var fields = masked.Except(stored is null ? [] : GetSecretValues(stored)).Select(one => one.Field).ToList();
        if (fields.Count == 0)
            return null;
        return $"job '{job.Name}' has the masked value '{MaskText}' for {string.Join(", ", fields)}, as shown to viewers and operators; "
            + "supply the real values, or export the job as an editor";
    }

    private static JobDefinition MaskSecrets(JobDefinition job)
    {
        var extraFields = DkronExtraFields.FromDefinition(job).WithoutSecrets();
        var masked = job with { Work = MaskSecrets(job.Work), Inputs = [.. job.Inputs.Select(MaskSecrets)] };
        return extraFields.StoreIn(JobFields.Secret.ReplaceTextValues(masked, MaskText));
    }

    private static JobInput MaskSecrets(JobInput input) => HasSecret(input) ? input with { Default = MaskText } : input;

    // Inputs stay visible, like arguments: operators supply them and need to see what a run was for.
    private static RunOverrides MaskSecrets(RunOverrides given) =>
        given with
        {
            Environment = MaskSecrets(given.Environment)
                .SetItems(given.WithOnlyInputVariables().WithSecretsMasked().Environment),
        };

    private static WorkSpec MaskSecrets(WorkSpec work) =>
        work switch
        {
            ConnectorWork connector => connector.WithConfidential(_ => MaskText),
            ForeignWork foreign => foreign with { Reason = DkronHttp.RedactCredentials(foreign.Reason) },
            _ => work,
        };

    private static ImmutableSortedDictionary<string, string> MaskSecrets(
        ImmutableSortedDictionary<string, string> values
    ) => values.SetItems(values.Keys.Select(name => KeyValuePair.Create(name, MaskText)));

    private static IEnumerable<(string Field, string Value)> GetSecretValues(JobDefinition job) =>
        ((job.Work as ConnectorWork)?.Confidential() ?? [])
            .Select(one => ($"work.{one.Key}", one.Value))
            .Concat(JobFields.Secret.GetTextValues(job))
            .Concat(job.Inputs.Where(HasSecret).Select(input => ($"inputs.{input.Name}.default", input.Default!)));

    // Only text inputs are masked: for other kinds, the mask would not parse as a value.
    private static bool HasSecret(JobInput input) =>
        input is { Kind: InputKind.Text, Default.Length: > 0 } && SecretNames.IsSecret(input.Variable);
}
