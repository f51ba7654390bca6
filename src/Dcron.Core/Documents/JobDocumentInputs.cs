using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes the <c>inputs</c> member: the values that a manual run prompts for.</summary>
internal static class JobDocumentInputs
{
    public const int MaxInputs = 20;

    private const string ChoicesExample = """["eu", "us"]""";

    private static readonly JobDocumentWords<InputKind> Kinds = new(
        ("text", InputKind.Text),
        ("number", InputKind.Number),
        ("boolean", InputKind.Boolean),
        ("date", InputKind.Date),
        ("choice", InputKind.Choice),
        ("secret", InputKind.Secret)
    );

    public static ImmutableArray<JobInput> Read(JsonObjectReader document, Schedule? schedule, WorkSpec? work)
    {
        var inputs = new List<JobInput>();
        foreach (var item in document.ReadObjects("inputs", MaxInputs, """[{"name": "region", "default": "eu"}]"""))
        {
            var input = ReadInput(item);
            if (input.Name.Length > 0 && inputs.Exists(other => other.Name == input.Name))
                item.AddProblem("name", "is already used by another input; names must be unique");
            if (!item.Has("default") && schedule is not (null or ManualSchedule))
                item.AddProblem(
                    "default",
                    "is required because automatic runs cannot prompt for a value; set a default, or use the schedule @manually"
                );
            inputs.Add(input);
        }

        if (inputs.Count > 0 && work is not (null or ShellWork))
            document.AddProblem("inputs", $"are passed as environment variables, which {work.Kind} jobs do not have");
        return [.. inputs];
    }

    public static void Write(Utf8JsonWriter writer, ImmutableArray<JobInput> inputs)
    {
        if (inputs.IsEmpty)
            return;
        writer.WriteStartArray("inputs");
        foreach (var input in inputs)
        {
            writer.WriteStartObject();
            writer.WriteString("name", input.Name);
            if (input.Kind != InputKind.Text)
                writer.WriteString("kind", Kinds.Format(input.Kind));
            if (!input.Choices.IsEmpty)
            {
                writer.WriteStartArray("choices");
                foreach (var choice in input.Choices)
                    writer.WriteStringValue(choice);
                writer.WriteEndArray();
            }

            if (input.Default is { } value)
                writer.WriteString("default", value);
            if (input.Description.Length > 0)
                writer.WriteString("description", input.Description);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static JobInput ReadInput(JsonObjectReader item)
    {
        item.ReportIfMissing("name", "region");
        var name = item.ReadString("name", new TextRule(256, "region"));
        if (name is not null && JobInput.WhyInvalidName(name) is { } wrongName)
            item.AddProblem("name", wrongName, "dry_run");
        var input = new JobInput(
            name ?? "",
            item.ReadEnum("kind", Kinds) ?? (item.Has("choices") ? InputKind.Choice : InputKind.Text)
        )
        {
            Choices = item.ReadStrings("choices", 100, new TextRule(256, "eu"), ChoicesExample) ?? [],
            // Accept numbers and booleans, because YAML authors rarely quote them.
            Default = item.ReadRaw("default")
                is { ValueKind: JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False } plain
                ? plain.GetRawText()
                : item.ReadString("default", JobInput.ValueRule),
            Description = item.ReadString("description", new TextRule(512, Empty: true)) ?? "",
        };
        if (input.Kind == InputKind.Choice && !item.Has("choices"))
            item.AddProblem("choices", "is required when kind is choice", ChoicesExample);
        else if (input.Kind != InputKind.Choice && item.Has("choices"))
            item.AddProblem("choices", "applies only when kind is choice; omit it or change the kind");
        else if (input.Choices.Select(input.WhyInvalid).FirstOrDefault(why => why is not null) is { } wrongChoice)
            item.AddProblem("choices", wrongChoice);
        else if (input is { Kind: InputKind.Secret, Default.Length: > 0 })
            item.AddProblem(
                "default",
                "must be empty when kind is secret; for a fixed password, reference a secret in work.environment"
            );
        else if (input.Default is { } value && input.WhyInvalid(value) is { } wrong)
            item.AddProblem("default", wrong);
        item.ReportUnknownMembers();
        return input;
    }
}
