using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using static Dcron.Core.Documents.ValueFormats;

namespace Dcron.Core.Documents;

/// <summary>The <c>inputs</c> member: the values that a manual run prompts for.</summary>
internal static class JobDocumentInputs
{
    public const int MaxInputs = 20;

    private const string Example = """[{"name": "region", "default": "eu"}]""";
    private const string ChoicesExample = """["eu", "us"]""";

    private static readonly JobDocumentWords<InputKind> KindNames = new(
        ("text", InputKind.Text),
        ("number", InputKind.Number),
        ("boolean", InputKind.Boolean),
        ("date", InputKind.Date),
        ("choice", InputKind.Choice),
        ("secret", InputKind.Secret)
    );

    private static readonly JobInput Defaults = new("", InputKind.Text);
    private static readonly TextRule ChoiceRule = new(256, "eu");
    private static readonly TextRule DescriptionRule = new(512, AllowsEmpty: true);

    private static readonly DocumentFields<JobInput> Fields = new DocumentFields<JobInput>(Defaults)
        .Add("name", Text(ReadName), i => i.Name, (i, v) => i with { Name = v })
        .MarkRequired("region")
        .Add("kind", OneOf(KindNames), i => i.Kind, (i, v) => i with { Kind = v })
        .Add("choices", Strings(100, ChoiceRule, ChoicesExample), i => i.Choices, (i, v) => i with { Choices = v })
        .Add("default", Text(ReadDefault), i => i.Default, (i, v) => i with { Default = v })
        .Add("description", Text(DescriptionRule), i => i.Description, (i, v) => i with { Description = v })
        .AddCheck(CheckValues);

    public static readonly ValueFormat<ImmutableArray<JobInput>?> Format = Fields.AsArray(MaxInputs, Example);

    public static JobDefinition Read(JsonObjectReader document, JobDefinition job)
    {
        var inputs = new List<JobInput>();
        foreach (var item in document.ReadObjects("inputs", MaxInputs, Example))
        {
            var input = Fields.Read(
                item,
                new JobInput("", item.HasMember("choices") ? InputKind.Choice : InputKind.Text)
            );
            item.ReportUnknownMembers();
            if (input.Name.Length > 0 && inputs.Exists(other => other.Name == input.Name))
                item.AddProblem("name", "is already used by another input; names must be unique");
            if (!item.HasMember("default") && job.Schedule is not (null or ManualSchedule))
                item.AddProblem(
                    "default",
                    "is required because automatic runs cannot prompt for a value; "
                        + "set a default, or use the schedule @manually"
                );
            inputs.Add(input);
        }

        if (inputs.Count > 0 && job.Work is { } work and not ShellWork)
            document.AddProblem("inputs", $"are passed as environment variables, which {work.Kind} jobs do not have");
        return job with { Inputs = [.. inputs] };
    }

    private static string? ReadName(JsonObjectReader item, string member)
    {
        var name = item.ReadString(member, new TextRule(256, "region"));
        if (name is not null && JobInput.WhyInvalidName(name) is { } error)
            item.AddProblem(member, error, "dry_run");
        return name;
    }

    // Accept numbers and booleans, because YAML authors rarely quote them.
    private static string? ReadDefault(JsonObjectReader item, string name) =>
        item.ReadRaw(name) is { ValueKind: JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False } scalar
            ? scalar.GetRawText()
            : item.ReadString(name, JobInput.ValueTextRule);

    private static void CheckValues(JsonObjectReader item, JobInput input)
    {
        if (input.Kind == InputKind.Choice && !item.HasMember("choices"))
            item.AddProblem("choices", "is required when kind is choice", ChoicesExample);
        else if (input.Kind != InputKind.Choice && item.HasMember("choices"))
            item.AddProblem("choices", "applies only when kind is choice; omit it or change the kind");
        else if (input.Choices.Select(input.WhyInvalidValue).FirstOrDefault(why => why is not null) is { } wrongChoice)
            item.AddProblem("choices", wrongChoice);
        else if (input is { Kind: InputKind.Secret, Default.Length: > 0 })
            item.AddProblem(
                "default",
                "must be empty when kind is secret; for a fixed password, reference a secret in work.environment"
            );
        else if (input.Default is { } value && input.WhyInvalidValue(value) is { } wrong)
            item.AddProblem("default", wrong);
    }
}
