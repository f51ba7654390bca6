namespace Dcron.Storage.Sql;

/// <summary>The JSON form of a condensed execution, in every store. It is derived from the attempts, so it can be
/// deleted at any time, and needs no storage format. Properties may only be added.</summary>
internal sealed record SummaryRow(int AttemptCount, AttemptRow[] Samples, SummaryRow.Group[] Groups)
{
    public static string Serialize(RecordedExecution condensed)
    {
        var groups = condensed.Summary!.Groups.Select(g => new Group((int?)g.Outcome, g.Reason, g.Error, [.. g.Nodes]));
        return JsonSerializer.Serialize(
            new SummaryRow(condensed.Summary.AttemptCount, [.. condensed.Attempts.Select(AttemptRow.From)], [.. groups])
        );
    }

    public static RecordedExecution Deserialize(string json)
    {
        var row = JsonSerializer.Deserialize<SummaryRow>(json)
            ?? throw new JsonException("A summary in the history is null.");
        var id = row.Samples[0].ToExecutionId();
        var groups = row.Groups.Select(g => new NodeResultGroup((Outcome?)g.Outcome, g.Reason, g.Error, [.. g.Nodes]));
        return new(id, [.. row.Samples.Select(sample => sample.ToRecord(id))])
        {
            Summary = new(row.AttemptCount, [.. groups]),
        };
    }

    internal sealed record Group(int? Outcome, string Reason, string Error, string[] Nodes);
}
