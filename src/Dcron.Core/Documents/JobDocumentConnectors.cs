using Dcron.Core.Connectors;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes connector work, by the fields that its <see cref="ConnectorKind"/> lists.</summary>
internal static class JobDocumentConnectors
{
    private static readonly TextRule HeaderValueRule = new(8192, "eu", AllowsEmpty: true);
    private static readonly TextRule CaFileRule = new(4096, "/etc/ssl/ours.pem");

    public static ConnectorWork Read(JsonObjectReader document, ConnectorKind kind)
    {
        var work = new ConnectorWork { Connector = kind.Name };
        foreach (var field in kind.Fields)
            work = work.With(field.Name, Read(document, field));
        if (document.ReadMap("headers", 100, HeaderValueRule, """{"region": "eu"}""", _ => null) is { } headers)
            foreach (var (name, value) in headers)
                work = work.With(ConnectorWork.Header + name, value);
        if (document.ReadObject("tls", """{"caFile": "/etc/ssl/ours.pem"}""") is { } tls)
        {
            work = work.With("tls.skipVerify", tls.ReadBoolean("skipVerify") == true ? "true" : null)
                .With("tls.caFile", tls.ReadString("caFile", CaFileRule));
            tls.ReportUnknownMembers();
        }

        // A field that is present but unreadable has already been reported, so do not also report it as missing.
        foreach (var problem in ConnectorRules.Validate(work))
            if (problem.Message != ConnectorRules.MissingFieldMessage || !document.HasMember(problem.Field))
                document.AddProblem(problem.Field, problem.Message, problem.Example);
        return work;
    }

    public static void Write(Utf8JsonWriter writer, ConnectorWork work)
    {
        foreach (var field in ConnectorKind.Find(work.Connector)!.Fields)
        {
            if (!work.Fields.TryGetValue(field.Name, out var value))
                continue;
            if (field.Type == FieldType.Flag)
                writer.WriteBoolean(field.Name, work.Flag(field.Name));
            else if (field.Type == FieldType.Whole && int.TryParse(value, out var number))
                writer.WriteNumber(field.Name, number);
            else
                writer.WriteString(field.Name, value);
        }

        if (work.Headers().Any())
        {
            writer.WriteStartObject("headers");
            foreach (var (name, value) in work.Headers())
                writer.WriteString(name, value);
            writer.WriteEndObject();
        }

        var skips = work.Flag("tls.skipVerify");
        var file = work.Text("tls.caFile");
        if (!skips && file is null)
            return;
        writer.WriteStartObject("tls");
        if (skips)
            writer.WriteBoolean("skipVerify", true);
        if (file is not null)
            writer.WriteString("caFile", file);
        writer.WriteEndObject();
    }

    private static string? Read(JsonObjectReader document, ConnectorField field) =>
        field.Type switch
        {
            FieldType.Flag => document.ReadBoolean(field.Name)?.ToString().ToLowerInvariant(),
            FieldType.Whole => document.ReadInteger(field.Name, 0, field.Most, 0)?.ToString(),
            _ => document.ReadString(field.Name, CreateTextRule(field)),
        };

    private static TextRule CreateTextRule(ConnectorField field)
    {
        var example = field.Example ?? field.Default;
        return new(field.Most, example, AllowsLineBreaks: field.Content, AllowsEmpty: field.Content || field.Empty);
    }
}
